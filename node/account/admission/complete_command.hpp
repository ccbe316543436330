// The fields of a command that admission fills in from the journal, because the entity that decides it cannot see them.
#pragma once

#include "node/account/admission/admit.hpp"
#include "node/account/admission/subscription_names.hpp"

namespace tally {

// Overwrites the sender's values. A CorrectFill is completed earlier, by complete_correction, because its validation needs the
// fill.
void complete_command(Message& command, AdmissionContext& context);

// Returns an error if the command must wait until a stopped entity is resumed, and otherwise an empty string.
std::string refusal_by_stopped_entity(const Message& command, AdmissionContext& context);

// Fills are booked in whole lots. Adds a warning if the venue traded a different quantity, because a correction changes only the
// booked part.
void note_uncorrected_part(const CorrectFill& correction, AdmissionContext& context);

}  // namespace tally
