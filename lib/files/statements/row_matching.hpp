// Matching of a statement's fees, interest and similar cash rows (see is_standalone_cash_kind) with the payments that an account
// has booked.
//
// Identical rows can recur, so a row is identified by its reference. Amounts and dates are used only for a payment from another
// source: an operator, the broker adapter, another export format, or an older Tallystick release that summed a day's rows.
#pragma once

#include "files/statements/comparison.hpp"

namespace tally {

// Sets the status of each row that is already booked. `rows` is parallel to `statement.facts`. `matched` is parallel to
// `books.facts`, and marks the entries that have been matched.
void match_single_rows(const BrokerStatement& statement, const ComparedBooks& books, std::vector<ComparedFact>& rows,
                       std::vector<bool>& matched);

}  // namespace tally
