// A backtest's summary as JSON, for run.json and --json.
#pragma once

#include <boost/json/fwd.hpp>

#include "app/backtest/output/run_files.hpp"

namespace tally::backtest {

boost::json::object summary_object(const Summary& summary);

// ISO 8601, or null.
boost::json::value time_json(const std::optional<Time>& time);

}  // namespace tally::backtest
