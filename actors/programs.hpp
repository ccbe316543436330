// The topologies, compiled. The only place that sees every entity.
#pragma once

#include "actors/host/shard/program.hpp"

namespace tally {

const Program& account_program();
const Program& venue_program();

// Whether a group of this account needs the next bars opened (host/backtest/time_step.hpp).
class DeterministicHost;
bool wants_opening(DeterministicHost& account);

}  // namespace tally
