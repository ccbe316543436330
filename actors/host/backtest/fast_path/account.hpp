// The backtest fast path's model of an account. It reproduces with plain arithmetic what the full engine's entities (actors)
// decide in the most common case.
//
// In that case, each product has one subscription that follows one source. A signal is sized, needs no netting, passes the risk
// checks and becomes one market order, which the next bar fills completely. Deadlines cause no trades. Prices can only cross a
// stop distance or set a new equity peak. An entry is refused only if it is less than one lot.
//
// Invariants
// - An input is evaluated before anything is emitted. If it could lead to any other case, it is refused and the account is
//   unchanged. The entities then take over.
// - The result equals the entities' result to the last unit. tests/actors/fast_path compares the two.
// - Sizing, matching, fees and relative limits use the entities' own functions. coverage.hpp lists the duplicated risk rules.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "actors/host/shard/price_watches.hpp"
#include "messages/message.hpp"

namespace tally::backtest::fast_path {

struct Order {
  Side side = Side::buy;
  Quantity quantity;          // > 0
  Quantity opens;             // the signed part of the order that opens a position
  std::optional<Ratio> stop;  // the stop ratio of the new position
  Time arrives_at;
};

// The mutable part of a TradedProduct.
struct Standing {
  Money cash;  // the subscription's cash, including its rounding buffer
  Quantity position;
  std::optional<Money> guard;  // market value at the stop distance. Unset without a stop, or after the alert
  std::uint64_t intents = 0;   // number of intents created
  std::uint64_t batches = 0;
  std::optional<Order> order;  // the open order

  Price mark;                         // the last price delivered to the risk authority
  Price price;                        // the close of the newest bar
  Time price_at;                      // zero until the first bar
  Price heard;                        // the last price delivered to the subscription
  mutable PriceWatches::Quiet quiet;  // prices within these bounds trigger no price watch

  double reach = 0;        // cached for the bounds: price change per unit of market value, if there is a position
  double guard_price = 0;  // cached for the bounds: `guard` as a price, if it is set

  mutable PriceWatches::Quiet solvent{};  // highs and lows within these cause no liquidation
  std::uint64_t returns = 0;              // number of intents that the netting book has returned unfilled

  bool holds() const { return position != Quantity{}; }
};

// A product that has bars, and the subscription that trades it.
struct TradedProduct : Standing {
  ProductDefined product;
  SubscriptionId subscription;  // empty if the product has no subscription
  InvestorId investor;
  SignalSourceId source;
  SubscriptionTerms terms;

  Money market_value(Price at) const {
    const auto units = static_cast<std::int64_t>(position.units());
    if (units != position.units() || product.multiplier != 1) return notional(at, position, product.multiplier);
    return Money::from_units(static_cast<Int128>(at.units()) * units);  // always fits
  }
};

// The total market value of positions.
struct PositionValues {
  Money net, gross;  // net is longs minus shorts, and gross is longs plus shorts

  void replace(Money old_value, Money new_value) {
    net += new_value - old_value;
    gross += abs(new_value) - abs(old_value);
  }
};

// The risk authority's state for the whole account.
struct Risk {
  Money cash;
  Money idle;  // the part of `cash` that is not allotted to a subscription
  Money peak;
  std::int64_t day = 0;
  Money day_start;
  Time sweep_at, day_at;  // deadlines of the approval sweep and the next day's start, or zero if unset

  // Equity bounds, derived from the fields above and the limits. Between them, no loss limit is breached and no peak is recorded.
  Money least, most;
  // The positions' value at the risk authority's mark prices.
  PositionValues marked;
  std::int64_t held = 0;    // number of products with a position
  std::int64_t orders = 0;  // number of open orders
  Money drawdown_floor{};   // the equity at which the drawdown limit is reached
};

struct Rules {
  AccountId account;
  RiskLimits limits;
  EquityLimits equity_limits{};
  std::uint64_t limits_version = 0;
  VenueConfigured venue;
  std::optional<Ratio> liquidation;  // maintenance margin, as a fraction of gross exposure
};

// The intent that a signal led to.
struct SizedIntent {
  Quantity closes, opens;  // signed
  Money capital;
  Time expires_at;  // expiry of the risk approval, or zero if it never expires
  bool sets_sweep = false, sets_day = false;
  bool below_lot = false;  // its entry is refused, because it is less than one lot

  bool trades() const { return closes + opens != Quantity{}; }
  bool exists() const { return trades() || below_lot; }  // an exit signal without a position creates no intent
};
// A fill. `cash` is the change of cash in whole currency steps, and `residual` is the rest.
struct Traded {
  Price price;
  Quantity quantity;  // signed
  Money fee, cash, residual;
  Time at;
};
// The price watches that the newest prices trigger.
struct Reached {
  static constexpr std::size_t nobody = ~std::size_t{0};
  std::size_t crossed = nobody;  // index of the product whose stop distance is crossed
  bool peak = false;             // equity has a new peak
  bool any() const { return crossed != nobody || peak; }
};

class Account {
 public:
  Account(Rules rules, Risk risk, std::vector<TradedProduct> products);

  const std::vector<TradedProduct>& places() const { return products_; }
  const Risk& risk() const { return risk_; }
  const Rules& rules() const { return rules_; }
  bool waits_for_bars() const { return risk_.orders > 0; }

  // Records a product's newest bar. Call this before the input functions below.
  void see(std::size_t product_index, const BarObserved& bar) {
    products_[product_index].price = bar.close;
    products_[product_index].price_at = bar.closed_at;
    newest_values_.reset();
  }

  std::optional<SizedIntent> signal(std::size_t product_index, Direction direction, const std::optional<Ratio>& stop, Time now);
  // The bar's close comes after the fill, so the caller checks it with reached().
  std::optional<Traded> trade(std::size_t product_index, const BarObserved& bar, const BarQuoted* quotes = nullptr);
  // The time of the next deadline, or zero if none is set.
  Time next_deadline() const { return next_is_day() ? risk_.day_at : risk_.sweep_at; }
  bool next_is_day() const { return risk_.day_at != Time{} && (risk_.sweep_at == Time{} || risk_.day_at <= risk_.sweep_at); }
  // Handles the next deadline, and returns whether a deadline for the following day was set. With `defer_price_check`, the caller
  // checks the newest prices later.
  std::optional<bool> deadline(bool defer_price_check = false);
  // Consumes the leading daily bars that change only the mark and the day, together with the day-start deadlines up to their
  // closes. Returns the number of bars. It is zero unless the account has exactly one product and a position in it.
  std::size_t pass_quiet_days(std::span<const BarObserved> bars, Time before);

  // Returns the watches that the newest prices trigger, or nullopt if the fast path cannot handle them. The risk authority's
  // watch is always checked. With `all`, so is every subscription's. Otherwise only the subscription of `product_index` is
  // checked.
  std::optional<Reached> reached(bool all, std::size_t product_index = Reached::nobody) const;
  // The result of reached() that was computed for the last accepted input.
  const Reached& reached_by_input() const { return reached_by_input_; }
  // The product whose price must be delivered to the recipients.
  std::size_t place_of(const Reached& recipients) const;
  bool knows_price(const Reached& recipients) const;  // whether they already have the current price
  bool tell(const Reached& recipients);               // delivers the price. False if the entities must take over

  // Prices within the quiet() bounds trigger no watch. The bounds are computed on demand, because a run on daily bars checks
  // almost every price anyway. Read them only after the newest prices have been checked.
  bool awaits_prices() const { return risk_.held > 0; }
  PriceWatches::Quiet quiet(std::size_t product_index) const {
    if (!has_quiet()) compute_quiet_bounds();
    return products_[product_index].holds() ? products_[product_index].quiet : PriceWatches::Quiet{};
  }
  PriceWatches::Quiet solvent(std::size_t product_index) const {
    if (!has_quiet()) compute_quiet_bounds();
    return products_[product_index].holds() ? products_[product_index].solvent : PriceWatches::Quiet{};
  }
  std::uint64_t changes() const { return changes_; }
  bool has_quiet() const { return quiet_bounds_version_ == changes_; }
  void renew_quiet() { ++changes_; }

  // Whether both models hold the same state. Valid only if no order is open.
  bool same_as(const Account& other) const;

 private:
  template <class Act>
  std::invoke_result_t<Act, TradedProduct&> run_or_roll_back(std::size_t product_index, Act act, bool defer_price_check = false);
  bool check_prices_after_input(std::size_t product_index);
  std::optional<SizedIntent> size_intent(const TradedProduct& instrument, Direction direction,
                                         const std::optional<Ratio>& stop) const;
  bool passes_entry_checks(const TradedProduct& instrument, Quantity net) const;
  bool has_fresh_marks(std::size_t product_index) const;
  bool within_leverage(Money gross, Money equity) const;
  bool within_limits() const;
  bool has_pending_entry() const;
  void mark(TradedProduct& instrument);
  void begin_day(Time at);
  void raise_peak();
  void update_equity_bounds();
  void update_equity_floor();
  void compute_quiet_bounds() const;
  void divide_headroom() const;
  Money equity() const { return risk_.cash + risk_.marked.net; }
  const PositionValues& values_at_newest_prices() const;

  Rules rules_;
  Risk risk_;
  std::vector<TradedProduct> products_;
  OrderCommanded command_;          // reused as the argument of matching::quote()
  std::vector<Price> saved_marks_;  // for rolling back a deadline
  mutable std::optional<PositionValues>
      newest_values_;  // cached value at the newest prices. Reset if a price or a position changes
  Reached reached_by_input_;
  std::uint64_t changes_ = 0;
  mutable std::uint64_t quiet_bounds_version_ = 0;
};

}  // namespace tally::backtest::fast_path
