// The parties to each command. They determine who besides an operator may send it, and which names are checked for typos.
#pragma once

#include "messages/message.hpp"

namespace tally {

struct CommandParties {
  InvestorId investor{};                         // the investor who may send the command, if any
  std::optional<SubscriptionId> subscription{};  // must belong to that investor
  SignalSourceId provider{};                     // the signal provider who may send the command, if any
  std::vector<SignalSourceId> named_sources{};
  std::vector<InvestorId> named_investors{};
};

// A command without an investor or provider may be sent only by operators.
CommandParties command_parties(const Message& command);

}  // namespace tally
