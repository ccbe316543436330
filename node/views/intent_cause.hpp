// Describes what caused an intent, for its trace. An intent that invests a deposit carries only the deposit's key, so the deposit
// is looked up.
#pragma once

#include "node/account/redactable_text.hpp"
#include "persistence/journal.hpp"

namespace tally {

struct TracedDeposit {
  Offset offset = 0;
  Money amount;  // negative for a reversal
};
BOOST_DESCRIBE_STRUCT(TracedDeposit, (), (offset, amount))

using TracedDeposits = std::map<std::pair<InvestorId, IdempotencyKey>, TracedDeposit>;

void add_traced_deposits(const Entry& entry, TracedDeposits& deposits);

// Whether a deposit may have caused the intent. If false, intent_cause() does not need the deposits.
bool may_invest_deposit(const IntentCreated& intent);

// "The deposit of 500" or "A rebalance", if one of those caused an intent whose reason is a signal. Otherwise it is empty.
std::string investment_trigger(const IntentCreated& intent, const TracedDeposits& deposits);

// For example "caused by a rebalance". It names no operator and no other investor.
RedactableText intent_cause(const IntentCreated& intent, const TracedDeposits& deposits);

}  // namespace tally
