// The option --plan of `tally backtest`, and the options that go with it. All functions throw CommandFailed.
#pragma once

#include <filesystem>

#include "app/backtest/config/default_settings.hpp"
#include "messages/plan_terms.hpp"

namespace tally::backtest {

// Refuses the options that need a plan if there is none, and those that a plan's parts replace if there is one.
void check_plan_options(const DefaultSettings& settings, bool has_account, bool has_order_type);

// The file `named` if it exists, and otherwise the bundled example plan of that name.
std::filesystem::path plan_file_named(const std::string& named);

// The strategy of a plan's source: SOURCE.yaml or SOURCE.py beside the plan, or else a bundled example.
std::filesystem::path strategy_beside_plan(const std::filesystem::path& plan, const std::string& source);
bool has_strategy_beside_plan(const std::filesystem::path& plan, const std::string& source);

// The products of each source, in the plan's order. Held products have an empty source.
std::map<std::string, std::vector<std::string>> products_by_source(const InvestmentPlan& plan);

// The configuration's keys for --deposit, --withdraw, --rebalance and --reinvest, and the investor of --plan.
std::string plan_options_text(const DefaultSettings& settings);

}  // namespace tally::backtest
