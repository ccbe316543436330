// How a run stands, and how it ended, from what it printed and its exit code. docs/reference/command-line.md has the codes.
#pragma once

#include <string_view>

#include "app/gateway/runs/run.hpp"

namespace tally {

struct RunEnd {
  int code = 0;         // below zero: the signal that ended it
  bool wished = false;  // somebody asked for it
  std::string answer;   // its result as JSON; empty: there is none
  std::string said;
};

struct RunOutcome {
  RunState state = RunState::done;
  std::string sentence;
  std::vector<RunFigure> figures;
};

RunOutcome outcome_of(RunKind kind, const RunEnd& end);

// " 40 %  400 of 1000 bars": 40, of the last such line.
std::optional<std::int32_t> percent_in(std::string_view said);
// The newest lines without these, at most `max`.
std::vector<std::string> lines_in(std::string_view said, std::size_t max);

}  // namespace tally
