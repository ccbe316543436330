// Human-readable summaries of a command's effect, such as "bea has 20,000.00 USD". Programs read --json instead.
#pragma once

#include "node/account/access/node_access.hpp"
#include "node/core/phrase.hpp"
#include "node/operations/money_for_people.hpp"
#include "node/views/statement.hpp"

namespace tally {

// One sentence per notable event of the response. Does not read the journal.
std::vector<Phrase> outcome_phrases(const Message& message, const CommandAnswer& answer);
std::vector<std::string> said_by(const Message& message, const CommandAnswer& answer);
// The investor whose money the command moves, if any.
std::optional<InvestorId> whose_money(const Message& message);
// "bea has 20,000.00 USD", rounded to `unit` (the account's minimum unit), or to cents without it.
std::string money_sentence(const InvestorStatement& investor, const std::string& currency, Money unit);
std::string money_sentence(const InvestorStatement& investor, const std::string& currency);

// Summary of a booked command. Balances are omitted if the journal is long, because they require reading all of it.
std::vector<std::string> state_after(const Message& message, const CommandAnswer& answer, NodeAccess& node, const Where& where);

}  // namespace tally
