// The fast path's model of an account: plain numbers, and the entities' decisions for the most common cascade.
//
// In that cascade one subscription follows one source in a product. Its signal is sized, nets with nothing, is approved and
// becomes one market order, which the next bar fills completely. Deadlines have nothing to do. Prices can only cross a stop
// distance or set a new equity peak. The only refusal is that of an entry of less than one lot.
//
// Invariants
//  - An input is evaluated before anything is emitted. If it could lead to anything else, it is refused and the account is
//    unchanged. The entities then take over.
//  - The result equals the entities' result to the last unit. tests/actors/fast_path compares the two.
//  - Sizing, matching, fees and shares of limits call the entities' own functions. coverage.hpp lists the repeated risk rules.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "actors/host/backtest/fast_path/released_names.hpp"
#include "actors/host/shard/price_watches.hpp"
#include "messages/message.hpp"

namespace tally::backtest::fast_path {

struct Order {
  Side side = Side::buy;
  Quantity quantity;          // > 0
  Quantity opens;             // signed: what of it opens
  std::optional<Ratio> stop;  // of what it opens
  Time arrives_at;
};

// The mutable part of a TradedProduct.
struct Standing {
  Money cash;  // the subscription's, with its share of the buffer
  Quantity position;
  std::optional<Money> guard;  // what the position is worth where its stop is crossed; none: no stop, or it was said
  std::uint64_t intents = 0;   // so far
  std::uint64_t batches = 0;
  std::optional<Order> order;  // that works

  Price mark;                         // the newest that the risk authority knows
  Price price;                        // the newest of all
  Time price_at;                      // ns 0: no bar so far
  Price heard;                        // the newest that the subscription knows
  mutable PriceWatches::Quiet quiet;  // within these nobody does

  double reach = 0;        // by how much its price moves for a unit of its worth, while it holds something
  double guard_price = 0;  // where there is a guard; both follow from the rest, and serve `quiet` alone

  mutable PriceWatches::Quiet solvent{};  // highs and lows within these cause no liquidation
  std::uint64_t returns = 0;              // intents that the book has returned

  bool holds() const { return position != Quantity{}; }
};

// A product with bars, and who trades it.
struct TradedProduct : Standing {
  ProductDefined product;
  SubscriptionId subscription;  // empty: nobody
  InvestorId investor;
  SignalSourceId source;
  SubscriptionTerms terms;

  Money worth(Price at) const {
    const auto units = static_cast<std::int64_t>(position.units());
    if (units != position.units() || product.multiplier != 1) return notional(at, position, product.multiplier);
    return Money::from_units(static_cast<Int128>(at.units()) * units);  // always fits
  }
};

// What positions are worth together.
struct Worth {
  Money net, gross;  // shorts count against longs, and beside them

  void replace(Money was, Money is) {
    net += is - was;
    gross += abs(is) - abs(was);
  }
};

// What the risk authority knows of the whole account.
struct Risk {
  Money cash;
  Money idle;  // of the cash: given to no subscription
  Money peak;
  std::int64_t day = 0;
  Money day_start;
  Time sweep_at, day_at;  // its deadlines; ns 0: not set

  // Follow from these and the limits: between them equity leads to nothing.
  Money least, most;
  Worth marked;
  std::int64_t held = 0;    // places with a position
  std::int64_t orders = 0;  // that work
  Money drawdown_floor{};   // the equity at which the drawdown limit is reached
};

struct Rules {
  AccountId account;
  RiskLimits limits;
  EquityLimits equity_limits{};
  std::uint64_t limits_version = 0;
  VenueConfigured venue;
  std::optional<Ratio> liquidation;  // the share of its positions' worth that equity must keep
};

// The intent that a signal led to.
struct SizedIntent {
  Quantity closes, opens;  // signed
  Money capital;
  Time expires_at;  // of the approval; ns 0: never
  bool sets_sweep = false, sets_day = false;
  bool below_lot = false;  // its entry is refused, because it is less than one lot

  bool trades() const { return closes + opens != Quantity{}; }
  bool exists() const { return trades() || below_lot; }  // an exit signal without a position creates no intent
};
struct Traded {
  Price price;
  Quantity quantity;  // signed
  Money fee, cash, residual;
  Time at;
};
struct Reached {
  static constexpr std::size_t nobody = ~std::size_t{0};
  std::size_t crossed = nobody;  // the place whose stop is
  bool peak = false;             // equity is higher than ever
  bool any() const { return crossed != nobody || peak; }
};

class Account {
 public:
  Account(Rules rules, Risk risk, std::vector<TradedProduct> places);

  const std::vector<TradedProduct>& places() const { return places_; }
  const Risk& risk() const { return risk_; }
  const Rules& rules() const { return rules_; }
  bool waits_for_bars() const { return risk_.orders > 0; }

  // The newest bar of a place: before each of the following.
  void see(std::size_t place, const BarObserved& bar) {
    places_[place].price = bar.close;
    places_[place].price_at = bar.closed_at;
    priced_.reset();
  }

  std::optional<SizedIntent> signal(std::size_t place, Direction direction, const std::optional<Ratio>& stop, Time now);
  // The bar's close comes after the fill, so the caller checks it with reached().
  std::optional<Traded> trade(std::size_t place, const BarObserved& bar, const BarQuoted* quotes = nullptr);
  // The next deadline (ns 0: there is none), and what comes of it: whether the next day is awaited.
  Time next_deadline() const { return next_is_day() ? risk_.day_at : risk_.sweep_at; }
  bool next_is_day() const { return risk_.day_at != Time{} && (risk_.sweep_at == Time{} || risk_.day_at <= risk_.sweep_at); }
  // With `prices_held`, the caller checks the newest prices later.
  std::optional<bool> deadline(bool prices_held = false);
  // Takes the leading daily bars that change only the mark and the day, with the day starts up to their closes. Returns their
  // number. It takes none unless the account has one product, and holds it.
  std::size_t pass_quiet_days(std::span<const BarObserved> bars, Time before);

  // Who is to be told of the newest prices; none: not the usual way. `all`: every subscription is asked; else only the one that
  // `place` names, and the risk authority.
  std::optional<Reached> reached(bool all, std::size_t place = Reached::nobody) const;
  // The same right after an input that was taken: the answer for its place is known.
  const Reached& reached_by_input() const { return by_input_; }
  // They are told of the price of that place; true: as usual.
  std::size_t place_of(const Reached& whom) const;
  bool knows_price(const Reached& whom) const;  // as it is now
  bool tell(const Reached& whom);

  // While prices stay within these bounds nobody is to be told. The bounds are computed on demand, because a run
  // on daily bars looks at almost every price anyway. Read them only after the newest prices have been checked.
  bool awaits_prices() const { return risk_.held > 0; }
  PriceWatches::Quiet quiet(std::size_t place) const {
    if (!has_quiet()) compute_quiet();
    return places_[place].holds() ? places_[place].quiet : PriceWatches::Quiet{};
  }
  PriceWatches::Quiet solvent(std::size_t place) const {
    if (!has_quiet()) compute_quiet();
    return places_[place].holds() ? places_[place].solvent : PriceWatches::Quiet{};
  }
  std::uint64_t changes() const { return changes_; }
  bool has_quiet() const { return quiet_as_of_ == changes_; }
  void renew_quiet() { ++changes_; }

  // Whether another one says the same of the account. Only where no order works.
  bool same_as(const Account& other) const;

 private:
  template <class Act>
  std::invoke_result_t<Act, TradedProduct&> attempt(std::size_t place, Act act, bool prices_held = false);
  bool goes_on(std::size_t place);
  std::optional<SizedIntent> wish(const TradedProduct& place, Direction direction, const std::optional<Ratio>& stop) const;
  bool may_open(const TradedProduct& place, Quantity net) const;
  bool knows_enough(std::size_t place) const;
  bool carries(Money gross, Money equity) const;
  bool within_limits() const;
  bool opens_somewhere() const;
  void mark(TradedProduct& place);
  void begin_day(Time at);
  void raise_peak();
  void renew_bounds();
  void renew_least();
  void compute_quiet() const;
  void share_room() const;
  Money equity() const { return risk_.cash + risk_.marked.net; }
  const Worth& priced() const;

  Rules rules_;
  Risk risk_;
  std::vector<TradedProduct> places_;
  OrderCommanded asked_;                 // an order as matching wants it
  std::vector<Price> before_;            // marks, before a deadline
  mutable std::optional<Worth> priced_;  // at the newest prices; none: not added up since they or a position changed
  Reached by_input_;
  std::uint64_t changes_ = 0;
  mutable std::uint64_t quiet_as_of_ = 0;
};

}  // namespace tally::backtest::fast_path
