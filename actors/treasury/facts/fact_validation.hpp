// Validation of facts (corporate actions and non-trade payments), and their completion from the account's products, prices and
// earlier facts.
#pragma once

#include "actors/rules/accounting/position_allocation.hpp"
#include "actors/treasury/facts/payment_currency.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

// A title for messages, such as "dividend of AAPL".
std::string fact_title(const AccountFact& fact);

// Runs the checks that do not depend on time, and normalizes the fact for comparison and storage.
std::optional<FactRefusal> validate_fact(const TreasuryState& state, AccountFact& fact);

// Checks that the holders belong to the account, and sorts them.
std::optional<FactRefusal> validate_holders(const TreasuryState& state, const AccountFact& fact,
                                            std::vector<FactHolder>& holders);

// Makes a valid record ready for booking. Fills in its holders and any price that the fact leaves out.
std::optional<FactRefusal> complete_fact(const TreasuryState& state, FactRecord& record);

// Turns an option's expiry into an exercise or a settlement, depending on the underlying's price.
void decide_exercise(const TreasuryState& state, AccountFact& fact);

// The number of the dividend that a tax belongs to, or 0 if it is not in the register.
std::uint64_t taxed_dividend(const TreasuryState& state, const AccountFact& tax);

accounting::AllocationTerms allocation_terms(const TreasuryState& state, const AccountFact& fact);

}  // namespace tally
