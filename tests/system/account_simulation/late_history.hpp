// Late equals on time. One seed gives two weeks of trades, deposits and news, which are played twice: once with all news on time,
// and once with news that arrives days late, out of order and while entities are stopped.
#pragma once

#include "tests/system/account_simulation/history_log.hpp"

namespace tally::account_simulation {

// Throws Violation unless every investor and paper account ends both runs with the same equity and positions.
void check_late_equals_on_time(std::uint64_t seed, HistoryLog& log);

}  // namespace tally::account_simulation
