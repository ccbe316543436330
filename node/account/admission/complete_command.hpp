// The fields of a command that admission fills in from the journal, because the entity that decides it cannot see them.
#pragma once

#include <span>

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

// Former signatures of complete_command() and refusal_by_stopped_entity(), kept for compatibility.
void complete_command(Message& command, const Journal& journal, Symbol account, std::span<const ProductDefined> products,
                      SubscriptionNames& names);
std::string refusal_of_contract_change(const Message& command, const Journal& journal, Symbol account);

// Rewrites a command that needs message format 6 for a cluster in which a node does not know that format yet, if the older format
// can express it. Only the leader may call this, because it merges partial changes with the journal's state.
void express_for_older_nodes(Message& command, const Journal& journal, Symbol account);

}  // namespace tally
