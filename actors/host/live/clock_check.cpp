// Verifies the system clock against time references (a broker or other cluster nodes), and corrects it. Times are kept as offsets
// from the boot clock, which cannot be set.
#include "actors/host/live/clock_check.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace tally {

ClockCheck::ClockCheck(const ClockReadings& first)
    : boot_ns_(first.boottime_ns),
      suspended_ns_(first.boottime_ns - first.monotonic_ns),
      system_offset_ns_(first.realtime_ns - first.boottime_ns),
      applied_offset_ns_(system_offset_ns_) {}

Time ClockCheck::advance(const ClockReadings& readings) {
  boot_ns_ = readings.boottime_ns;
  const std::int64_t system = readings.realtime_ns - boot_ns_, asleep = boot_ns_ - readings.monotonic_ns;
  const bool jumps = std::abs(system - system_offset_ns_) >= tolerance_ns;
  // A suspend is timed by the hardware clock, so it needs a check too.
  const bool slept = asleep - std::exchange(suspended_ns_, asleep) >= tolerance_ns;
  if (!jumps && applied_offset_ns_ == system_offset_ns_) applied_offset_ns_ = system;
  system_offset_ns_ = system;
  jumped_ = jumped_ || jumps;
  if (jumps || slept) begin_check();
  if (verdict_ != ClockVerdict::checking) return now();
  if (references_.empty())
    end_without_sample(ClockVerdict::unchecked);
  else if (boot_ns_ - check_began_ns_ >= timeout_ns)
    end_without_sample(ClockVerdict::unanswered);
  return now();
}

void ClockCheck::begin_check() {
  verdict_ = ClockVerdict::checking;
  source_ = ClockSource::none;
  check_began_ns_ = boot_ns_;
  for (auto& [number, reference] : references_) reference.proposed_offset.reset();
}

// Ends a check without a sample. Any earlier correction is kept unless the system clock has jumped since.
void ClockCheck::end_without_sample(ClockVerdict verdict) {
  verdict_ = verdict;
  if (!std::exchange(jumped_, false)) return;
  if (verdict == ClockVerdict::unanswered) accepted_jump_ns_ += system_offset_ns_ - applied_offset_ns_;
  applied_offset_ns_ = system_offset_ns_;
}

int ClockCheck::add_reference(ClockSource source) {
  references_[++last_reference_] = {source};
  if (verdict_ == ClockVerdict::unchecked) begin_check();
  return last_reference_;
}

void ClockCheck::remove_reference(int reference) {
  references_.erase(reference);
  if (reference == deciding_reference_) source_ = std::min(source_, ClockSource::peer_broker);
  if (!references_.empty() || is_verified(verdict_)) return;
  end_without_sample(ClockVerdict::unchecked);
  accepted_jump_ns_ = 0;
}

// Whether to ignore a sample, because a more trusted reference has decided recently or may still respond.
bool ClockCheck::is_overruled(int reference, ClockSource source) const {
  if (verdict_ == ClockVerdict::checking) {
    const auto is_broker = [](const auto& one) { return one.second.source == ClockSource::broker; };
    return source != ClockSource::broker && boot_ns_ - check_began_ns_ < broker_wait_ns &&
           std::ranges::any_of(references_, is_broker);
  }
  if (!references_.contains(deciding_reference_) || boot_ns_ - decided_ns_ > sample_lifetime_ns) return false;
  return reference == deciding_reference_ ? source < source_ : source <= source_;
}

// Evaluates a time sample from a reference. A correction needs two samples that agree.
void ClockCheck::take(int reference, const ClockSample& sample) {
  const std::int64_t round_trip = boot_ns_ - sample.requested_ns;
  if (sample.requested_ns < check_began_ns_ || round_trip > round_trip_ns_max || is_overruled(reference, sample.source)) return;
  constexpr Time year_2020{1'577'836'800 * ns_per_s}, year_2200{7'258'118'400 * ns_per_s};
  if (sample.time < year_2020 || sample.time > year_2200) return;
  const std::int64_t earliest = sample.time.ns - boot_ns_, latest = earliest + round_trip + sample.resolution_ns;
  const auto agrees_with_sample = [&](std::int64_t offset) {
    return offset >= earliest - tolerance_ns && offset <= latest + tolerance_ns;
  };
  const std::optional<std::int64_t> proposed_offset = std::exchange(references_.at(reference).proposed_offset, std::nullopt);
  references_.at(reference).sampled_ns = boot_ns_;
  // A slow response may fit both the system time and the corrected time. It must not undo the correction.
  if (agrees_with_sample(system_offset_ns_) &&
      (jumped_ || !agrees_with_sample(applied_offset_ns_) || std::abs(system_offset_ns_ - applied_offset_ns_) < tolerance_ns)) {
    applied_offset_ns_ = system_offset_ns_;
  } else if (!agrees_with_sample(applied_offset_ns_)) {
    if (!proposed_offset || !agrees_with_sample(*proposed_offset))
      return void(references_.at(reference).proposed_offset = earliest);
    applied_offset_ns_ = std::clamp(*proposed_offset, earliest, latest);
  }
  verdict_ = applied_offset_ns_ == system_offset_ns_ ? ClockVerdict::confirmed : ClockVerdict::corrected;
  source_ = sample.source;
  deciding_reference_ = reference;
  decided_ns_ = boot_ns_;
  jumped_ = false;
  accepted_jump_ns_ = 0;
}

std::int64_t ClockCheck::sample_interval_ns(int reference) const {
  const Reference& queried = references_.at(reference);
  if (verdict_ == ClockVerdict::checking || (queried.proposed_offset && boot_ns_ - queried.sampled_ns < round_trip_ns_max))
    return 0;
  return (verdict_ == ClockVerdict::confirmed ? 30 : 5) * ns_per_s;
}

}  // namespace tally
