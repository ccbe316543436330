// Exit codes of tally and tallyd. Scripts may rely on these numbers. Keep docs/reference/command-line.md and --help in step.
#pragma once

#include "node/core/failure.hpp"

namespace tally {

enum ExitCode : int {
  exit_done = 0,
  exit_failed = 1,       // the reason is on stderr. If it starts with UNKNOWN, the command may have taken effect
  exit_usage = 2,        // unknown command, missing or malformed argument, bad profile
  exit_denied = 3,       // valid, but denied by an entity; recorded as CommandDenied
  exit_refused = 4,      // refused (unknown product, full queue, low disk space, shutdown); nothing was recorded
  exit_not_found = 5,    // no such intent, investor, entity ...
  exit_differs = 6,      // a check ran and found a difference (replay --verify, journal verify, conservation)
  exit_busy = 7,         // another process has locked the data directory, or the node is unreachable
  exit_interrupted = 8,  // a backtest was stopped by a signal; its output is marked incomplete
};

// Ends a command with one line on stderr.
struct CommandFailed : Failure {
  CommandFailed(ExitCode exit_code, const std::string& line) : Failure(line), code(exit_code) {}
  ExitCode code;
};

// The exit code for a program that ends with `error`.
ExitCode exit_code_of(const std::exception& error);

}  // namespace tally
