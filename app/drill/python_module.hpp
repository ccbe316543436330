// Launches the drills that are implemented in the bundled Python package.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace tally::drill {

// Returns the path of python3. If it is missing, throws NotFound with a message that starts with `purpose`.
std::filesystem::path required_python(const std::string& purpose);

// Replaces this process with the interpreter, which is the first word of `command`. Throws std::system_error.
[[noreturn]] void exec_python(std::vector<std::string> command);

}  // namespace tally::drill
