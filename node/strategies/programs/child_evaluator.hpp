// Runs a strategy program as a child process.
//
// The child gets no key, no token and almost no environment, but it is not sandboxed. A crash, a missed deadline, an invalid line
// and a flood of output are all failures, and none of them counts as "no signal".
//
// The deadline applies to each time step. Requests are sized by the measured time of earlier ones. If a request with several
// steps still misses the deadline, a new process gets those steps one at a time.
#pragma once

#include <filesystem>
#include <stop_token>

#include "strategy/engine/evaluator.hpp"

namespace tally {

// The Python package that belongs to this build or installation, so that it works without pip.
std::filesystem::path bundled_python_path();

// The value of StrategyProgram::hash for the files as they are now. Throws std::runtime_error if one cannot be read.
std::string hash_of_program_files(const std::filesystem::path& directory, const std::vector<std::string>& files);

// An EvaluatorFactory. Returns null if the program's files no longer have the hash of its version.
std::unique_ptr<strategy::Evaluator> make_child_evaluator(const strategy::Program& program);

// Hooks into the worker thread that waits for the program.
struct ProgramOwner {
  std::stop_token stop{};        // makes a waiting evaluator throw strategy::ProgramFailed
  std::function<void()> beat{};  // the worker's heartbeat, sent while waiting, because the program has its own deadline
};
std::unique_ptr<strategy::Evaluator> make_owned_evaluator(const strategy::Program& program, const ProgramOwner& owner);

// An evaluator for `tally strategy check`, which does not log the program's output. With `audit`, a Python program fails if it
// reads the clock.
std::unique_ptr<strategy::Evaluator> make_checking_evaluator(const strategy::Program& program, bool audit);

}  // namespace tally
