// The division of a statement's row among the products or fills that it belongs to. The treasury finds the owners of each part.
#pragma once

#include "files/statements/comparison.hpp"

namespace tally {

// The reference of a part is its row's, this text, and its product or fill.
inline constexpr std::string_view row_part_mark = " part ";

// Whether the row is booked in parts.
bool has_row_parts(const ImportedFact& imported);

// Gives a missing row its investor or the parts that the account lacks, or else the status `unknown_owner`.
void find_row_owners(const ImportedFact& imported, const BrokerStatement& statement, const ComparedBooks& books,
                     ComparedFact& row);

}  // namespace tally
