// The daily balances used to allocate interest, a borrow fee or an account charge, read from the journal.
#pragma once

#include "node/account/admission/admit.hpp"

namespace tally {

// Stores the period in the command. If a cluster node does not support periods yet, stores the resulting weights instead.
// `undated` means that the period includes the current instant.
void write_cost_period(BookFact& command, bool undated, AdmissionContext& context);

// For backdated fee terms, stores the ledger changes needed to compute each day's equity since the value date.
void write_fee_period(AmendBooks& command, AdmissionContext& context);

}  // namespace tally
