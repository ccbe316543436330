// The daily balances by which interest, a borrow fee or an account charge is shared, read from the journal.
#pragma once

#include "node/account/admission/admit.hpp"

namespace tally {

// Writes the period into the command, or the resulting weights if a node does not know periods yet. `undated` means that the
// period includes the present instant.
void write_cost_period(BookFact& command, bool undated, AdmissionContext& context);

// For fee terms with a value date, writes the ledger that gives the equity of each day since.
void write_fee_period(AmendBooks& command, AdmissionContext& context);

}  // namespace tally
