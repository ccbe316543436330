// The effective times of drifts (reconciliation breaks).
//
// A drift accumulates over several broker reports, but the event that assigns it to an investor does not carry their times.
// DriftDates collects these times from the drift events.
#pragma once

#include <map>

#include "messages/orders.hpp"

namespace tally::accounting {

inline constexpr std::size_t drift_steps_max = 64;       // per drift. Further reports are merged into the last step
inline constexpr std::size_t assigned_drifts_max = 256;  // the reversal of an evicted assignment is dated at its own time

// A change of a drift's quantity, or of a cash drift's amount.
struct DriftStep {
  Time at{};
  Quantity quantity{};
  Money amount{};
};
BOOST_DESCRIBE_STRUCT(DriftStep, (), (at, quantity, amount))

struct DriftDates {
  std::map<std::uint64_t, std::vector<DriftStep>> open{};
  std::map<std::uint64_t, std::vector<DriftStep>> assigned{};
  std::vector<DriftStep> superseded{};  // the steps of the last superseded drift, which its successor or its parts inherit
};
BOOST_DESCRIBE_STRUCT(DriftDates, (), (open, assigned, superseded))

void record_drift(DriftDates& dates, const DriftDetected& found);
void record_drift(DriftDates& dates, const DriftResolved& resolved);

// The quantity and the cash of a recorded assignment or of its reversal, divided among the times of the drift's reports.
std::vector<DriftStep> steps_of(const DriftDates& dates, const DriftResolved& resolved);

}  // namespace tally::accounting
