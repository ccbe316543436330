// What was asked for as a command line: from a closed list, each word checked, and never through a shell.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "app/gateway/runs/run_folder.hpp"

namespace tally {

struct DrillOffered {
  std::string name;
  std::int32_t nodes = 1;  // at least
  std::string missing;     // why it cannot be held here; empty: it can
  std::string what;
};
BOOST_DESCRIBE_STRUCT(DrillOffered, (), (name, nodes, missing, what))

// What this machine has for them.
struct RunPlaces {
  std::filesystem::path program;                  // tally
  std::filesystem::path data;                     // of the node
  std::vector<std::filesystem::path> data_files;  // folders whose files a backtest may name
  std::filesystem::path examples;                 // the project's cfg/; empty: it is not here
};

inline constexpr std::size_t config_bytes_max = std::size_t{256} << 10;

// Its title. Throws BadRequest, which says what is wrong, and NotFound for a drill that is not among `drills`.
std::string checked_title(const RunAsked& asked, const std::vector<DrillOffered>& drills);
RunKind kind_of(const RunAsked& asked);  // throws BadRequest

// The first word is the program. Of what was checked.
std::vector<std::string> command_of(const RunAsked& asked, const RunPlaces& places, const RunFolder& folder);

}  // namespace tally
