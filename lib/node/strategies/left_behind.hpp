// Positions of strategies that a profile names no longer: nobody closes them.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "persistence/journal.hpp"

namespace tally {

// One line for each such position, with what to do. `were`: all that ever ran on the account; `are`: those that run now.
std::vector<std::string> left_behind(const Journal& journal, Symbol account, std::set<SignalSourceId> were,
                                     const std::vector<SignalSourceId>& are);

}  // namespace tally
