// Detection of bars that are missing during a product's usual trading hours, which are inferred from neighbouring weeks. A period
// without bars counts as a gap unless the market was probably closed.
#include "market/bars/session_gaps.hpp"

#include <algorithm>

#include "market/calendar/civil_day.hpp"

namespace tally::bars {
namespace {

constexpr std::int64_t second = 1'000'000'000;
constexpr std::int64_t hour = 3'600 * second;
constexpr std::int64_t day = 24 * hour;
constexpr std::int64_t week = 7 * day;
constexpr std::int64_t holiday_closure_max_ns = 11 * day;
constexpr std::int64_t midweek_holiday_max_ns = 2 * day + 6 * hour;
// Without other days to compare, a break this long counts as an overnight close.
constexpr std::int64_t overnight_closure_min_ns = 3 * hour;
constexpr std::size_t liquid_product_gaps_max = 20;  // a product with at most this many gaps is never treated as thinly traded

// 1 January 1970 was a Thursday.
std::int64_t saturday_before(std::int64_t at) {
  const std::int64_t since = ((at - 2 * day) % week + week) % week;
  return at - since;
}

// On these days, nearly all markets are closed except those that trade around the clock.
bool on_christmas_or_new_year(std::int64_t from, std::int64_t until) {
  for (std::int64_t at = from / day; at * day < until; ++at) {
    const CivilDay date = civil_day(at);
    if ((date.month == 12 && date.day == 25) || (date.month == 1 && date.day == 1)) return true;
  }
  return false;
}

bool covers_saturday(std::int64_t from, std::int64_t until, std::int64_t at) {
  const std::int64_t saturday = saturday_before(at);
  return at < saturday + day && from <= saturday && until >= saturday + day;
}

}  // namespace

std::optional<bool> SessionGaps::has_bar(std::int64_t at) const {
  if (at < first_ || at >= last_) return std::nullopt;
  const auto after = std::ranges::upper_bound(empty_periods_, at, {}, &EmptyPeriod::from);
  return after == empty_periods_.begin() || at >= std::prev(after)->until;
}

// Counts the bars at the same time as `at` in the two days (or weeks) before the empty period, and in the two after it.
SessionGaps::NearbyBarCount SessionGaps::count_nearby_bars(const EmptyPeriod& period, std::int64_t at,
                                                           std::int64_t cycle_ns) const {
  const std::int64_t before = at - ((at - period.from) / cycle_ns + 1) * cycle_ns;
  const std::int64_t after = at + (period.until - at + cycle_ns - 1) / cycle_ns * cycle_ns;
  NearbyBarCount nearby;
  for (const std::int64_t comparable_time : {before, before - cycle_ns, after, after + cycle_ns})
    if (const auto present = has_bar(comparable_time)) ++nearby.samples, nearby.present += *present ? 1 : 0;
  return nearby;
}

bool SessionGaps::usually_trades_at(const EmptyPeriod& period, std::int64_t at) const {
  NearbyBarCount nearby = count_nearby_bars(period, at, week);
  if (nearby.samples == 0) {
    if (covers_saturday(period.from, period.until, at)) return false;
    nearby = count_nearby_bars(period, at, day);
  }
  return nearby.samples == 0 ? period.until - period.from < overnight_closure_min_ns : 2 * nearby.present > nearby.samples;
}

bool SessionGaps::closes_at_weekends(const EmptyPeriod& period) const {
  const std::int64_t noon = saturday_before(period.from) + day / 2;
  for (const std::int64_t at : {noon - week, noon, noon + week})
    if ((at < period.from || at >= period.until) && has_bar(at).value_or(false)) return false;
  return true;
}

// Returns the number of missing bars, or 0 if the market was probably closed.
std::uint64_t SessionGaps::missing_in(const EmptyPeriod& period) const {
  const std::int64_t length = period.until - period.from;
  for (std::int64_t at = period.from; at < period.until; at += bar_length_ns_)
    if (!usually_trades_at(period, at)) return 0;
  const bool whole_day = length >= day / 2 || on_christmas_or_new_year(period.from, period.until);
  return whole_day && length <= midweek_holiday_max_ns && closes_at_weekends(period)
             ? 0
             : static_cast<std::uint64_t>(length / bar_length_ns_);
}

SessionGapsFound SessionGaps::found() const {
  const auto is_long = [](const EmptyPeriod& period) { return period.until - period.from > holiday_closure_max_ns; };
  std::int64_t covered = last_ - first_;
  for (const EmptyPeriod& period : empty_periods_)
    if (is_long(period)) covered -= period.until - period.from;
  // Estimates the missing bars from the average bar rate of the remaining data, nights and weekends included.
  const auto expected_bars_in = [&](const EmptyPeriod& period) {
    const auto length = static_cast<std::uint64_t>((period.until - period.from) / second);
    return bars_ * length / static_cast<std::uint64_t>(std::max<std::int64_t>(1, covered / second));
  };
  std::vector<SessionGap> gaps;
  std::uint64_t missing = 0;
  for (const EmptyPeriod& period : empty_periods_)
    if (const std::uint64_t bars = is_long(period) ? expected_bars_in(period) : missing_in(period); bars > 0) {
      gaps.push_back({period.from, period.until, bars});
      missing += bars;
    }
  if (gaps.size() > liquid_product_gaps_max && gaps.size() > bars_ / 50) {
    const std::uint64_t average_gap_bars = missing / gaps.size();
    std::erase_if(gaps, [&](const SessionGap& gap) { return gap.missing <= 10 * average_gap_bars; });
  }
  SessionGapsFound found;
  found.places = gaps.size();
  for (const SessionGap& gap : gaps) found.missing += gap.missing;
  std::ranges::stable_sort(gaps, std::ranges::greater{}, &SessionGap::missing);
  gaps.resize(std::min(gaps.size(), longest_max));
  found.longest = std::move(gaps);
  return found;
}

}  // namespace tally::bars
