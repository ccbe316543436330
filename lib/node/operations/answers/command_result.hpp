// What came of a command that was handed in, for whoever answers a person or a program.
#pragma once

#include "node/account/access/node_access.hpp"

namespace tally {

struct CommandResult {
  CommandAnswer answer;
  bool repeated = false;  // it was answered before under its key: that answer
};

// Throws Refused where nothing was recorded, OutcomeUnknown where nobody knows.
CommandResult submit_once(NodeAccess& node, const Message& message, const std::string& producer);

// What a person must hear of an answer beside its entries: what was paid of a withdrawal, what was denied and why, who waits.
std::vector<std::string> remarks_on(const CommandAnswer& answer);

// Stopped entities that have still to decide, those that stopped over the command itself with them.
std::vector<Waiting> waits_in(const CommandAnswer& answer);

// Throws Denied where the command was denied, Failure where it waits for a stopped entity: where this returns, it is booked.
void require_booked(const CommandAnswer& answer, const Message& message);

}  // namespace tally
