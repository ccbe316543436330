// A sweep in batches that other processes run. python/tallystick/sweeping.py distributes them.
//
// A batch's result is one line of JSON with the exact statistics of its runs. Anything that depends on all runs, such as the
// deflated Sharpe ratio, is computed after the merge.
#pragma once

#include <filesystem>

#include "app/backtest/trials.hpp"

namespace tally::backtest {

// "2/5" is the second of five batches. Throws std::invalid_argument.
SweepBatch sweep_batch_of(const std::string& text);

// Differs between two machines if their versions, data, strategies or profiles do, or if their runs lack each other's statistic.
std::string sweep_fingerprint(const Config& config, std::vector<Input> inputs, const std::string& statistic);

// It includes the configured values of the parameters, which a constraint may use.
std::string batch_result(const Config& config, const std::vector<Trial>& trials, SweepBatch batch,
                         const std::string& fingerprint);

// Completes pending trials from `file`, which has one batch's result on each line. Throws std::exception.
std::vector<Trial> merge_batches(const std::filesystem::path& file, std::vector<Trial> trials, const std::string& fingerprint);

}  // namespace tally::backtest
