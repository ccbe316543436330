// Income that the broker pays in another currency than its product's.
//
// Every subscription can hold the account's currency. A foreign currency goes to the owner's first subscription in it.
#pragma once

#include "actors/treasury/valuation.hpp"

namespace tally {

// As in CashAttributed: empty for the account's. A valid fact names the account's currency only if its product has another.
std::string cash_currency(const TreasuryState& state, const AccountFact& fact);

// Whether a valid fact's currency is not its product's.
bool has_other_currency(const TreasuryState& state, const AccountFact& fact);

// Empty if the investor has none.
SubscriptionId subscription_in_currency(const TreasuryState& state, InvestorId investor, const std::string& currency);

// Refuses a booked record if a holder cannot receive its currency, or if the account has the payment in another one.
std::optional<FactRefusal> check_payment_currency(const TreasuryState& state, const FactRecord& record);

// Moves the rows to the subscriptions that can hold the fact's currency.
void move_to_payment_currency(const TreasuryState& state, const AccountFact& fact, std::vector<CashRow>& rows);

}  // namespace tally
