// Evidence that a deposit is a second payment, although it resembles one that is credited already.
#pragma once

#include "node/operations/answers/command_result.hpp"

namespace tally {

// The command under the key that marks another payment. None if it has that key, or credits no deposit.
std::optional<Message> as_another_payment(const Message& command);

// Reconciles, and returns true if the broker's balance contains both payments.
bool balance_shows_second_payment(NodeAccess& node, const Message& command, const std::string& producer);

}  // namespace tally
