// Detection of bars that are missing during a product's usual trading hours, which are inferred from neighbouring weeks. A
// "stretch" is a period without bars. It is a gap unless the market was probably closed.
#include "market/bars/session_gaps.hpp"

#include <algorithm>

#include "market/calendar/civil_day.hpp"

namespace tally::bars {
namespace {

constexpr std::int64_t second = 1'000'000'000;
constexpr std::int64_t hour = 3'600 * second;
constexpr std::int64_t day = 24 * hour;
constexpr std::int64_t week = 7 * day;
constexpr std::int64_t longest_holidays = 11 * day;
constexpr std::int64_t two_holidays = 2 * day + 6 * hour;
// Without other days to compare, a break this long counts as an overnight close.
constexpr std::int64_t shortest_night = 3 * hour;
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
  const auto after = std::ranges::upper_bound(stretches_, at, {}, &Stretch::from);
  return after == stretches_.begin() || at >= std::prev(after)->until;
}

// Counts the bars at the same time as `at` in the two days (or weeks) before the stretch without bars, and in the two after it.
SessionGaps::Votes SessionGaps::count_nearby_bars(const Stretch& stretch, std::int64_t at, std::int64_t cycle_ns) const {
  const std::int64_t before = at - ((at - stretch.from) / cycle_ns + 1) * cycle_ns;
  const std::int64_t after = at + (stretch.until - at + cycle_ns - 1) / cycle_ns * cycle_ns;
  Votes votes;
  for (const std::int64_t same : {before, before - cycle_ns, after, after + cycle_ns})
    if (const auto present = has_bar(same)) ++votes.seen, votes.present += *present ? 1 : 0;
  return votes;
}

bool SessionGaps::trades_usually(const Stretch& stretch, std::int64_t at) const {
  Votes votes = count_nearby_bars(stretch, at, week);
  if (votes.seen == 0) {
    if (covers_saturday(stretch.from, stretch.until, at)) return false;
    votes = count_nearby_bars(stretch, at, day);
  }
  return votes.seen == 0 ? stretch.until - stretch.from < shortest_night : 2 * votes.present > votes.seen;
}

bool SessionGaps::closes_at_weekends(const Stretch& stretch) const {
  const std::int64_t noon = saturday_before(stretch.from) + day / 2;
  for (const std::int64_t at : {noon - week, noon, noon + week})
    if ((at < stretch.from || at >= stretch.until) && has_bar(at).value_or(false)) return false;
  return true;
}

// Returns the number of missing bars, or 0 if the market was probably closed.
std::uint64_t SessionGaps::missing_in(const Stretch& stretch) const {
  const std::int64_t length = stretch.until - stretch.from;
  for (std::int64_t at = stretch.from; at < stretch.until; at += length_)
    if (!trades_usually(stretch, at)) return 0;
  const bool whole_day = length >= day / 2 || on_christmas_or_new_year(stretch.from, stretch.until);
  return whole_day && length <= two_holidays && closes_at_weekends(stretch) ? 0 : static_cast<std::uint64_t>(length / length_);
}

SessionGapsFound SessionGaps::found() const {
  const auto is_long = [](const Stretch& stretch) { return stretch.until - stretch.from > longest_holidays; };
  std::int64_t covered = last_ - first_;
  for (const Stretch& stretch : stretches_)
    if (is_long(stretch)) covered -= stretch.until - stretch.from;
  // Estimates the missing bars from the average bar rate of the remaining data, nights and weekends included.
  const auto usual_in = [&](const Stretch& stretch) {
    const auto length = static_cast<std::uint64_t>((stretch.until - stretch.from) / second);
    return bars_ * length / static_cast<std::uint64_t>(std::max<std::int64_t>(1, covered / second));
  };
  std::vector<SessionGap> gaps;
  std::uint64_t missing = 0;
  for (const Stretch& stretch : stretches_)
    if (const std::uint64_t bars = is_long(stretch) ? usual_in(stretch) : missing_in(stretch); bars > 0) {
      gaps.push_back({stretch.from, stretch.until, bars});
      missing += bars;
    }
  if (gaps.size() > liquid_product_gaps_max && gaps.size() > bars_ / 50) {
    const std::uint64_t usual = missing / gaps.size();
    std::erase_if(gaps, [&](const SessionGap& gap) { return gap.missing <= 10 * usual; });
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
