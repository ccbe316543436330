// The table of whom each command concerns: who may send it besides an operator, and which names to check for typos.
#pragma once

#include "messages/message.hpp"

namespace tally {

struct CommandParties {
  InvestorId investor{};                         // may send it; empty: no investor
  std::optional<SubscriptionId> subscription{};  // must belong to that investor
  SignalSourceId provider{};                     // may send it; empty: no provider
  std::vector<SignalSourceId> named_sources{};
  std::vector<InvestorId> named_investors{};
};

// A command that is not in the table is for operators only.
CommandParties command_parties(const Message& command);

}  // namespace tally
