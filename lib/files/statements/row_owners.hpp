// Allocation of a statement's cash row to the products or fills that it belongs to. The treasury then allocates each part to
// investors.
#pragma once

#include "files/statements/comparison.hpp"

namespace tally {

// A part's reference consists of the row's reference, this separator, and the product or execution id.
inline constexpr std::string_view row_part_mark = " part ";

// Whether the row is booked in parts.
bool has_row_parts(const ImportedFact& imported);

// For a row that is not booked yet, sets its investor or the parts that remain to be booked. Sets the status `unknown_owner` if
// they cannot be determined.
void find_row_owners(const ImportedFact& imported, const BrokerStatement& statement, const ComparedBooks& books,
                     ComparedFact& row);

}  // namespace tally
