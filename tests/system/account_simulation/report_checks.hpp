// Checks of the reports that read a whole accounting history. Call them at its end, after all prices were recorded.
#pragma once

#include "persistence/journal.hpp"
#include "tests/system/account_simulation/fee_checks.hpp"
#include "tests/system/account_simulation/history_log.hpp"

namespace tally::account_simulation {

// The yearly export, the returns, and the books that are compared with a broker's statement.
void check_reports(const Journal& journal, const AccountingOracle& oracle, const FeeChecks& fees, const AccountingBroker& broker);

void check_history_index(const Journal& journal, const AccountingOracle& oracle);

void check_gains_by_fifo(const Journal& journal, HistoryLog& log);  // fifo_checks.cpp

}  // namespace tally::account_simulation
