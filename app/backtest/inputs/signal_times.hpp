// The times at which the rows of a signal file act.
//
// A timestamp alone does not determine a bar: 23:00 UTC is a close in one file, and the next day's midnight in another. A signal
// is therefore joined to the row of the price file that has its timestamp, and acts after that row's bar.
#pragma once

#include "app/backtest/config/config.hpp"
#include "files/signals/signal_file.hpp"

namespace tally::backtest {

// Schedules `rows`, which are all signals of one product, in time order. Unless the file has `stamp: end`, it throws
// InputError if the times are ambiguous, so that the signals could look ahead.
std::vector<ScheduledSignal> schedule_signals(Config& config, SignalFileSource source, std::span<const SignalFileRow> rows);

}  // namespace tally::backtest
