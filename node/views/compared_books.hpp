// The account's books for comparison with a broker statement for a period. Late bookings count at their effective date.
#pragma once

#include "files/statements/comparison.hpp"
#include "persistence/journal.hpp"

namespace tally {

ComparedBooks books_for_period(const Journal& journal, Symbol account, const ComparedPeriod& period);

}  // namespace tally
