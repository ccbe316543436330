// A password that a person types, or that stands in a file: never on the command line, where others see it.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

namespace tally {

// Reads one line from the terminal without showing it. Throws CommandFailed.
std::string typed_secret(const std::string& question);

// Asks twice on the terminal, and shows nothing. Of a file its first line counts. Throws CommandFailed.
std::string prompt_for_password(const std::string& whose, const std::optional<std::filesystem::path>& file);

}  // namespace tally
