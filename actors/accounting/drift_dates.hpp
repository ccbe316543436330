// The times at which an assigned drift took effect.
//
// A drift adds up the broker's reports, and its assignment does not say when they were made. This fold remembers that.
#pragma once

#include <map>

#include "messages/orders.hpp"

namespace tally::accounting {

inline constexpr std::size_t drift_steps_max = 64;       // of one drift. Further reports join the last step
inline constexpr std::size_t assigned_drifts_max = 256;  // an older assignment is reversed as of the reversal's time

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
  std::vector<DriftStep> superseded{};  // of the last such drift, for its successor or its shares
};
BOOST_DESCRIBE_STRUCT(DriftDates, (), (open, assigned, superseded))

void record_drift(DriftDates& dates, const DriftDetected& found);
void record_drift(DriftDates& dates, const DriftResolved& resolved);

// The quantity and the cash of a recorded assignment or of its reversal, divided among the times of the drift's reports.
std::vector<DriftStep> steps_of(const DriftDates& dates, const DriftResolved& resolved);

}  // namespace tally::accounting
