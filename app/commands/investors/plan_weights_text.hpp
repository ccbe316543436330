// The tables of actual weights that `tally plan show` prints.
#pragma once

#include <ostream>

#include "node/views/plan_rows.hpp"
#include "node/views/plan_weights.hpp"

namespace tally {

void print_plan_weights(std::ostream& out, const PlanRow& plan, const PlanWeights& weights, Money unit);

}  // namespace tally
