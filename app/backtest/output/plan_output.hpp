// The charts and tables that only a backtest of plans has.
#pragma once

#include "app/backtest/output/output_directory.hpp"
#include "app/backtest/results/plan_record.hpp"

namespace tally::backtest {

// A section of the report, with equity against net deposits, and the weights over time.
std::string plan_section(const Config& config, const PlanRecord& record);

// Writes weights.csv and payments.csv.
void write_plan_tables(const Config& config, const PlanRecord& record, const OutputDirectory& directory);

}  // namespace tally::backtest
