// Man pages of a command line, in roff.
#pragma once

#include <map>

#include "app/commands/parser/command_text.hpp"

namespace tally {

// Maps file names to page text. tally.1 is the overview. Each top-level command has a page that includes its subcommands, such as
// tally-signal.1, and each of its aliases has a page that redirects there. `version` appears in the footers.
std::map<std::string, std::string> man_pages(const CommandText& program, const std::string& version);

}  // namespace tally
