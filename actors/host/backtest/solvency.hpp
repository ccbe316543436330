// The margin check for an account at a simulated venue. A real broker would check every price. This class checks only prices that
// could change the result (host/shard/price_watches.hpp).
//
// Invariants
// - The account is insolvent ("lost") at the first prices at which its equity is below zero or below the maintenance margin.
// - Within a bar, all prices follow the assumed path through their highs and lows (simulated_exchange/bar_path.hpp).
// - Deposits, trades and corporate actions are taken from the account's own journal entries.
#pragma once

#include <boost/container/flat_map.hpp>

#include "actors/host/shard/price_watches.hpp"
#include "messages/entry.hpp"

namespace tally::backtest {

class Solvency {
 public:
  // `maintenance_margin` is a fraction of gross exposure (longs plus shorts).
  Solvency(Ratio maintenance_margin, PriceWatches::Newest newest)
      : maintenance_margin_(maintenance_margin), newest_mark_(newest), watches_(std::move(newest)) {}

  // Call this for every event that the account records.
  void hear(const Event& event);
  // The price watches, updated for all events received so far.
  PriceWatches& watches() {
    if (watch_outdated_) set_watch();
    return watches_;
  }
  // Returns true once when a price or a trade has made the account insolvent.
  bool lost();

  using LastBar = std::function<const BarObserved*(ProductId)>;
  // Returns the first time at which equity is too low within the bars that close at `now`, if any. Call this after the fills in
  // these bars.
  std::optional<Time> lost_within(Time now, const LastBar& last_bar) const;
  // The price at which the position in the bar's product is valued at time `at`. A position is not exposed to the part of the bar
  // before its last fill.
  Price price_at(const BarObserved& bar, Time at) const;
  bool liquidated() const { return liquidated_; }
  Time last_fill() const { return last_fill_; }

 private:
  struct ProductPosition {
    Quantity quantity;
    Multiplier multiplier;
    Time filled_at{INT64_MIN};
    Price fill_price{};
    std::string currency{};  // empty for the account's currency
    Money foreign_cash{};    // cash in `currency` from the product's trades and corporate actions
    std::optional<RecentSplit> split{};
  };

  void set_watch();
  bool meets_margin_at(Time at, const LastBar& last_bar) const;
  // `price_of(held, bar)` gives the price of each position whose product has a bar.
  template <class PriceOf>
  bool meets_margin(const LastBar& last_bar, PriceOf price_of) const;
  void apply_trade(ProductId product, Quantity quantity, Price price, Money fee);
  void apply(const CashAttributed& fact);
  void apply(const PositionsConverted& fact);
  void apply(const PositionsSettled& fact);
  void add_cash(ProductPosition& position, Money amount);
  Price rate_of(ProductId product, const ProductPosition& position) const;

  Ratio maintenance_margin_;
  Money cash_;
  boost::container::flat_map<ProductId, ProductPosition> positions_;
  bool watch_outdated_ = false;
  bool liquidated_ = false;  // later corporate actions are ignored, although the account's books still show the positions
  PriceWatches::Newest newest_mark_;
  PriceWatches watches_;
  Time last_fill_{INT64_MIN};
};

}  // namespace tally::backtest
