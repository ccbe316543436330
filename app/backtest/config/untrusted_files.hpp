// The files that an untrusted configuration may use. It comes from the console, or is run with --files-below.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace tally::backtest {

// Finds a regular file in the first of `folders` that has it. Key files, a node's own files, and links that lead out of the
// folder are refused. Throws ProfileError.
std::filesystem::path file_below(const std::vector<std::filesystem::path>& folders, const std::string& named);

// Applies the API's allow-list to a strategy, without opening the files that it names. Throws ProfileError or StrategyFileError.
std::optional<std::string> untrusted_strategy_refusal(const std::vector<std::filesystem::path>& folders,
                                                      const std::filesystem::path& file);

}  // namespace tally::backtest
