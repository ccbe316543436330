#include "strategy/engine/closes.hpp"

#include <algorithm>
#include <utility>

#include "strategy/engine/prefetch.hpp"

namespace tally::strategy {
namespace {

constexpr std::size_t read_ahead = 128;  // bars: the processor foresees none beyond the page that it reads

// How many series take turns, always in the same order; 0 where they do not.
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
  const std::span<const std::uint32_t> each = turns > 0 ? series.first(turns) : series;  // is among these
  for (std::uint32_t i = 0; i < series_.size(); ++i) {
    Series& one = series_[i];
    one.places.clear();
    one.rises = one.seamless = one.small = true;
    if (turns > 0 && ((i < turns && each[i] == i) || std::ranges::find(each, i) != each.end()))
      continue;  // is written over in place
    one.closed_at.clear();
    one.units.clear();
  }
  if (!each.empty()) series_.resize(std::max<std::size_t>(series_.size(), *std::ranges::max_element(each) + std::size_t{1}));
  whole_ = turns > 0;
  if (whole_)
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

// Some moments of all series, then the next: they stand side by side in memory.
void Closes::read_turns(std::span<const BarObserved> bars, std::span<const std::uint32_t> turns) {
  constexpr std::size_t some = 64;
  struct Reading {
    std::int64_t before = 0, seams = 0;
    std::uint64_t sum = 0, beyond = 0;
    bool rises = true;
  };
  const std::size_t moments = bars.size() / turns.size();
  const std::size_t ahead = turns.size() > some ? 3 : read_ahead;  // in a large universe, a bar of one of the next turns
  std::vector<Reading> readings(turns.size());
  for (std::size_t turn = 0; turn < turns.size(); ++turn) {
    Series& one = series_[turns[turn]];
    one.first = turn;
    one.stride = turns.size();
    one.closed_at.resize(moments);
    one.units.resize(moments);
    one.sums.resize(moments + 1);
    one.sums[0] = 0;
    readings[turn].before = std::min(bars[turn].opened_at.ns, bars[turn].closed_at.ns - 1);
  }
  for (std::size_t from = 0; from < moments; from += some)
    for (std::size_t turn = 0; turn < turns.size(); ++turn) {
      Series& one = series_[turns[turn]];
      std::int64_t *const closed_at = one.closed_at.data(), *const units = one.units.data(), *const sums = one.sums.data() + 1;
      Reading reading = readings[turn];
      for (std::size_t i = from, end = std::min(from + some, moments); i < end; ++i) {
        const BarObserved* const bar = &bars[i * turns.size() + turn];
        prefetch_ahead(bar, ahead);
        const std::int64_t at = bar->closed_at.ns;
        reading.seams |= bar->opened_at.ns ^ reading.before;
        const auto close = static_cast<std::uint64_t>(units[i] = bar->close.units());
        closed_at[i] = at;
        sums[i] = static_cast<std::int64_t>(reading.sum += close);
        reading.beyond |= close + bound;
        reading.rises &= at > std::exchange(reading.before, at);
      }
      readings[turn] = reading;
    }
  for (std::size_t turn = 0; turn < turns.size(); ++turn) {
    Series& one = series_[turns[turn]];
    one.rises = readings[turn].rises;
    one.seamless = readings[turn].seams == 0;
    one.small = readings[turn].beyond < 2 * bound;
    whole_ = whole_ && one.rises && one.closed_at == series_[turns[0]].closed_at;
  }
}

void Closes::read_one_by_one(std::span<const BarObserved> bars, std::span<const std::uint32_t> series) {
  for (std::size_t i = 0; i < bars.size(); ++i) {
    Series& one = series_[series[i]];
    const std::int64_t at = bars[i].closed_at.ns;
    one.rises = one.rises && (one.closed_at.empty() || at > one.closed_at.back());
    one.seamless = one.seamless && (one.closed_at.empty() || bars[i].opened_at.ns == one.closed_at.back());
    one.small = one.small && is_small(bars[i].close.units());
    one.places.push_back(static_cast<std::uint32_t>(i));
    one.closed_at.push_back(at);
    one.units.push_back(bars[i].close.units());
  }
  for (Series& one : series_) one.add_up();
}

bool Closes::together(std::span<const std::uint32_t> series) const {
  const Series* const first = series.empty() ? nullptr : of(series[0]);
  if (!first || !first->rises) return false;
  return std::ranges::all_of(series.subspan(1), [&](std::uint32_t other) {
    const Series* const one = of(other);
    return one && (whole_ || one->closed_at == first->closed_at);
  });
}

}  // namespace tally::strategy
