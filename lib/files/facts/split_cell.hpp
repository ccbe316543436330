// A parser for the split ratio in a table cell: "4:1", "1.5/1", "1-for-10", or a factor such as 0.333333.
#pragma once

#include "files/facts/share_ratio.hpp"
#include "files/tables/table_file.hpp"

namespace tally {

// Returns nullopt if the cell is blank or zero. Throws InputError.
std::optional<SplitRatio> ratio_in_cell(const TableFile& table, std::size_t column);

// Scales both numbers to integers. A ratio of integers is not reduced. Returns nullopt unless both numbers are positive.
std::optional<SplitRatio> share_ratio_of(Ratio new_shares, Ratio old_shares);

}  // namespace tally
