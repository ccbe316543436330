// Checks of the signal sources that a command names.
#pragma once

#include "node/storage/heard_sources.hpp"

namespace tally {

// One line for each source that has sent no signal yet. The command is executed regardless.
std::vector<std::string> unknown_source_notes(const Message& command, const HeardSources& sources);

struct AdmissionContext;

// Refuses an investment plan with an unknown source, because a typo there would leave every deposit uninvested. Returns an empty
// string if the command passes.
std::string refusal_of_plan_sources(const Message& command, const HeardSources& sources, AdmissionContext& context);

}  // namespace tally
