// A sweep in batches that other processes run. python/tallystick/sweeping.py distributes them.
//
// A batch's result is one line of JSON with the exact statistics of its runs. Anything that depends on all runs, such as the
// deflated Sharpe ratio, is computed after the merge.
#pragma once

#include <filesystem>

#include "app/backtest/sweeps/trials.hpp"

namespace tally::backtest {

// "2/5" is the second of five batches. Throws std::invalid_argument.
SweepBatch sweep_batch_of(const std::string& text);

// Identifies a sweep's setup. It differs between machines if their versions, data, strategies, profiles or computed statistics
// do.
std::string sweep_fingerprint(const Config& config, std::vector<Input> inputs, const std::string& statistic);

// Serializes a batch's result. It includes the configured parameter values, which a constraint may use.
std::string batch_result(const Config& config, const std::vector<Trial>& trials, SweepBatch batch,
                         const std::string& fingerprint);

// Completes pending trials from `file`, which has one batch's result on each line. Throws std::exception.
std::vector<Trial> merge_batches(const std::filesystem::path& file, std::vector<Trial> trials, const std::string& fingerprint);

}  // namespace tally::backtest
