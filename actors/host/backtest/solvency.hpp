// Whether an account that trades at a simulated venue can still pay for what it holds. Its provider would look at every price;
// here only those are looked at that could change the answer (host/shard/price_watches.hpp).
//
// Laws
//  - It is lost at the first prices at which its equity is below zero, or below the share of its positions' worth that is wanted.
//  - Within a bar, all prices follow the assumed path through their highs and lows (simulated_exchange/bar_path.hpp).
//  - Deposits, trades and facts such as dividends and splits are folded from the account's own entries.
#pragma once

#include <boost/container/flat_map.hpp>

#include "actors/host/shard/price_watches.hpp"
#include "messages/entry.hpp"

namespace tally::backtest {

class Solvency {
 public:
  // `share`: of the worth of all positions, long and short added up, that equity must not fall below.
  Solvency(Ratio share, PriceWatches::Newest newest) : share_(share), newest_(newest), watches_(std::move(newest)) {}

  // What the account appended.
  void hear(const Event& event);
  // As of what was heard.
  PriceWatches& watches() {
    if (changed_) set_watch();
    return watches_;
  }
  // True once where prices, or a trade, took it beyond what it can pay for.
  bool lost();

  using LastBar = std::function<const BarObserved*(ProductId)>;
  // The first time within the bars that close at `now` at which equity is too low; none if it never is. Call it after the fills
  // in these bars.
  std::optional<Time> lost_within(Time now, const LastBar& last_bar) const;
  // The price at which the position in the bar's product is valued at that time. A position is not exposed to the part of the
  // bar that lies before its last fill.
  Price price_at(const BarObserved& bar, Time at) const;
  bool liquidated() const { return liquidated_; }
  Time last_fill() const { return last_fill_; }

 private:
  struct Held {
    Quantity quantity;
    Multiplier multiplier;
    Time filled_at{INT64_MIN};
    Price fill_price{};
    std::string currency{};  // empty: the account's
    Money foreign_cash{};    // of the product's trades and facts
    std::optional<RecentSplit> split{};
  };

  void set_watch();
  bool covered_at(Time at, const LastBar& last_bar) const;
  // `price_of(held, bar)` gives the price of each position whose product has a bar.
  template <class PriceOf>
  bool covered(const LastBar& last_bar, PriceOf price_of) const;
  void trade(ProductId product, Quantity quantity, Price price, Money fee);
  void take(const CashAttributed& fact);
  void take(const PositionsConverted& fact);
  void take(const PositionsSettled& fact);
  void pay(Held& held, Money amount);
  Price rate_of(ProductId product, const Held& held) const;

  Ratio share_;
  Money cash_;
  boost::container::flat_map<ProductId, Held> held_;
  bool changed_ = false;
  bool liquidated_ = false;  // the account's books still have the positions, so its facts no longer apply
  PriceWatches::Newest newest_;
  PriceWatches watches_;
  Time last_fill_{INT64_MIN};
};

}  // namespace tally::backtest
