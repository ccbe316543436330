// The process of a backtest or drill that was started from the console. It runs at low CPU and I/O priority, and the kernel kills
// it first when memory runs out. Neither it nor its children outlive this object or the thread that created it.
#pragma once

#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

#include "node/core/child_process.hpp"

namespace tally {

class RunProcess {
 public:
  struct Output {
    std::filesystem::path out, error;  // truncated first; may be the same file
  };

  // Runs `command` in `folder`, as the folder's owner. Throws std::system_error.
  RunProcess(const std::vector<std::string>& command, const std::filesystem::path& folder, const Output& output);

  bool ended() { return !child_.running(); }
  // Sends SIGTERM, then SIGKILL if the process has not ended within `timeout`.
  void stop(std::chrono::milliseconds timeout) { child_.terminate(static_cast<int>(timeout.count())); }

  // After it has ended: the exit code, or the negated signal number. 127 means that the program could not be executed.
  int code() const { return child_.code(); }

 private:
  ChildProcess child_;
};

}  // namespace tally
