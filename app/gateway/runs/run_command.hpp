// Validation of a run request, and its translation into a command line. The commands are a fixed set, every argument is
// validated, and no shell is involved.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "app/gateway/runs/run_folder.hpp"

namespace tally {

struct DrillOffered {
  std::string name;
  std::int32_t nodes = 1;  // the minimum number of nodes
  std::string missing;     // why the drill cannot run on this machine; empty if it can
  std::string what;        // a description
};
BOOST_DESCRIBE_STRUCT(DrillOffered, (), (name, nodes, missing, what))

// The paths on this machine that runs need.
struct RunPaths {
  std::filesystem::path program;                  // the tally executable
  std::filesystem::path data;                     // the node's data directory
  std::vector<std::filesystem::path> data_files;  // folders whose files a backtest may name
  std::filesystem::path examples;                 // the project's cfg/ folder; empty if it is not installed
};

inline constexpr std::size_t config_bytes_max = std::size_t{256} << 10;

// Validates the request and returns the run's title. Throws BadRequest with the reason, or NotFound for a drill that is not among
// `drills`.
std::string validate_run_and_make_title(const RunAsked& request, const std::vector<DrillOffered>& drills);
RunKind kind_of(const RunAsked& request);  // throws BadRequest

// The run's command line, starting with the program. `request` must already be validated.
std::vector<std::string> command_of(const RunAsked& request, const RunPaths& places, const RunFolder& folder);

}  // namespace tally
