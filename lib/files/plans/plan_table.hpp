// The parts of an investment plan, read from a table of product and weight (weight_rows.hpp).
#pragma once

#include "files/plans/weight_rows.hpp"
#include "messages/plan_terms.hpp"

namespace tally {

struct PlanTableParts {
  std::vector<PlanPart> parts{};
  TableReading reading{};
};
BOOST_DESCRIBE_STRUCT(PlanTableParts, (), (parts, reading))

// A part is held unless its row has a source. `file` cannot be a pipe. Throws InputError.
PlanTableParts read_plan_table(const std::filesystem::path& file, const PlanTableOptions& options = {});

}  // namespace tally
