// A strategy program as a child process.
//
// The child gets no key, no token and almost no environment, but it is not sandboxed. A crash, a missed deadline, an invalid line
// and a flood of output are all failures, and none of them counts as "no signal".
//
// The deadline applies to each time step. Requests are sized by the measured time of earlier ones. If one with several steps
// misses the deadline all the same, a new process gets them one at a time.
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

// The worker on whose thread a program is awaited.
struct ProgramOwner {
  std::stop_token stop{};        // makes a waiting evaluator throw strategy::ProgramFailed
  std::function<void()> beat{};  // while it waits, because the program has a deadline of its own
};
std::unique_ptr<strategy::Evaluator> make_owned_evaluator(const strategy::Program& program, const ProgramOwner& owner);

// For `tally strategy check`. With `audit`, a Python program fails if it reads the clock. What it prints is not logged.
std::unique_ptr<strategy::Evaluator> make_checking_evaluator(const strategy::Program& program, bool audit);

}  // namespace tally
