// Detects journal entries that were timestamped by a clock that ran ahead. Pure.
//
// If the journal's time goes back, either the earlier or the new time is wrong. The earlier time counts as wrong if the new time
// is verified, or if the step back undoes a forward jump that was never verified. Entries in a closed (sealed) accounting period
// keep their time.
#pragma once

#include "messages/entry.hpp"

namespace tally {

// The entries from `first` to `last` with a time after `to` are too late by `ahead_ns`.
struct ClockCorrection {
  Offset first = 0;
  Offset last = 0;
  Time to{};
  std::int64_t ahead_ns = 0;
  bool operator==(const ClockCorrection&) const = default;
};
BOOST_DESCRIBE_STRUCT(ClockCorrection, (), (first, last, to, ahead_ns))

Time corrected_time(const std::vector<ClockCorrection>& corrections, const Entry& entry);

struct ClockHistory {
  std::vector<ClockCorrection> corrections{};  // oldest first
  std::vector<std::pair<Time, Time>> jumps{};  // the newest and the longest unverified forward jumps, oldest first
  Time previous{};                             // the time of the last entry
  Time latest{};                               // the latest time that is not known to be wrong
  Offset sealed = 0;                           // the last journal entry of the last closed period
  std::uint16_t rules = 1;                     // the version of the journal's decision rules

  // Returns whether the entry added a correction.
  bool fold(const Entry& entry);
};
BOOST_DESCRIBE_STRUCT(ClockHistory, (), (corrections, jumps, previous, latest, sealed, rules))

}  // namespace tally
