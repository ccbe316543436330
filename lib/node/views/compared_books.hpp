// The account as a broker's statement of a period should show it, with every late booking at its own date.
#pragma once

#include "files/statements/comparison.hpp"
#include "persistence/journal.hpp"

namespace tally {

ComparedBooks books_for_period(const Journal& journal, Symbol account, const ComparedPeriod& period);

}  // namespace tally
