// What a model's file says of it, for people: the verdict first, then what it rests on.
#pragma once

#include <ostream>

#include "strategy/advice/model.hpp"

namespace tally::training {

void print_report(std::ostream& out, const advice::ModelFacts& facts, bool bold);

}  // namespace tally::training
