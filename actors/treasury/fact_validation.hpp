// Validation of facts, and their completion from the account's products, prices and earlier facts.
#pragma once

#include "actors/accounting/position_allocation.hpp"
#include "actors/treasury/payment_currency.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

// "dividend of AAPL", for texts.
std::string fact_title(const AccountFact& fact);

// Checks everything that does not depend on time, and brings the fact into the one form in which it is compared and stored.
std::optional<FactRefusal> validate_fact(const TreasuryState& state, AccountFact& fact);

// Checks that the holders belong to the account, and sorts them.
std::optional<FactRefusal> validate_holders(const TreasuryState& state, const AccountFact& fact,
                                            std::vector<FactHolder>& holders);

// Makes a valid record ready for booking. Fills in its holders and any price that the fact leaves out.
std::optional<FactRefusal> complete_fact(const TreasuryState& state, FactRecord& record);

// Replaces the end of an option by an exercise or by a settlement, as the underlying's price requires.
void decide_exercise(const TreasuryState& state, AccountFact& fact);

// The dividend that a tax belongs to; 0: it is not kept.
std::uint64_t taxed_dividend(const TreasuryState& state, const AccountFact& tax);

accounting::AllocationTerms allocation_terms(const TreasuryState& state, const AccountFact& fact);

// The holders of a split, with their positions after it.
std::vector<FactHolder> holders_after_split(const TreasuryState& state, const FactRecord& split);

}  // namespace tally
