// Warnings about orphaned positions. Their strategy was removed from the profile, so no signal will close them.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "persistence/journal.hpp"

namespace tally {

// Returns one line per position, with a remedy. `former` lists every strategy that ever ran on the account, and `current` those
// that run now.
std::vector<std::string> left_behind(const Journal& journal, Symbol account, std::set<SignalSourceId> former,
                                     const std::vector<SignalSourceId>& current);

}  // namespace tally
