// Outages as a drill's clients saw them: periods in which no command was acknowledged.
#pragma once

#include <cstddef>
#include <limits>

#include "app/drill/evidence.hpp"

namespace tally::drill {

inline constexpr Ms end_of_drill = std::numeric_limits<Ms>::max();

// The time of the clients' last request or response.
Ms load_stopped_at(const Evidence& evidence);

// The longest time between `from` and `until` without an acknowledgement. The first acknowledgement after a fault does not prove
// recovery, because it may already have been in flight. Returns -1 if nothing was acknowledged after `from`.
Ms longest_outage(const Evidence& evidence, Ms from, Ms until = end_of_drill);

// The time of the fault that follows fault number `index`, or end_of_drill.
Ms next_fault_at(const Evidence& evidence, std::size_t index);

}  // namespace tally::drill
