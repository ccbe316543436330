// A file with a broker's keys, which only its owner may access.
#pragma once

#include <filesystem>
#include <string>

namespace tally {

// Throws std::runtime_error. Its message explains the fix and never quotes the file.
std::string read_key_file(const std::filesystem::path& file);

}  // namespace tally
