// The check whether an apparent duplicate deposit is really a second payment.
#pragma once

#include "node/client/command_result.hpp"

namespace tally {

// Returns a copy of the command whose key marks it as a separate payment. Returns nothing if it is already marked, or if this
// type of command credits no deposit.
std::optional<Message> as_another_payment(const Message& command);

// Reconciles, and returns true if the broker's balance contains both payments.
bool balance_shows_second_payment(NodeAccess& node, const Message& command, const std::string& producer);

}  // namespace tally
