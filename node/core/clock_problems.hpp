// The problems that the check of this process's clock has found, for the node's status.
#pragma once

#include "actors/host/live/process_clock.hpp"
#include "node/core/health.hpp"

namespace tally {

std::vector<HealthProblem> clock_problems(const ClockStatus& status = clock_status());

}  // namespace tally
