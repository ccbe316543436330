// A fixed explanation for each rule code. It contains no name and no figure, so every user may read it.
#pragma once

#include <string>

#include "messages/ids.hpp"

namespace tally {

// A clause such as "trading was halted". A rule without an explanation is named by its code. Empty if `rule` is empty.
std::string cause_of_rule(RuleId rule);

}  // namespace tally
