// Verification of the system clock against time references: a broker or the cluster's other nodes. Internal, and free of I/O.
//
// - The time in use advances with the boot clock, which cannot be set. It follows a jump of the system clock only if a reference
//   confirms the jump, the check times out, or there is no reference.
// - A sample counts only if it was requested after the check began.
// - A correction needs two samples that agree. It takes the earliest time that fits them, so that it extends no deadline.
// - While a reference keeps responding, only a more trusted reference can overrule it.
// - A sample confirms the clock within a second plus its round trip. A leader waits 10 s for the broker before it trusts a peer,
//   and a check times out after 30 s. References are queried every 30 s, or every 5 s while the clock is unconfirmed.
#pragma once

#include <map>
#include <optional>

#include "actors/host/live/clock_discipline.hpp"
#include "messages/supervision.hpp"

namespace tally {

struct ClockStatus {
  ClockVerdict verdict = ClockVerdict::unchecked;
  ClockSource source = ClockSource::none;
  std::int64_t ahead_ms = 0;          // the system clock minus the time in use
  std::int64_t accepted_jump_ms = 0;  // the sum of the jumps that were accepted because no reference responded
};

// Another clock showed `time`, rounded down to `resolution_ns`, at some moment between the request and now.
struct ClockSample {
  Time time;
  std::int64_t requested_ns = 0;  // by the boot clock
  std::int64_t resolution_ns = 0;
  ClockSource source = ClockSource::broker;
};

class ClockCheck {
 public:
  static constexpr std::int64_t tolerance_ns = ns_per_s;
  static constexpr std::int64_t timeout_ns = 30 * ns_per_s;
  static constexpr std::int64_t broker_wait_ns = 10 * ns_per_s;  // before the peers may decide in place of a broker
  static constexpr std::int64_t round_trip_ns_max = 5 * ns_per_s;
  static constexpr std::int64_t sample_lifetime_ns = 180 * ns_per_s;

  explicit ClockCheck(const ClockReadings& first);

  // Returns the time in use. The other methods use the readings of the last call.
  Time advance(const ClockReadings& readings);

  // Registers a time reference, and returns its id.
  int add_reference(ClockSource source);
  void remove_reference(int reference);
  void take(int reference, const ClockSample& sample);
  // The delay between the last request to this reference and the next.
  std::int64_t sample_interval_ns(int reference) const;

  ClockStatus status() const {
    return {verdict_, source_, (system_offset_ns_ - applied_offset_ns_) / ns_per_ms, accepted_jump_ns_ / ns_per_ms};
  }
  Time now() const { return {boot_ns_ + applied_offset_ns_}; }

 private:
  struct Reference {
    ClockSource source = ClockSource::none;
    std::optional<std::int64_t> proposed_offset{};  // a correction that awaits its second sample
    std::int64_t sampled_ns = 0;
  };

  void begin_check();
  void end_without_sample(ClockVerdict verdict);
  bool is_overruled(int reference, ClockSource source) const;

  std::int64_t boot_ns_;
  std::int64_t suspended_ns_;
  // Offsets from the boot clock to the system clock, and to the time in use.
  std::int64_t system_offset_ns_;
  std::int64_t applied_offset_ns_;
  bool jumped_ = false;  // the system clock has jumped since the last verdict
  std::int64_t accepted_jump_ns_ = 0;
  std::int64_t check_began_ns_ = 0;
  ClockVerdict verdict_ = ClockVerdict::unchecked;
  ClockSource source_ = ClockSource::none;
  int deciding_reference_ = 0;
  std::int64_t decided_ns_ = 0;
  std::map<int, Reference> references_;
  int last_reference_ = 0;
};

}  // namespace tally
