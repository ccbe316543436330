// The treasury while a restored account differs from the broker (messages/restores.hpp).
//
// Deposits wait, and their investors get empty subscriptions, to which an operator can assign the lost fills. At the end, the
// money that such fills have spent only funds them. The rest is invested as usual.
#pragma once

#include "actors/treasury/draft.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

// The refusal of everything that relies on an investor's equity.
FactRefusal restore_refusal();

// Has no effect outside a restore.
void request_enrolment(TreasuryState& state, InvestorId investor);
bool is_enrolment_due(const TreasuryState& state);
void enrol_followers(TreasuryDraft& draft);

// Returns an event if the result has changed.
std::optional<LostEntriesChecked> check_lost_entries(const TreasuryState& state);

// Takes `spent` from the waiting deposits, oldest first. A negative amount makes spent deposits wait again.
void drop_spent_deposits(TreasuryState& state, InvestorId investor, Money spent);

}  // namespace tally
