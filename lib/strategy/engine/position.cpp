// Tracks a strategy's signalled position in one product, and checks its stop-loss, take-profit, trailing stop and time limit at
// each close. Prices and ratios are integers in units of 1e-9.
#include "strategy/engine/position.hpp"

#include <algorithm>
#include <cmath>

#include "strategy/engine/intent.hpp"
#include "strategy/engine/readings.hpp"
#include "strategy/indicators/scale.hpp"

namespace tally::strategy {
namespace {

constexpr std::int64_t exit_level_scale = 1'000'000'000;

// Whether `distance` is at least `ratio` (in units of 1e-9) times |from|. A ratio of 0 means that the exit is not set.
bool moved_by_at_least(Int128 distance, std::int64_t from, std::int64_t ratio) {
  return ratio != 0 && distance * exit_level_scale >= Int128{from < 0 ? -from : from} * ratio;
}

double number_of_units(std::int64_t units) { return static_cast<double>(units) / 1e9; }

}  // namespace

std::optional<std::int64_t> exit_level_of(Exit exit, double value) {
  if (!(value > 0 && value <= 1e9)) return std::nullopt;
  if (exit == Exit::bars) return static_cast<std::int64_t>(std::ceil(value));
  const std::int64_t ratio = price_units_of(value);
  return ratio > 0 && (exit == Exit::take || ratio <= exit_level_scale) ? std::optional(ratio) : std::nullopt;
}

std::int64_t price_units_of(double price) {
  return static_cast<std::int64_t>(std::clamp(price, -9.2e9, 9.2e9) * 1e9 + (price < 0 ? -0.5 : 0.5));
}

std::optional<Exit> Position::exit_at(std::int64_t price, std::int64_t high, std::int64_t low, std::int64_t bars) const {
  const auto [stop, take, trail, bars_max] = levels;
  const std::int64_t best = direction > 0 ? high : low;
  const auto loss_from = [&](std::int64_t from) { return direction > 0 ? Int128{from} - price : Int128{price} - from; };
  if (moved_by_at_least(loss_from(entry), entry, stop)) return Exit::stop;
  if (moved_by_at_least(-loss_from(entry), entry, take)) return Exit::take;
  if (moved_by_at_least(loss_from(best), best, trail)) return Exit::trail;
  return bars_max != 0 && bars >= bars_max ? std::optional(Exit::bars) : std::nullopt;
}

// Updates the position with the next close.
void Position::see(std::int64_t units) {
  close = units;
  if (direction == 0) return;
  highest = std::max(highest, units);
  lowest = std::min(lowest, units);
  ++bars_held;
}

// Works in blocks. A block's highest and lowest close usually prove that it triggers no exit, so it can be applied at once.
std::size_t Position::apply_closes_until_exit(std::span<const std::int64_t> closes) {
  constexpr std::size_t block_length = 32;
  for (std::size_t from = 0; from < closes.size(); from += block_length) {
    const auto block = closes.subspan(from, std::min(block_length, closes.size() - from));
    std::int64_t block_low = block[0], block_high = block[0];
    for (const std::int64_t units : block) block_low = std::min(block_low, units), block_high = std::max(block_high, units);
    const std::int64_t high = std::max(highest, block_high), low = std::min(lowest, block_low);
    const std::int64_t bars = bars_held + static_cast<std::int64_t>(block.size());
    if (!exit_at(block_low, high, low, bars) && !exit_at(block_high, high, low, bars)) {
      close = block.back(), highest = high, lowest = low, bars_held = bars;
      continue;
    }
    for (std::size_t i = 0; i < block.size(); ++i) {
      see(block[i]);
      if (exit()) return from + i;
    }
  }
  return closes.size();
}

void Position::change(const RecordedChange& to) {
  blocked = to.by_exit ? direction : std::int8_t{0};
  direction = to.direction;
  changed_at = to.at;
  entry = highest = lowest = close;
  bars_held = 0;
  levels = {};
  has_levels = false;
}

// Queues a journaled change for replay. Returns false if it is already known.
bool Position::expect(const RecordedChange& change) {
  if (change.at <= (recorded.empty() ? changed_at : recorded.back().at)) return false;
  recorded.push_back(change);
  return true;
}

std::optional<RecordedChange> Position::pop_recorded_change(std::int64_t at) {
  if (replayed >= recorded.size() || recorded[replayed].at > at) return std::nullopt;
  const RecordedChange next = recorded[replayed++];
  if (replayed == recorded.size()) recorded.clear(), replayed = 0;
  return next;
}

// Ignores splits that were already applied, because the warm-up of a new strategy version replays them.
void Position::split(const CorporateAction& action) {
  if (action.at.ns <= split_at) return;
  split_at = action.at.ns;
  indicators::Scale scale{action.old_shares, action.new_shares};
  const Int128 remaining = close - action.dividend.units() / exit_level_scale;
  if (action.spin_off && remaining > 0) scale = {static_cast<std::int64_t>(remaining), close};
  scale.apply(close, entry, highest, lowest);
}

void Position::save(StrategyPosition& saved) const {
  saved.blocked = {blocked};
  if (direction == 0) return;
  saved.seen_at = {seen_at};
  saved.close = exact_price_of(close);
  saved.entry = exact_price_of(entry);
  saved.highest = exact_price_of(highest);
  saved.lowest = exact_price_of(lowest);
  saved.bars_held = bars_held;
  saved.levels.assign(levels.begin(), levels.end());
  saved.levels_are_current = has_levels;
}

void Position::restore(const StrategyPosition& saved, Time through) {
  const bool has_prices = saved.levels.size() == levels.size();
  if (saved.direction.value != 0 && !has_prices) return;  // its entry bar was missing, so the next bar takes its place
  while (const auto missed = pop_recorded_change(through.ns)) change(*missed);
  if (direction != saved.direction.value) change({through.ns, saved.direction.value, false});
  blocked = saved.blocked.value;
  if (!has_prices) return;
  changed_at = saved.changed_at.ns;
  seen_at = std::max(seen_at, saved.seen_at.ns);
  close = saved.close.units();
  entry = saved.entry.units();
  highest = saved.highest.units();
  lowest = saved.lowest.units();
  bars_held = saved.bars_held;
  std::ranges::copy(saved.levels, levels.begin());
  has_levels = saved.levels_are_current;
}

double Position::value_of(PositionField field) const {
  if (field == PositionField::direction) return direction;
  if (field == PositionField::bars_held) return static_cast<double>(bars_held);
  if (direction == 0) return number_of_units(close);
  return number_of_units(field == PositionField::entry ? entry : field == PositionField::highest ? highest : lowest);
}

void Position::write_evidence(std::vector<StrategyReading>& evidence, Exit exit) const {
  evidence.resize(3);
  auto next = evidence.begin();
  const auto write = [&](std::string_view name, double value) {
    assign_if_different(next->name, name);
    indicators::write_number(value, next++->value);
  };
  const PositionField best = direction > 0 ? PositionField::highest : PositionField::lowest;
  const PositionField from = exit == Exit::bars ? PositionField::bars_held : exit == Exit::trail ? best : PositionField::entry;
  const std::int64_t level = levels[static_cast<std::size_t>(exit)];
  write("close", number_of_units(close));
  write(position_names[static_cast<std::size_t>(from)], value_of(from));
  write(exit_names[static_cast<std::size_t>(exit)], exit == Exit::bars ? static_cast<double>(level) : number_of_units(level));
}

}  // namespace tally::strategy
