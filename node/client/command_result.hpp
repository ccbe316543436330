// Submitting a command and interpreting its result, for the CLI and the API.
#pragma once

#include "node/account/access/node_access.hpp"
#include "node/core/phrase.hpp"

namespace tally {

struct CommandResult {
  CommandAnswer answer;
  bool repeated = false;  // the idempotency key was used before, and `answer` is the original result
};

// Throws Refused if nothing was recorded, and OutcomeUnknown if the command may have been recorded.
CommandResult submit_once(NodeAccess& node, const Message& message, const std::string& producer);

// Returns notes for the user, such as the amount paid for a withdrawal, denials with their reasons, and pending steps.
std::vector<Phrase> remark_phrases(const CommandAnswer& answer);
std::vector<std::string> remarks_on(const CommandAnswer& answer);

// Returns the stopped entities that have yet to process their part, including those that failed on this command.
std::vector<Waiting> waits_in(const CommandAnswer& answer);

// Returns only if the command is booked. Throws Denied if it was denied, and Failure if it waits for a stopped entity.
void require_booked(const CommandAnswer& answer, const Message& message);

}  // namespace tally
