// The directions and the stop ratios of a plan's sources at the time of a lost order.
//
// The signals of that time may be lost, and a source may have turned since. So the followers' positions give the directions, and
// a stop ratio comes from a recorded signal, or from the size of the lost entry that opened those positions.
#pragma once

#include "node/operations/answers/lost_rebalance.hpp"

namespace tally::restoring {

struct PastSources {
  std::vector<SourceDirection> open;  // sorted as in open_sources()
  bool is_estimate = false;           // no recorded signal has the stop ratio of the order's product
};

// They differ in the stop ratio of the order's product. The most likely one is first, and there is at least one.
std::vector<PastSources> possible_sources(const LostOrder& order, const PlanHolders& planned);

}  // namespace tally::restoring
