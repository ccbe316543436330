#include "node/statements/equity_samples.hpp"

#include <algorithm>

#include "market/calendar/zone.hpp"

namespace tally {
namespace {

constexpr std::size_t samples_between_thinnings = 32;

// Each step divides the next, so a coarser grid is a part of the finer one.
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

Time EquitySamples::next_after(Time time, Time newest) {
  const std::int64_t step = sample_step(newest - time);
  return Time{(time.ns / step + 1) * step};
}

void EquitySamples::add(EquitySample sample, Time newest) {
  samples_.push_back(std::move(sample));
  if (++added_ % samples_between_thinnings != 0) return;
  std::erase_if(samples_, [&](const EquitySample& one) { return one.at.ns % sample_step(newest - one.at) != 0; });
}

std::span<EquitySample> EquitySamples::after(Time time) {
  return {std::ranges::upper_bound(samples_, time, {}, &EquitySample::at), samples_.end()};
}

void EquitySamples::erase_after(Time time) {
  while (!samples_.empty() && samples_.back().at > time) samples_.pop_back();
}

}  // namespace tally
