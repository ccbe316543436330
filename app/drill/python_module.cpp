// Replaces this process with a Python interpreter that can import the bundled package.
#include "app/drill/python_module.hpp"

#include <unistd.h>

#include <cstdlib>
#include <system_error>

#include "node/core/failure.hpp"
#include "node/core/piped_process.hpp"
#include "node/strategies/programs/child_evaluator.hpp"

namespace tally::drill {

std::filesystem::path required_python(const std::string& purpose) {
  std::filesystem::path python = find_executable("python3");
  if (python.empty()) throw NotFound(purpose + " needs python3 on the PATH. Install Python 3.9 or later.");
  return python;
}

void exec_python(std::vector<std::string> command) {
  std::vector<char*> arguments;
  for (std::string& word : command) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  ::setenv("PYTHONPATH", bundled_python_path().c_str(), 1);
  ::setenv("PYTHONSAFEPATH", "1", 1);  // a signal.py in the working directory must not replace the standard module
  ::execv(arguments.front(), arguments.data());
  throw std::system_error(errno, std::generic_category(), "cannot start " + command.front());
}

}  // namespace tally::drill
