// The human-readable report of a trained model: the verdict, followed by the statistics that support it.
#pragma once

#include <ostream>

#include "strategy/advice/model.hpp"

namespace tally::training {

void print_report(std::ostream& out, const advice::ModelFacts& facts, bool bold);

}  // namespace tally::training
