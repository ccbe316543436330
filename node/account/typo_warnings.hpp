// Warnings about names in a command that look like typos. The command is executed regardless.
#pragma once

#include "node/storage/heard_sources.hpp"
#include "node/storage/known_investors.hpp"

namespace tally {

// One line per warning.
std::vector<std::string> doubts_about(const Message& command, const HeardSources& sources, const KnownInvestors& investors);

struct AdmissionContext;

// Refuses an investment plan with an unknown source, because a typo there would leave every deposit uninvested. Returns an empty
// string if the command passes.
std::string refusal_of_plan_sources(const Message& command, const HeardSources& sources, AdmissionContext& context);

}  // namespace tally
