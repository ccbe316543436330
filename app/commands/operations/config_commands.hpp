// `tally config`: the versions of an account's configuration.
#pragma once

#include <map>

#include "app/commands/command_line.hpp"

namespace tally {

void add_config_commands(Command app, CommandLine& line);

// Returns a file from a recorded configuration version. A `version` of 0 selects the current version, and is set to its number.
std::string config_file_text(const Where& where, const std::string& name, std::uint64_t& version);
// Applies a new configuration that is `version` with these files replaced or added, and prints the result.
void apply_config_files(const CommandLine& line, const std::map<std::string, std::string>& files, std::uint64_t version,
                        const std::string& reason);

// Checks and records the files of a new account.
void record_first_version(const Where& where);

}  // namespace tally
