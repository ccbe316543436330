// Extracts the close times, close prices and their prefix sums from a batch of bars, as columns per series. It also records
// whether a series' times increase (`rises`), have no gaps (`seamless`), and its prices fit exact arithmetic (`small`).
#include "strategy/engine/closes.hpp"

#include <algorithm>
#include <utility>

#include "strategy/engine/prefetch.hpp"

namespace tally::strategy {
namespace {

constexpr std::size_t read_ahead = 128;  // prefetch distance in bars. Hardware prefetching stops at page boundaries

// Returns the number of series if their bars are interleaved in a fixed, repeating order, otherwise 0.
std::size_t round_robin_width(std::span<const std::uint32_t> series) {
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
  const std::size_t lane_count = round_robin_width(series);
  const std::span<const std::uint32_t> listed_series =
      lane_count > 0 ? series.first(lane_count) : series;  // lists every series that occurs
  for (std::uint32_t i = 0; i < series_.size(); ++i) {
    Series& columns = series_[i];
    columns.places.clear();
    columns.rises = columns.seamless = columns.small = true;
    if (lane_count > 0 &&
        ((i < lane_count && listed_series[i] == i) || std::ranges::find(listed_series, i) != listed_series.end()))
      continue;  // read_round_robin() overwrites its columns in place
    columns.closed_at.clear();
    columns.units.clear();
  }
  if (!listed_series.empty())
    series_.resize(std::max<std::size_t>(series_.size(), *std::ranges::max_element(listed_series) + std::size_t{1}));
  aligned_ = lane_count > 0;
  if (aligned_)
    read_round_robin(bars, listed_series);
  else
    read_one_by_one(bars, listed_series);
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

// Reads interleaved input. It processes a block of time steps for all series at a time, because those bars are adjacent in
// memory.
void Closes::read_round_robin(std::span<const BarObserved> bars, std::span<const std::uint32_t> series_order) {
  constexpr std::size_t block_steps = 64;
  struct SeriesScan {
    std::int64_t previous_close_time = 0, gap_bits = 0;
    std::uint64_t sum = 0, magnitude_bits = 0;
    bool rises = true;
  };
  const std::size_t step_count = bars.size() / series_order.size();
  const std::size_t ahead =
      series_order.size() > block_steps ? 3 : read_ahead;  // with many series, prefetch a bar of an upcoming series
  std::vector<SeriesScan> scans(series_order.size());
  for (std::size_t lane = 0; lane < series_order.size(); ++lane) {
    Series& columns = series_[series_order[lane]];
    columns.first = lane;
    columns.stride = series_order.size();
    columns.closed_at.resize(step_count);
    columns.units.resize(step_count);
    columns.sums.resize(step_count + 1);
    columns.sums[0] = 0;
    scans[lane].previous_close_time = std::min(bars[lane].opened_at.ns, bars[lane].closed_at.ns - 1);
  }
  for (std::size_t from = 0; from < step_count; from += block_steps)
    for (std::size_t lane = 0; lane < series_order.size(); ++lane) {
      Series& columns = series_[series_order[lane]];
      std::int64_t *const closed_at = columns.closed_at.data(), *const units = columns.units.data(),
                          *const sums = columns.sums.data() + 1;
      SeriesScan scan = scans[lane];
      for (std::size_t i = from, end = std::min(from + block_steps, step_count); i < end; ++i) {
        const BarObserved* const bar = &bars[i * series_order.size() + lane];
        prefetch_ahead(bar, ahead);
        const std::int64_t at = bar->closed_at.ns;
        scan.gap_bits |= bar->opened_at.ns ^ scan.previous_close_time;
        const auto close = static_cast<std::uint64_t>(units[i] = bar->close.units());
        closed_at[i] = at;
        sums[i] = static_cast<std::int64_t>(scan.sum += close);
        scan.magnitude_bits |= close + bound;
        scan.rises &= at > std::exchange(scan.previous_close_time, at);
      }
      scans[lane] = scan;
    }
  for (std::size_t lane = 0; lane < series_order.size(); ++lane) {
    Series& columns = series_[series_order[lane]];
    columns.rises = scans[lane].rises;
    columns.seamless = scans[lane].gap_bits == 0;
    columns.small = scans[lane].magnitude_bits < 2 * bound;
    aligned_ = aligned_ && columns.rises && columns.closed_at == series_[series_order[0]].closed_at;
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
