// The guard that separates real accounts from rehearsals, which are test runs on an artificially shifted clock.
//
// A process on a shifted clock uses only directories that were created on such a clock, and only simulated venues. A process on
// the system's clock never runs in such a directory, but may read it.
#pragma once

#include <string>

#include "node/config/data_directory.hpp"

namespace tally {

// Throws Denied if the directory belongs to the other kind of clock. On a shifted clock, it marks a new or empty directory.
void bind_to_clock(const DataDirectory& data);

// Returns the error message. `obstacle` is the clause that follows "... shifts the clock for a rehearsal, but".
std::string shifted_clock_refusal(const std::string& obstacle);

}  // namespace tally
