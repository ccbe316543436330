// The check that late reports lead to the same books as punctual ones. One seed gives two weeks of trades, deposits and reports,
// which run twice. In one run, all reports are on time. In the other, they arrive days late, out of order and while entities are
// stopped.
#pragma once

#include "tests/system/account_simulation/history_log.hpp"

namespace tally::account_simulation {

// Throws Violation unless every investor and paper account ends both runs with the same equity and positions.
void check_late_equals_on_time(std::uint64_t seed, HistoryLog& log);

}  // namespace tally::account_simulation
