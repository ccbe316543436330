// What is so after a command, in sentences: "bea has 20,000 USD". For people; programs read --json.
#pragma once

#include "node/access/node_access.hpp"
#include "node/views/statement.hpp"

namespace tally {

// "20,000", "20,000.50", "-0.001": with thousands set apart, and cents where there are such.
std::string money_for_people(Money amount);

// What the events of an answer say, without what it costs to know the rest.
std::vector<std::string> said_by(const Message& message, const CommandAnswer& answer);
// Whose money a command moves; none: nobody's.
std::optional<InvestorId> whose_money(const Message& message);
// "bea has 20,000 USD"
std::string money_sentence(const InvestorStatement& investor, const std::string& currency);

// Of a command that was booked. In a long journal it says what changed, since all of it would have to be read to know the rest.
std::vector<std::string> state_after(const Message& message, const CommandAnswer& answer, NodeAccess& node);

}  // namespace tally
