// `tally config`: the versions of an account's configuration.
#pragma once

#include <map>

#include "app/commands/command_line.hpp"

namespace tally {

void add_config_commands(Command app, CommandLine& line);

// The text of a bundled file. If `version` is 0, it becomes the number of the version in force.
std::string config_file_text(const Where& where, const std::string& name, std::uint64_t& version);
// Replaces or adds files of that version, and prints the result.
void apply_config_files(const CommandLine& line, const std::map<std::string, std::string>& files, std::uint64_t version,
                        const std::string& reason);

// Checks and records the files of a new account.
void record_first_version(const Where& where);

}  // namespace tally
