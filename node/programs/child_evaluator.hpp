// A strategy program as a child process.
//
// The child gets no key, no token and almost no environment, but it is not sandboxed. A crash, a missed deadline, an invalid line
// and a flood of output are all failures, and none of them counts as "no signal".
#pragma once

#include <filesystem>

#include "strategy/engine/evaluator.hpp"

namespace tally {

// The Python package that belongs to this build or installation, so that it works without pip.
std::filesystem::path bundled_python_path();

// The value of StrategyProgram::hash for the files as they are now. Throws std::runtime_error if one cannot be read.
std::string hash_of_program_files(const std::filesystem::path& directory, const std::vector<std::string>& files);

// An EvaluatorFactory. Returns null if the program's files no longer have the hash of its version.
std::unique_ptr<strategy::Evaluator> make_child_evaluator(const strategy::Program& program);

// For `tally strategy check`. With `audit`, a Python program fails if it reads the clock. What it prints is not logged.
std::unique_ptr<strategy::Evaluator> make_checking_evaluator(const strategy::Program& program, bool audit);

}  // namespace tally
