// Reads a password from the terminal or from a file. It is never a command-line argument, which other users could see.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

namespace tally {

// Reads one line from the terminal without showing it. Throws CommandFailed.
std::string prompt_for_secret(const std::string& question);

// Returns the first line of `file`, if given. Otherwise it prompts twice on the terminal, without echo. Throws CommandFailed.
std::string prompt_for_password(const std::string& user, const std::optional<std::filesystem::path>& file);

}  // namespace tally
