// The fields of a command that the command queue fills in from the journal, because the entity that decides it cannot see them.
#pragma once

#include <span>

#include "node/account/subscription_names.hpp"

namespace tally {

// Overwrites the sender's values. A CorrectFill is completed earlier, by complete_correction, because its validation needs the
// fill.
void complete_command(Message& command, const Journal& journal, Symbol account, std::span<const ProductDefined> products,
                      SubscriptionNames& names);

// Why a subscription cannot move to another contract now; empty if it can. A stopped netting book may hold one of its fills.
std::string refusal_of_contract_change(const Message& command, const Journal& journal, Symbol account);

// Rewrites a command that needs message format 6 for a cluster in which a node does not know that format yet, if the older format
// can express it. Only the leader may call this, because it merges partial changes with the journal's state.
void express_for_older_nodes(Message& command, const Journal& journal, Symbol account);

}  // namespace tally
