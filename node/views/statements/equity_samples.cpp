// Equity samples on a time grid that gets coarser with age, which bounds their number. Month ends are always kept.
#include "node/views/statements/equity_samples.hpp"

#include <algorithm>

#include "node/views/statements/period.hpp"

namespace tally {
namespace {

constexpr std::size_t samples_between_thinnings = 32;
constexpr std::int64_t day_end_age_max_ns = 31 * ns_per_day;

// The sampling interval for an age. The table holds pairs of maximum age and interval. Each interval divides the next, so a
// coarser grid is a subset of the finer one.
std::int64_t sample_step(std::int64_t age_ns) {
  constexpr std::int64_t minute = 60 * ns_per_s, hour = 60 * minute, day = 24 * hour;
  constexpr std::pair<std::int64_t, std::int64_t> steps[] = {
      {3 * hour, minute}, {day, 10 * minute}, {7 * day, hour}, {31 * day, 4 * hour}, {366 * day, day}};
  for (const auto& [age_max, step] : steps)
    if (age_ns <= age_max) return step;
  std::int64_t step = 4 * day;
  for (std::int64_t age = age_ns; age > 732 * day; age /= 2) step *= 2;
  return step;
}

}  // namespace

Money sampled_money(double units, Money minimum_unit) {
  return Money::from_units(static_cast<Int128>(std::round(units / sampled_units(minimum_unit))) * minimum_unit.units());
}

void EquitySamples::set_zone(const Zone& zone) {
  zone_ = zone;
  cached_from_ = day_end_ = {};
}

Time EquitySamples::next_after(Time time, Time newest) {
  if (time < cached_from_ || time >= day_end_) {
    cached_from_ = time;
    day_end_ = {zone_.day_end(time.ns)};
    month_end_ = next_month_start(time, zone_);
  }
  const std::int64_t step = sample_step(newest - time);
  return std::min(Time{(time.ns / step + 1) * step}, newest - day_end_ <= day_end_age_max_ns ? day_end_ : month_end_);
}

void EquitySamples::add(EquitySample sample, Time newest) {
  sample.ends_day = zone_.day_start(sample.at.ns) == sample.at.ns;
  sample.ends_month = sample.ends_day && next_month_start(sample.at + -1, zone_) == sample.at;
  samples_.push_back(std::move(sample));
  if (++added_ % samples_between_thinnings != 0) return;
  std::erase_if(samples_, [&](const EquitySample& one) {
    const std::int64_t age = newest - one.at;
    return !one.ends_month && !(one.ends_day && age <= day_end_age_max_ns) && one.at.ns % sample_step(age) != 0;
  });
}

EquitySample* EquitySamples::find(Time time) {
  const std::span<EquitySample> later = after(time + -1);
  return !later.empty() && later.front().at == time ? &later.front() : nullptr;
}

std::span<EquitySample> EquitySamples::after(Time time) {
  return {std::ranges::upper_bound(samples_, time, {}, &EquitySample::at), samples_.end()};
}

void EquitySamples::erase_after(Time time) {
  while (!samples_.empty() && samples_.back().at > time) samples_.pop_back();
}

}  // namespace tally
