// The start of a drill that the bundled Python package implements.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace tally::drill {

// Throws NotFound, with `purpose` as the subject of its message.
std::filesystem::path required_python(const std::string& purpose);

// Replaces this process with the interpreter, which is the first word of `command`. Throws std::system_error.
[[noreturn]] void become_python(std::vector<std::string> command);

}  // namespace tally::drill
