// The search for a statement's fees, interest and other single rows among an account's facts.
//
// Equal rows recur, so a row is identified by its reference. Amounts and dates decide only for a fact from another source: an
// operator, the broker's adapter, another kind of export, or a release that added up a day's rows.
#pragma once

#include "files/statements/comparison.hpp"

namespace tally {

// Sets the status of each such row that the account has. `rows` are the statement's facts, and `matched` marks the account's.
void match_single_rows(const BrokerStatement& statement, const ComparedBooks& books, std::vector<ComparedFact>& rows,
                       std::vector<bool>& matched);

}  // namespace tally
