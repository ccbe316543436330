// A Python file that is tested without a strategy file, and the position size of strategy programs.
#pragma once

#include "app/backtest/config.hpp"

namespace tally::backtest {

inline constexpr std::uint32_t default_lookback = 250;

bool is_python_file(const std::filesystem::path& file);

// The strategy that runs the file's `decide`. Its parameters accept any value. Throws StrategyFileError.
strategy::ProgramPtr python_strategy(const std::filesystem::path& file, const std::vector<std::string>& roles,
                                     const std::string& anchor, std::uint32_t lookback, const ParameterChoices& parameters);

// Whether the strategies' entries have stop ratios. Rules declare that, but a program must be run, here until it has entered.
bool entries_have_stops(const Config& config);

}  // namespace tally::backtest
