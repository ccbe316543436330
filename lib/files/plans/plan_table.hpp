// The parts of an investment plan, read from a table of product and weight (weight_rows.hpp).
#pragma once

#include "files/tables/input_error.hpp"
#include "messages/plan_terms.hpp"

namespace tally {

// A part is held unless its row has a source. `file` cannot be a pipe. Throws InputError.
std::vector<PlanPart> read_plan_table(const std::filesystem::path& file);

}  // namespace tally
