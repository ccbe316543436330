// Income that the broker pays in a currency other than the product's.
//
// Every subscription can hold the account's currency. Foreign cash goes to the investor's first subscription in that currency.
#pragma once

#include "actors/treasury/valuation.hpp"

namespace tally {

// The fact's currency as CashAttributed stores it: empty for the account's currency. A validated fact names the account's
// currency explicitly only if its product uses another.
std::string cash_currency(const TreasuryState& state, const AccountFact& fact);

// Whether a valid fact's currency is not its product's.
bool has_other_currency(const TreasuryState& state, const AccountFact& fact);

// The investor's first subscription to a product in `currency`. Empty if there is none.
SubscriptionId subscription_in_currency(const TreasuryState& state, InvestorId investor, const std::string& currency);

// Refuses a booked record if a holder cannot receive its currency, or if the payment is already booked in another currency.
std::optional<FactRefusal> check_payment_currency(const TreasuryState& state, const FactRecord& record);

// Moves the rows to the subscriptions that can hold the fact's currency.
void move_to_payment_currency(const TreasuryState& state, const AccountFact& fact, std::vector<CashRow>& rows);

}  // namespace tally
