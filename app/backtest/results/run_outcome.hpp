// The main figures of a run, for a comparison with a variant of it.
#pragma once

#include <boost/json/object.hpp>

#include "app/backtest/run.hpp"

namespace tally::backtest {

struct RunOutcome {
  Money earned{};  // after fees
  Money fees{};
  std::vector<Figure> figures{};
};

RunOutcome outcome_of(Run& run);  // call it after the run's last bar
// Runs the configuration without writing files. `chunk` is the number of bars that are read at once.
RunOutcome outcome_of(const Config& config, const std::string& run_id, std::size_t chunk, Run::Listeners listeners);

boost::json::object outcome_json(const RunOutcome& outcome);
std::string outcomes_text(const std::string& subject, const std::string& currency, const RunOutcome& without,
                          const RunOutcome& with);

}  // namespace tally::backtest
