// Names in a command that can be a slip: what whoever asked may have overlooked. The command is carried out all the same.
#pragma once

#include "node/storage/heard_sources.hpp"
#include "node/storage/known_investors.hpp"

namespace tally {

// One line for each.
std::vector<std::string> doubts_about(const Message& command, const HeardSources& sources, const KnownInvestors& investors);

}  // namespace tally
