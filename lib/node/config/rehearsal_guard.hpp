// The rules that keep a rehearsal's shifted clock and real accounts apart.
//
// A process on a shifted clock uses only directories that were created on such a clock, and only simulated venues. A process on
// the system's clock never runs in such a directory, but may read it.
#pragma once

#include <string>

#include "node/config/data_directory.hpp"

namespace tally {

// Throws Denied if the directory belongs to the other kind of clock. On a shifted clock, it marks a new or empty directory.
void bind_to_clock(const DataDirectory& data);

// The text of a refusal. `obstacle` completes "but ...".
std::string shifted_clock_refusal(const std::string& obstacle);

}  // namespace tally
