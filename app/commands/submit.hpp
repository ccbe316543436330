// How a command is handed in, and what came of it printed.
#pragma once

#include "app/commands/command_line.hpp"
#include "app/commands/parser/parsed.hpp"
#include "node/client/command_result.hpp"
#include "node/client/doubts.hpp"
#include "node/client/payment_declaration.hpp"

namespace tally {

IdempotencyKey key_or_fresh(const std::string& given);

// Returns if there is no doubt, if the command has --as-typed, or if a person confirms `question`. Otherwise it throws. --yes does
// not count, because scripts pass it to every command.
void settle_doubts(const CommandLine& line, const Doubts& doubts, const std::string& question = "Continue as typed?");

// Hands `message` in and prints what is so now, or as JSON every entry that came of it. A command that was answered before under
// its key prints that answer.
// Throws as require_booked, and Refused, OutcomeUnknown.
void submit_and_print(const CommandLine& line, const Message& message);
// `more` is added to the JSON.
void submit_and_print(const CommandLine& line, NodeAccess& node, const Message& message, const boost::json::object& more = {});

// The same for a payment. If it may be booked already, a person at a terminal is asked, and a script with its own key is believed.
void submit_payment_and_print(const CommandLine& line, NodeAccess& node, Message message, bool has_own_key, bool another,
                              bool keep_cash);

// Throws CommandFailed where standard output did not take all of the answer: then the key must be told elsewhere.
void require_told(const IdempotencyKey& key);

}  // namespace tally
