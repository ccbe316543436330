// Runs scenarios, shrinks the failing ones, and reports them.
#pragma once

#include <functional>
#include <iosfwd>

#include "tests/system/account_simulation/history_log.hpp"

namespace tally::account_simulation {

// Returns the first violation, or nullopt if every invariant holds.
std::optional<Violation> run_scenario(const Scenario& scenario, HistoryLog& log);

// Removes steps for as long as `fails` still holds.
Scenario shrink(Scenario scenario, const std::function<bool(const Scenario&)>& fails);

struct SeedRange {
  std::uint64_t first = 1;
  std::uint64_t count = 1;
  LogDetail detail = LogDetail::money;  // the detail of printed histories
  Scenario (*scenario)(std::uint64_t seed) = scenario_of;
  // Whether the coverage is sufficient. If TALLY_TURN selects a share of the seeds, those of the other shares run
  // only until this returns true. Without this function, all seeds run.
  std::function<bool(const Coverage&)> covered{};
  bool shrinks = true;  // otherwise, each failure is printed at once with its whole history
};

struct RunSummary {
  Coverage coverage;
  std::map<std::string, std::vector<std::uint64_t>> failures;  // seeds, by invariant
};

// For each violated invariant, prints the failing seeds, one shrunk history, and the command that repeats it.
RunSummary run_seeds(const SeedRange& range, const std::string& program, std::ostream& out);

}  // namespace tally::account_simulation
