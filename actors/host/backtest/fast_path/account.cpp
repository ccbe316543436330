// The backtest fast path's model of an account: sizing, risk checks and fills in plain arithmetic. If an input is not a common
// case, the function returns nullopt or false, and the full engine (the "entities") takes over.
//
// A product's "quiet" bounds are the price range in which no risk check is needed. mutated() injects defects for the mutation
// test, and is always false in production builds.
#include "actors/host/backtest/fast_path/account.hpp"

#include <algorithm>
#include <cmath>

#include "actors/rules/capital.hpp"
#include "actors/host/backtest/fast_path/mutations.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "actors/simulated_exchange/matching.hpp"
#include "actors/simulated_exchange/quoted_bar.hpp"
#include "actors/subscription/sizing.hpp"
#include "strategy/engine/prefetch.hpp"

namespace tally::backtest::fast_path {
namespace {

constexpr std::int64_t peak_tolerance_divisor = 1'000;  // equity may exceed its peak by 1/1,000 before a new peak is recorded
constexpr Ratio one = Ratio::whole(1);

std::int64_t day_of(Time at) { return at.ns / ns_per_day; }

Quantity signed_by(Side side, Quantity quantity) { return side == Side::buy ? quantity : -quantity; }

// The product's largest exposure, at the mark price, while an order for `net` executes.
Money exposure_during(const TradedProduct& instrument, Quantity net) {
  return abs(notional(instrument.mark, std::max(abs(instrument.position), abs(instrument.position + net)),
                      instrument.product.multiplier));
}
// The exposure that an order for `net` adds to the current position.
Money added_exposure(const TradedProduct& instrument, Quantity net) {
  return exposure_during(instrument, net) - abs(instrument.market_value(instrument.mark));
}

// Converts to double with an error of at most one ULP. The exact conversion is a library call that takes ten times as long.
double as_double(Int128 units) {
  const auto low = static_cast<std::int64_t>(units);
  if (low == units) return static_cast<double>(low);
  return static_cast<double>(static_cast<std::int64_t>(units >> 64)) * 0x1p64 +
         static_cast<double>(static_cast<std::uint64_t>(low));
}

// Caches the price change per unit of market value (`reach`), and the price at which the stop distance is crossed.
void update_price_factors(TradedProduct& instrument) {
  if (!instrument.holds()) return;
  instrument.reach = 1 / (as_double(abs(instrument.position).units()) * static_cast<double>(instrument.product.multiplier));
  if (instrument.guard) instrument.guard_price = std::abs(as_double(instrument.guard->units())) * instrument.reach;
}

bool awaits_entry_fill(const TradedProduct& instrument) {
  return !instrument.holds() && instrument.order && instrument.order->opens != Quantity{};
}

// Converts a bound in price units to a Price, moved inwards by more than the floating-point error. A bound that is too tight is
// safe, because it only triggers the exact check early.
Price rounded_inwards(double bound, int inwards) {
  constexpr double margin = 1e-12, units_max = 9.2e18;
  const double moved = bound + inwards * (std::abs(bound) * margin + 1);
  return Price::from_units(static_cast<std::int64_t>(std::clamp(moved, -units_max, units_max)));
}

}  // namespace

Account::Account(Rules rules, Risk risk, std::vector<TradedProduct> products)
    : rules_(rules), risk_(risk), products_(std::move(products)) {
  risk_.held = std::ranges::count_if(products_, &TradedProduct::holds);
  for (TradedProduct& instrument : products_) {
    risk_.marked.replace({}, instrument.market_value(instrument.mark));
    update_price_factors(instrument);
  }
  update_equity_bounds();
}

// ---- risk measures ----
const PositionValues& Account::values_at_newest_prices() const {
  if (newest_values_) return *newest_values_;
  PositionValues sum;
  for (const TradedProduct& instrument : products_) sum.replace({}, instrument.market_value(instrument.price));
  return newest_values_.emplace(sum);
}

static Money limit_at(const std::optional<Money>& amount, const std::optional<Ratio>& fraction, Money equity) {
  return fraction ? *lower_limit(amount, fraction, equity) : *amount;
}

static Money gross_max_at(const Rules& rules, Money equity) {
  return limit_at(rules.limits.gross_notional_max, rules.equity_limits.gross_notional_fraction_max, equity);
}

static Money daily_loss_floor(const Rules& rules, Money day_start) {
  return day_start - limit_at(rules.limits.daily_loss_max, rules.equity_limits.daily_loss_fraction_max, day_start);
}

// Recomputes the equity range [least, most] in which no loss limit is breached and no new peak must be recorded.
void Account::update_equity_bounds() {
  risk_.drawdown_floor = risk_.peak - share_of(std::max(risk_.peak, Money{}), *rules_.limits.drawdown_max);
  risk_.most = risk_.peak + Money::from_units(risk_.peak.units() / peak_tolerance_divisor);
  update_equity_floor();
}

void Account::update_equity_floor() {
  risk_.least = std::max(risk_.drawdown_floor, daily_loss_floor(rules_, risk_.day_start));
  if (mutated(Mutation::ignores_the_daily_loss)) risk_.least = risk_.drawdown_floor;
}

void Account::raise_peak() {
  const Money current_equity = equity();
  if (current_equity <= risk_.peak || mutated(Mutation::forgets_the_peak)) return;
  risk_.peak = current_equity;
  update_equity_bounds();
}

void Account::begin_day(Time at) {
  risk_.day = day_of(at);
  if (!mutated(Mutation::forgets_the_day)) risk_.day_start = equity();
  update_equity_floor();
}

// Updates the risk authority's mark to the product's newest price.
void Account::mark(TradedProduct& instrument) {
  const Time covered = instrument.price_at + -1;  // a close at midnight belongs to the day that it ends
  if (day_of(covered) > risk_.day) begin_day(covered);
  risk_.marked.replace(instrument.market_value(instrument.mark), instrument.market_value(instrument.price));
  instrument.mark = instrument.price;
  if (risk_.held == 0) raise_peak();
}

bool Account::within_leverage(Money gross, Money equity) const {
  const Money allotted_equity = equity - risk_.idle;
  if (allotted_equity <= Money{}) return false;
  const Ratio leverage_limit = *rules_.limits.leverage_max;
  const bool is_clearly_within = leverage_limit >= one + one ? gross - allotted_equity <= allotted_equity
                                                             : leverage_limit >= one && gross <= allotted_equity;
  return is_clearly_within || gross <= share_of(allotted_equity, leverage_limit);
}

// Whether the loss, gross exposure and leverage limits hold at the risk authority's marks.
bool Account::within_limits() const {
  const Money gross = risk_.marked.gross;
  return equity() >= risk_.least && gross <= gross_max_at(rules_, equity()) &&
         (risk_.held == 0 || within_leverage(gross, equity()));
}

bool Account::has_pending_entry() const { return std::ranges::any_of(products_, awaits_entry_fill); }

// Whether the risk authority can check an input for this product without new marks for the others (PriceWatches::complete).
bool Account::has_fresh_marks(std::size_t product_index) const {
  if (risk_.held == 0 || (risk_.held == 1 && products_[product_index].holds())) return true;
  const TradedProduct& instrument = products_[product_index];
  const Money marked_equity = equity() - instrument.market_value(instrument.mark) + instrument.market_value(instrument.price);
  const Money mark_error = risk_.cash + values_at_newest_prices().net - marked_equity;
  if (mark_error == Money{}) return true;
  return abs(mark_error) <= risk_.most - risk_.peak && risk_.least <= marked_equity && marked_equity <= risk_.most &&
         marked_equity >= risk_.idle;
}

// The pre-trade risk checks for an entry with the net quantity `net`. The product must have a current mark and no open order.
bool Account::passes_entry_checks(const TradedProduct& instrument, Quantity net) const {
  const RiskLimits& limits = rules_.limits;
  if (abs(net) > *limits.order_quantity_max) return false;
  const auto order_max = lower_limit(limits.order_notional_max, rules_.equity_limits.order_notional_fraction_max, equity());
  if (abs(notional(instrument.mark, net, instrument.product.multiplier)) > *order_max) return false;
  if (abs(instrument.position + net) > *limits.position_max && !mutated(Mutation::ignores_the_position_limit)) return false;
  Money gross_before = risk_.marked.gross;
  std::int64_t open_positions = risk_.held - instrument.holds();
  if (risk_.orders > 0)
    for (const TradedProduct& other : products_) {
      if (!other.order) continue;
      gross_before += added_exposure(other, signed_by(other.order->side, other.order->quantity));
      open_positions += limits.reserve_on_open && awaits_entry_fill(other);
    }
  const Money gross_after = gross_before + added_exposure(instrument, net);
  if (gross_after > gross_before && (gross_after > gross_max_at(rules_, equity()) || !within_leverage(gross_after, equity())))
    return false;
  if (!instrument.holds() && open_positions >= *limits.open_positions_max) return false;
  return limits.allow_short || instrument.position + net > Quantity{};
}

// ---- inputs ----
// Runs `act` as a transaction. The state is rolled back if the fast path cannot handle the result, or if a number overflows.
template <class Act>
std::invoke_result_t<Act, TradedProduct&> Account::run_or_roll_back(std::size_t product_index, Act act, bool defer_price_check) {
  const Standing before = products_[product_index];
  const Risk risk = risk_;
  try {
    if (auto done = act(products_[product_index]); done && (defer_price_check || check_prices_after_input(product_index)))
      return done;
  } catch (const DecimalError&) {
  }
  static_cast<Standing&>(products_[product_index]) = before;
  risk_ = risk;
  newest_values_.reset();
  return {};
}

// Checks the price watches after an input, and returns whether the fast path can handle the result.
bool Account::check_prices_after_input(std::size_t product_index) {
  const auto recipients = reached(false, product_index);
  if (recipients) reached_by_input_ = *recipients;
  return recipients.has_value();
}

// Sizes the subscription's trade for a signal. Returns nullopt if the entities must handle the signal.
std::optional<SizedIntent> Account::size_intent(const TradedProduct& instrument, Direction direction,
                                                const std::optional<Ratio>& stop) const {
  SizedIntent sized;
  sized.closes = -instrument.position;
  sized.capital = instrument.cash + instrument.market_value(instrument.price);
  if (direction.value == 0) return sized;
  if (!instrument.terms.active || (instrument.terms.stop_required && !stop) || sized.capital <= Money{}) return std::nullopt;
  if (stop && (*stop <= Ratio{} || *stop > one)) return std::nullopt;
  const Quantity size =
      size_of({sized.capital, stop.value_or(one), instrument.price, instrument.product.lot, instrument.product.multiplier},
              instrument.terms);
  sized.below_lot = size == Quantity{};
  sized.opens = direction.value > 0 ? size : -size;
  return sized;
}

std::optional<SizedIntent> Account::signal(std::size_t product_index, Direction direction, const std::optional<Ratio>& stop,
                                           Time now) {
  return run_or_roll_back(product_index, [&](TradedProduct& instrument) -> std::optional<SizedIntent> {
    if (instrument.subscription.empty() || instrument.order || instrument.price_at != now || instrument.price <= Price{})
      return std::nullopt;
    if ((instrument.holds() && direction.value == sign(instrument.position)) || !has_fresh_marks(product_index))
      return std::nullopt;
    std::optional<SizedIntent> sized = size_intent(instrument, direction, stop);
    if (!sized) return std::nullopt;
    mark(instrument);
    if (sized->trades() && day_of(now) > risk_.day) begin_day(now);
    if (!within_limits()) return std::nullopt;
    instrument.heard = instrument.price;
    if (!sized->exists()) return sized;
    ++instrument.intents;
    if (!sized->trades()) {
      ++instrument.returns;
      return sized;
    }
    raise_peak();  // the risk authority updates the peak when it checks a batch
    const Quantity net = sized->closes + sized->opens;
    const bool opens = sized->opens != Quantity{};
    if (opens) {
      if (!passes_entry_checks(instrument, net)) return std::nullopt;
      sized->expires_at = now + rules_.limits.reservation_ttl_ms * ns_per_ms;
      sized->sets_sweep = risk_.sweep_at == Time{} || sized->expires_at < risk_.sweep_at;
      sized->sets_day = risk_.day_at == Time{};
      if (sized->sets_sweep) risk_.sweep_at = sized->expires_at;
      if (sized->sets_day) risk_.day_at = Time{(day_of(now) + 1) * ns_per_day};
    }
    ++instrument.batches;
    ++risk_.orders;
    instrument.order = Order{net > Quantity{} ? Side::buy : Side::sell, abs(net), sized->opens, std::nullopt,
                             now + rules_.venue.latency_ms * ns_per_ms};
    if (opens) instrument.order->stop = stop.value_or(one);
    return sized;
  });
}

std::optional<Traded> Account::trade(std::size_t product_index, const BarObserved& bar, const BarQuoted* quotes) {
  const auto fill = [&](TradedProduct& instrument) -> std::optional<Traded> {
    const Order order = *instrument.order;
    const VenueConfigured& venue = rules_.venue;
    const Quantity fills = matching::fillable(venue, instrument.product, order.quantity, bar.volume, Quantity{});
    if (fills != order.quantity && !mutated(Mutation::ignores_the_volume)) return std::nullopt;
    command_.side = order.side;
    const auto market = matching::side_of_market(order.side, venue, instrument.product, bar, quotes);
    const auto quote =
        matching::quote(market.settings, nullptr, instrument.product, command_, order.arrives_at, market.bar, order.quantity);
    if (!quote || quote->maker) return std::nullopt;

    Traded result;
    result.price = quote->price;
    result.quantity = signed_by(order.side, order.quantity);
    result.fee = matching::fee(result.price, order.quantity, instrument.product.multiplier, venue.taker_fee);
    result.at = quote->at;
    const Money change = -notional(result.price, result.quantity, instrument.product.multiplier) - result.fee;
    const WholeUnits parts = whole_units(change, instrument.product.minimum_unit);
    result.cash = parts.whole;
    result.residual = parts.residual;

    risk_.cash += change;
    instrument.cash += mutated(Mutation::loses_the_residual) ? parts.whole : change;
    risk_.held -= instrument.holds();
    const Money previous_value = instrument.market_value(instrument.mark);
    instrument.position += result.quantity;
    risk_.marked.replace(previous_value, instrument.market_value(instrument.mark));
    newest_values_.reset();
    risk_.held += instrument.holds();
    instrument.guard.reset();
    if (instrument.holds()) {
      const Money cost = instrument.market_value(result.price);
      instrument.guard = cost - scaled(abs(cost), *order.stop, one, Rounding::up);
    }
    update_price_factors(instrument);
    instrument.order.reset();
    --risk_.orders;
    instrument.heard = result.price;
    if (!instrument.holds() && instrument.cash < Money{}) return std::nullopt;  // its investor may have a shortfall
    if (risk_.held == 0) raise_peak();
    return result;
  };
  const std::optional<Traded> traded = run_or_roll_back(product_index, fill, true);
  if (traded) renew_quiet();
  return traded;
}

// ---- deadlines ----
// A deadline updates all marks. The sweep for expired approvals has nothing to do, because every approval already has its order.
[[gnu::flatten]] std::optional<bool> Account::deadline(bool defer_price_check) {
  saved_marks_.resize(products_.size());
  std::ranges::transform(products_, saved_marks_.begin(), &TradedProduct::mark);
  const Risk risk = risk_;
  try {
    const bool starts_day = next_is_day();
    const Time at = next_deadline();
    for (TradedProduct& instrument : products_)
      if (instrument.price_at != Time{}) mark(instrument);
    (starts_day ? risk_.day_at : risk_.sweep_at) = {};
    const bool sets_next_day = starts_day && (risk_.held > 0 || has_pending_entry());
    const bool ends_within_limits = within_limits();  // checked first, because a new day resets the daily loss
    if (starts_day) {
      begin_day(at);
      raise_peak();
      if (sets_next_day) risk_.day_at = Time{(day_of(at) + 1) * ns_per_day};
    }
    if (ends_within_limits && equity() >= risk_.least && (defer_price_check || check_prices_after_input(Reached::nobody))) {
      if (starts_day) renew_quiet();
      return sets_next_day;
    }
  } catch (const DecimalError&) {
  }
  for (std::size_t i = 0; i < products_.size(); ++i) products_[i].mark = saved_marks_[i];
  risk_ = risk;
  return std::nullopt;
}

// Skips the leading daily bars that need no risk check, and returns their number. The quiet bounds stay valid across days if
// there is no new peak, and the daily loss limit is never tighter than the drawdown limit.
std::size_t Account::pass_quiet_days(std::span<const BarObserved> bars, Time before) {
  if (products_.size() != 1 || risk_.held == 0 || risk_.orders > 0 || risk_.sweep_at != Time{}) return 0;
  TradedProduct& instrument = products_.front();
  if (bars.empty() || instrument.price_at + ns_per_day != risk_.day_at || day_of(instrument.price_at) != risk_.day) return 0;
  std::size_t count = 0;
  try {
    const Money value_at_peak = risk_.peak - risk_.cash;
    const auto sets_peak = [&](Price price) { return instrument.market_value(price) > value_at_peak; };
    if (sets_peak(instrument.price) || sets_peak(bars.front().close)) return 0;
    if (daily_loss_floor(rules_, risk_.peak) > risk_.drawdown_floor) return 0;
    const PriceWatches::Quiet closes = quiet(0), extremes = solvent(0);
    for (Time previous = instrument.price_at; count < bars.size(); previous = bars[count++].closed_at) {
      const BarObserved& bar = bars[count];
      strategy::prefetch_ahead(&bar, 16);
      if (bar.closed_at <= previous || bar.closed_at >= before || bar.closed_at.ns % ns_per_day != 0) break;
      if (!closes.holds(bar.close) || !extremes.holds(bar.low) || !extremes.holds(bar.high) || sets_peak(bar.close)) break;
    }
  } catch (const DecimalError&) {
    return 0;
  }
  if (count == 0) return 0;
  see(0, bars[count - 1]);
  mark(instrument);
  begin_day(instrument.price_at);
  risk_.day_at = instrument.price_at + ns_per_day;
  renew_quiet();
  return count;
}

// ---- prices ----
// Checks the newest prices for a crossed stop distance or a new equity peak. Returns nullopt if the entities must take over.
[[gnu::flatten]] std::optional<Reached> Account::reached(bool all, std::size_t product_index) const {
  Reached reached;
  if (risk_.held == 0) return reached;
  const Money equity = risk_.cash + values_at_newest_prices().net, gross = values_at_newest_prices().gross;
  for (std::size_t i = all ? 0 : product_index; i < products_.size() && (all || i == product_index); ++i) {
    const TradedProduct& instrument = products_[i];
    if (!instrument.holds()) continue;
    const Money value = instrument.market_value(instrument.price);
    if (instrument.cash + value <= Money{}) return std::nullopt;  // its investor may have a shortfall
    if (!instrument.guard || value > *instrument.guard) continue;
    if (reached.crossed != Reached::nobody || !has_fresh_marks(i)) return std::nullopt;
    reached.crossed = i;
  }
  if (equity < risk_.least || equity <= Money{} || gross > gross_max_at(rules_, equity) || !within_leverage(gross, equity))
    return std::nullopt;
  if (rules_.liquidation && *rules_.liquidation > Ratio{} && share_of(gross, *rules_.liquidation) >= equity) return std::nullopt;
  reached.peak = equity > risk_.most;
  const bool alone = risk_.held == 1 && reached.crossed == Reached::nobody;
  return reached.peak && !alone ? std::nullopt : std::optional(reached);
}

std::size_t Account::place_of(const Reached& recipients) const {
  if (recipients.crossed != Reached::nobody) return recipients.crossed;
  return static_cast<std::size_t>(std::ranges::find_if(products_, &TradedProduct::holds) - products_.begin());
}

bool Account::knows_price(const Reached& recipients) const {
  const TradedProduct& instrument = products_[place_of(recipients)];
  return (recipients.crossed == Reached::nobody ? instrument.mark : instrument.heard) == instrument.price;
}

// Delivers the newest price to the subscription or the risk authority, whichever `recipients` names.
bool Account::tell(const Reached& recipients) {
  const std::optional<bool> delivered =
      run_or_roll_back(place_of(recipients), [&](TradedProduct& instrument) -> std::optional<bool> {
        mark(instrument);
        if (!within_limits()) return std::nullopt;
        if (recipients.crossed != Reached::nobody && !mutated(Mutation::warns_again)) instrument.guard.reset();
        if (recipients.crossed != Reached::nobody) instrument.heard = instrument.price;
        if (recipients.peak) raise_peak();
        return true;
      });
  if (delivered) renew_quiet();
  return delivered.has_value();
}

// Computes the quiet price bounds by giving each position an equal share of the account's headroom. On overflow the bounds are
// empty, so every price is checked.
void Account::compute_quiet_bounds() const {
  quiet_bounds_version_ = changes_;
  if (risk_.held == 0) return;
  try {
    divide_headroom();
  } catch (const DecimalError&) {
    for (const TradedProduct& instrument : products_)
      instrument.quiet = instrument.solvent = {Price::from_units(INT64_MAX), Price::from_units(INT64_MIN)};
  }
}

void Account::divide_headroom() const {
  const Money equity = risk_.cash + values_at_newest_prices().net, gross = values_at_newest_prices().gross;
  const auto room_below = [&](Ratio leverage, Money allotted_equity) {
    return (share_of(std::max(allotted_equity, Money{}), leverage).units() - gross.units()) /
           (leverage.units() / one.units() + 2);
  };
  Int128 headroom_both_ways = room_below(*rules_.limits.leverage_max, equity - risk_.idle);
  if (const auto& amount = rules_.limits.gross_notional_max)
    headroom_both_ways = std::min(headroom_both_ways, (*amount - gross).units());
  if (const auto& fraction = rules_.equity_limits.gross_notional_fraction_max)
    headroom_both_ways = std::min(headroom_both_ways, room_below(*fraction, equity));
  const bool has_margin = rules_.liquidation && *rules_.liquidation > Ratio{};
  const Int128 above_margin = (has_margin ? equity - share_of(gross, *rules_.liquidation) : equity).units() / 2 - 1;
  if (has_margin) headroom_both_ways = std::min(headroom_both_ways, above_margin);
  const auto per_position_share = [this](Int128 room) {
    return std::max(as_double(room), 0.0) / static_cast<double>(risk_.held);
  };
  const double loss_headroom =
      per_position_share(std::min({(equity - risk_.least).units(), equity.units() - 1, headroom_both_ways}));
  const double gain_headroom = per_position_share(std::min((risk_.most - equity).units(), headroom_both_ways));
  const double margin_headroom = per_position_share(above_margin);
  for (const TradedProduct& instrument : products_) {
    if (!instrument.holds()) continue;
    const bool is_long = instrument.position > Quantity{};
    const auto price = static_cast<double>(instrument.price.units());
    double from = price - (is_long ? loss_headroom : gain_headroom) * instrument.reach,
           to = price + (is_long ? gain_headroom : loss_headroom) * instrument.reach;
    if (instrument.guard && is_long) from = std::max(from, instrument.guard_price);
    if (instrument.guard && !is_long) to = std::min(to, instrument.guard_price);
    const double zero_equity_price = as_double(instrument.cash.units()) * (is_long ? -instrument.reach : instrument.reach);
    if (is_long)
      from = std::max(from, zero_equity_price);
    else
      to = std::min(to, zero_equity_price);
    instrument.quiet = {rounded_inwards(from, 1), rounded_inwards(to, -1)};
    if (rules_.liquidation)
      instrument.solvent = {rounded_inwards(price - margin_headroom * instrument.reach, 1),
                            rounded_inwards(price + margin_headroom * instrument.reach, -1)};
  }
}

bool Account::same_as(const Account& other) const {
  const Risk &a = risk_, &b = other.risk_;
  const bool same = a.cash == b.cash && a.idle == b.idle && a.peak == b.peak && a.day == b.day && a.day_start == b.day_start &&
                    a.sweep_at == b.sweep_at && a.day_at == b.day_at;
  return same && std::ranges::equal(products_, other.products_, [](const TradedProduct& x, const TradedProduct& y) {
           return x.subscription == y.subscription && x.cash == y.cash && x.position == y.position && x.guard == y.guard &&
                  x.intents == y.intents && x.batches == y.batches && x.returns == y.returns && x.mark == y.mark &&
                  x.heard == y.heard;
         });
}

}  // namespace tally::backtest::fast_path
