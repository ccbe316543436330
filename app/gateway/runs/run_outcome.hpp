// The progress and outcome of a run, derived from its output and exit code. docs/reference/command-line.md lists the codes.
#pragma once

#include <string_view>

#include "app/gateway/runs/run.hpp"

namespace tally {

struct FinishedRunProcess {
  int code = 0;              // the exit code, or the negated number of the signal that killed it
  bool was_stopped = false;  // a user stopped the run
  std::string result_json;   // the result as JSON; empty if there is none
  std::string output;
};

struct RunOutcome {
  RunState state = RunState::done;
  std::string sentence;
  std::vector<RunFigure> figures;
  std::uint32_t line = 0;  // of the configuration, if an error there has failed the run
};

RunOutcome outcome_of(RunKind kind, const FinishedRunProcess& end);

// The percentage in the last progress line. For example, " 40 %  400 of 1000 bars" gives 40.
std::optional<std::int32_t> last_progress_percent(std::string_view output);
// The last `max` lines of output, excluding progress lines.
std::vector<std::string> lines_in(std::string_view output, std::size_t max);

}  // namespace tally
