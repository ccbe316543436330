#include "strategy/engine/closes.hpp"

#include <algorithm>
#include <utility>

#include "strategy/engine/prefetch.hpp"

namespace tally::strategy {
namespace {

constexpr std::size_t read_ahead = 128;  // prefetch distance in bars. Hardware prefetching stops at page boundaries

// Returns the number of series if their bars are interleaved in a fixed round-robin order, otherwise 0.
std::size_t turns_of(std::span<const std::uint32_t> series) {
  if (series.empty()) return 0;
  std::size_t count = 1;
  while (count < series.size() && series[count] != series[0]) ++count;
  if (series.size() % count != 0) return 0;
  std::vector<std::uint32_t> sorted(series.begin(), series.begin() + static_cast<std::ptrdiff_t>(count));
  std::ranges::sort(sorted);
  if (std::ranges::adjacent_find(sorted) != sorted.end()) return 0;
  return std::equal(series.begin() + static_cast<std::ptrdiff_t>(count), series.end(), series.begin()) ? count : 0;
}

}  // namespace

void Closes::read(std::span<const BarObserved> bars, std::span<const std::uint32_t> series) {
  const std::size_t turns = turns_of(series);
  const std::span<const std::uint32_t> each = turns > 0 ? series.first(turns) : series;  // lists every series that occurs
  for (std::uint32_t i = 0; i < series_.size(); ++i) {
    Series& columns = series_[i];
    columns.places.clear();
    columns.rises = columns.seamless = columns.small = true;
    if (turns > 0 && ((i < turns && each[i] == i) || std::ranges::find(each, i) != each.end()))
      continue;  // read_turns() overwrites its columns in place
    columns.closed_at.clear();
    columns.units.clear();
  }
  if (!each.empty()) series_.resize(std::max<std::size_t>(series_.size(), *std::ranges::max_element(each) + std::size_t{1}));
  aligned_ = turns > 0;
  if (aligned_)
    read_turns(bars, each);
  else
    read_one_by_one(bars, each);
}

void Closes::Series::add_up() {
  sums.resize(units.size() + 1);
  std::uint64_t sum = 0;
  sums[0] = 0;
  for (std::size_t i = 0; i < units.size(); ++i)
    sums[i + 1] = static_cast<std::int64_t>(sum += static_cast<std::uint64_t>(units[i]));
}

std::size_t Closes::Series::first_after(std::size_t from, Time time) const {
  constexpr std::size_t step = 4;
  const std::int64_t* const at = closed_at.data();
  for (; from + step <= size(); from += step)
    if (at[from + step - 1] > time.ns)
      return from + (at[from] <= time.ns) + (at[from + 1] <= time.ns) + (at[from + 2] <= time.ns);
  while (from < size() && at[from] <= time.ns) ++from;
  return from;
}

// Reads round-robin input. It processes a block of time steps for all series at a time, because those bars are adjacent in
// memory.
void Closes::read_turns(std::span<const BarObserved> bars, std::span<const std::uint32_t> turns) {
  constexpr std::size_t block_steps = 64;
  struct Reading {
    std::int64_t before = 0, gap_bits = 0;
    std::uint64_t sum = 0, magnitude_bits = 0;
    bool rises = true;
  };
  const std::size_t step_count = bars.size() / turns.size();
  const std::size_t ahead =
      turns.size() > block_steps ? 3 : read_ahead;  // with many series, prefetch a bar of an upcoming series
  std::vector<Reading> readings(turns.size());
  for (std::size_t turn = 0; turn < turns.size(); ++turn) {
    Series& columns = series_[turns[turn]];
    columns.first = turn;
    columns.stride = turns.size();
    columns.closed_at.resize(step_count);
    columns.units.resize(step_count);
    columns.sums.resize(step_count + 1);
    columns.sums[0] = 0;
    readings[turn].before = std::min(bars[turn].opened_at.ns, bars[turn].closed_at.ns - 1);
  }
  for (std::size_t from = 0; from < step_count; from += block_steps)
    for (std::size_t turn = 0; turn < turns.size(); ++turn) {
      Series& columns = series_[turns[turn]];
      std::int64_t *const closed_at = columns.closed_at.data(), *const units = columns.units.data(),
                          *const sums = columns.sums.data() + 1;
      Reading reading = readings[turn];
      for (std::size_t i = from, end = std::min(from + block_steps, step_count); i < end; ++i) {
        const BarObserved* const bar = &bars[i * turns.size() + turn];
        prefetch_ahead(bar, ahead);
        const std::int64_t at = bar->closed_at.ns;
        reading.gap_bits |= bar->opened_at.ns ^ reading.before;
        const auto close = static_cast<std::uint64_t>(units[i] = bar->close.units());
        closed_at[i] = at;
        sums[i] = static_cast<std::int64_t>(reading.sum += close);
        reading.magnitude_bits |= close + bound;
        reading.rises &= at > std::exchange(reading.before, at);
      }
      readings[turn] = reading;
    }
  for (std::size_t turn = 0; turn < turns.size(); ++turn) {
    Series& columns = series_[turns[turn]];
    columns.rises = readings[turn].rises;
    columns.seamless = readings[turn].gap_bits == 0;
    columns.small = readings[turn].magnitude_bits < 2 * bound;
    aligned_ = aligned_ && columns.rises && columns.closed_at == series_[turns[0]].closed_at;
  }
}

void Closes::read_one_by_one(std::span<const BarObserved> bars, std::span<const std::uint32_t> series) {
  for (std::size_t i = 0; i < bars.size(); ++i) {
    Series& columns = series_[series[i]];
    const std::int64_t at = bars[i].closed_at.ns;
    columns.rises = columns.rises && (columns.closed_at.empty() || at > columns.closed_at.back());
    columns.seamless = columns.seamless && (columns.closed_at.empty() || bars[i].opened_at.ns == columns.closed_at.back());
    columns.small = columns.small && is_small(bars[i].close.units());
    columns.places.push_back(static_cast<std::uint32_t>(i));
    columns.closed_at.push_back(at);
    columns.units.push_back(bars[i].close.units());
  }
  for (Series& columns : series_) columns.add_up();
}

bool Closes::together(std::span<const std::uint32_t> series) const {
  const Series* const first = series.empty() ? nullptr : of(series[0]);
  if (!first || !first->rises) return false;
  return std::ranges::all_of(series.subspan(1), [&](std::uint32_t other) {
    const Series* const columns = of(other);
    return columns && (aligned_ || columns->closed_at == first->closed_at);
  });
}

}  // namespace tally::strategy
