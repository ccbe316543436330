// Support for backtesting a Python file directly, without a strategy YAML file.
#pragma once

#include "app/backtest/config/config.hpp"

namespace tally::backtest {

inline constexpr std::uint32_t default_lookback = 250;

bool is_python_file(const std::filesystem::path& file);

// The strategy that runs the file's `decide`. Its parameters accept any value. Throws StrategyFileError.
strategy::ProgramPtr python_strategy(const std::filesystem::path& file, const std::vector<std::string>& roles,
                                     const std::string& anchor, std::uint32_t lookback, const ParameterChoices& parameters);

// Whether the strategies' entries have stop ratios, which determine position sizing. Rule-based strategies declare this, but a
// program does not, so this function runs the strategies until their first entry.
bool entries_have_stops(const Config& config);

}  // namespace tally::backtest
