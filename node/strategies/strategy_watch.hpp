// Notices that a strategy file has other content, and compiles it. A file is told apart by the hash of its bytes, not by its
// time: one that was touched or written anew with the same content is no change. The files of its calendar and its program count
// too.
#pragma once

#include <optional>

#include "node/strategies/strategy_file.hpp"

namespace tally {

class StrategyWatch {
 public:
  // Loads the file. Throws StrategyFileError where it is wrong from the start.
  explicit StrategyWatch(std::string file, ParameterChoices choices = {}, std::vector<StrategyBinding> bindings = {});

  const strategy::ProgramPtr& program() const { return program_; }  // the last good one

  // A content that was not seen in the last poll: compiled, or refused with the reasons, which are told once. What was running
  // goes on.
  struct Change {
    strategy::ProgramPtr program;          // null: refused
    std::vector<std::string> mistakes;     // one a line, as `tally strategy check` says them
  };
  std::optional<Change> poll();

 private:
  std::string file_;
  ParameterChoices choices_;
  std::vector<StrategyBinding> bindings_;  // which may ask for copies of its role
  std::string seen_;  // hash of the content; empty: it could not be read
  std::vector<std::string> inputs_;
  std::string inputs_seen_;  // their sizes and times, because a program's files may be too large to read every second
  strategy::ProgramPtr program_;
  bool refused_ = false;
};

}  // namespace tally
