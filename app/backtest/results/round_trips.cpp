// Builds round trips (a strategy's trades in one product, from flat to flat) and their maximum favourable and adverse excursions.
#include "app/backtest/results/round_trips.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "actors/rules/epoch.hpp"
#include "market/lots/position_reversal.hpp"
#include "strategy/engine/prefetch.hpp"

namespace tally::backtest {

RoundTrips::Held& RoundTrips::of(const BookKey& key, Multiplier multiplier, std::size_t series, const std::string& currency) {
  const auto [it, first] = held_.try_emplace(key);
  Held& held = it->second;
  if (first) {
    held.trip.key = key;
    held.trip.currency = currency;
    held.trip.book = held_.size() - 1;
    held.multiplier = multiplier;
    held.series = series;
    positions_by_series_[series].push_back(&held);
  }
  return held;
}

void RoundTrips::add(Held& held, const Trade& trade, double stop_ratio, double rate) {
  const Quantity quantity = trade.quantity.value;
  pending_.push_back({&held, trade.side == Side::buy ? quantity : -quantity, trade.price.value, trade.fee.value, trade.at,
                      stop_ratio, rate, -1, trade.exit_reason});
}

void RoundTrips::adjust(Held& held, const TripAdjustment& adjustment, double rate) {
  pending_.push_back({&held, adjustment.quantity, adjustment.mark, adjustment.fee, adjustment.at, 0, rate,
                      static_cast<std::int64_t>(adjustments_.size())});
  adjustments_.push_back(adjustment);
}

// Processes the queued trades and the bars in time order. A trade at a bar's close comes after that bar, so the bar applies to
// the previous position.
void RoundTrips::pass(std::span<const BarObserved> bars, const strategy::Closes& closes, Time until, const OnClosed& on_closed) {
  std::ranges::fill(bars_processed_, 0);
  Time latest{INT64_MIN};
  for (const Pending& trade : pending_) {
    latest = std::max(latest, trade.at);
    update_extremes(bars, closes, trade.held->series, std::min(latest, until));
    if (trade.adjustment < 0)
      apply_trade(trade, on_closed);
    else
      apply_adjustment(trade, on_closed);
  }
  pending_.clear();
  adjustments_.clear();
  for (std::size_t series = 0; series < bars_processed_.size(); ++series) update_extremes(bars, closes, series, until);
}

// Updates the price extremes of a series' open positions with all bars since the last call. It runs only when a position changes
// or the chunk ends.
void RoundTrips::update_extremes(std::span<const BarObserved> bars, const strategy::Closes& closes, std::size_t series,
                                 Time until) {
  const strategy::Closes::Series* const series_closes = closes.of(static_cast<std::uint32_t>(series));
  if (!series_closes) return;
  const std::size_t from = bars_processed_[series], to = bars_processed_[series] = series_closes->first_after(from, until);
  if (open_count_by_series_[series] == 0) return;
  const std::size_t ahead = 16 * bars_processed_.size();  // the usual distance to this series' bar 16 time steps later
  for (Held* held : positions_by_series_[series]) {
    if (held->position == Quantity{}) continue;
    // The loop is branchless, because new extremes are unpredictable. It finds the last bar that set a new high or low.
    std::int64_t highest = held->highest.price.units(), lowest = held->lowest.price.units();
    std::size_t after_highest = 0, after_lowest = 0;
    const Time changed_at = held->changed_at;
    for (std::size_t i = from; i < to;) {
      const BarObserved& bar = bars[series_closes->place(i++)];
      strategy::prefetch_ahead(&bar, ahead);
      const bool held_whole_bar = changed_at <= bar.opened_at;
      const std::int64_t high = (held_whole_bar ? bar.high : bar.close).units(),
                         low = (held_whole_bar ? bar.low : bar.close).units();
      after_highest = std::max(after_highest, i * (high > highest));
      after_lowest = std::max(after_lowest, i * (low < lowest));
      highest = std::max(highest, high);
      lowest = std::min(lowest, low);
    }
    if (after_highest > 0) held->highest = {Price::from_units(highest), Time{series_closes->closed_at[after_highest - 1]}};
    if (after_lowest > 0) held->lowest = {Price::from_units(lowest), Time{series_closes->closed_at[after_lowest - 1]}};
  }
}

std::int64_t RoundTrips::held_ns(Time now) const {
  return held_ns_ + (open_count_ > 0 && now > open_since_ ? now - open_since_ : 0);
}

std::vector<OpenTrip> RoundTrips::open_trips() const {
  std::vector<OpenTrip> open;
  for (const auto& [key, original] : held_) {
    if (original.position == Quantity{}) continue;
    Held held = original;
    update_excursions(held, held.highest);
    update_excursions(held, held.lowest);
    open.push_back({std::move(held.trip), held.position, held.net_proceeds});
  }
  return open;
}

// A trade that reverses the position is divided into an exit and an entry.
void RoundTrips::apply_trade(const Pending& trade, const OnClosed& on_closed) {
  Held& held = *trade.held;
  const auto exit = exit_of_reversal(held.position, trade.quantity, trade.fee);
  if (!exit) {
    update_position(held, trade);
    if (held.position == Quantity{}) close_trip(held, trade, on_closed);
    return;
  }
  Pending exit_leg = trade, entry_leg = trade;
  exit_leg.quantity = exit->quantity;
  exit_leg.fee = exit->fee;
  entry_leg.quantity = trade.quantity - exit_leg.quantity;
  entry_leg.fee = trade.fee - exit_leg.fee;
  update_position(held, exit_leg);
  close_trip(held, trade, on_closed);
  update_position(held, entry_leg);
}

void RoundTrips::apply_adjustment(const Pending& pending, const OnClosed& on_closed) {
  Held& held = *pending.held;
  if (held.position == Quantity{}) {
    if (pending.quantity != Quantity{}) update_position(held, pending);
    return;
  }
  const TripAdjustment& adjustment = adjustments_[static_cast<std::size_t>(pending.adjustment)];
  RoundTrip& trip = held.trip;
  trip.income += adjustment.income;
  if (adjustment.quantity == Quantity{} && adjustment.proceeds == Money{}) return;
  update_excursions(held, held.highest);
  update_excursions(held, held.lowest);
  held.position += adjustment.quantity;
  held.net_proceeds += adjustment.proceeds;
  held.changed_at = adjustment.at;
  held.highest = held.lowest = {adjustment.mark, adjustment.at};
  trip.fees += adjustment.fee;
  trip.rate = pending.rate;
  trip.entry_price *= adjustment.price_factor;
  trip.quantity =
      std::max(adjustment.price_factor > 1 && held.position != Quantity{} ? Quantity{} : trip.quantity, abs(held.position));
  if (held.position == Quantity{}) close_trip(held, pending, on_closed);
}

void RoundTrips::update_position(Held& held, const Pending& trade) {
  RoundTrip& trip = held.trip;
  if (held.position == Quantity{}) {
    RoundTrip new_trip;
    new_trip.key = std::move(trip.key);
    new_trip.book = trip.book;
    new_trip.currency = std::move(trip.currency);
    new_trip.bought = trade.quantity > Quantity{};
    new_trip.opened_at = new_trip.best.at = new_trip.worst.at = trade.at;
    new_trip.stop_ratio = trade.stop_ratio;
    trip = std::move(new_trip);
    held.net_proceeds = {};
    ++open_count_by_series_[held.series];
    if (open_count_++ == 0) open_since_ = newest_of(open_until_, trade.at);
  } else {
    update_excursions(held, held.highest);
    update_excursions(held, held.lowest);
  }
  held.net_proceeds -= notional(trade.price, trade.quantity, held.multiplier);
  held.position += trade.quantity;
  if (trip.bought == (trade.quantity > Quantity{})) {
    const double weight = static_cast<double>(trade.quantity.units()) / static_cast<double>(held.position.units());
    trip.entry_price += weight * (static_cast<double>(trade.price.units()) / 1e9 - trip.entry_price);
  }
  held.changed_at = trade.at;
  held.highest = held.lowest = {trade.price, trade.at};
  update_excursions(held, held.highest);
  trip.fees += trade.fee;
  trip.rate = trade.rate;
  if (held.position == Quantity{} && trip.entry_price != 0)
    trip.exit_loss =
        (trip.entry_price - static_cast<double>(trade.price.units()) / 1e9) / std::abs(trip.entry_price) * (trip.bought ? 1 : -1);
  trip.quantity = std::max(trip.quantity, abs(held.position));
  ++trip.fills;
}

void RoundTrips::close_trip(Held& held, const Pending& last, const OnClosed& on_closed) {
  const Time at = last.at;
  held.trip.exit_reason = last.exit_reason;
  held.trip.closed_at = at;
  held.trip.gross = held.net_proceeds;
  --open_count_by_series_[held.series];
  if (--open_count_ == 0) {
    open_until_ = std::max(at, open_since_);
    held_ns_ += open_until_ - open_since_;
  }
  on_closed(held.trip);
}

void RoundTrips::update_excursions(Held& held, const Extreme& extreme) {
  const Money result = held.net_proceeds + notional(extreme.price, held.position, held.multiplier);
  if (result > held.trip.best.result) held.trip.best = {extreme.at, result};
  if (result < held.trip.worst.result) held.trip.worst = {extreme.at, result};
  RoundTrip& trip = held.trip;
  if (trip.stop_ratio == 0 || trip.entry_price == 0) return;
  const double move = (static_cast<double>(extreme.price.units()) / 1e9 - trip.entry_price) / std::abs(trip.entry_price);
  trip.adverse_move = std::max(trip.adverse_move, trip.bought ? -move : move);
}

}  // namespace tally::backtest
