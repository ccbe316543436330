// Runs drills from the first process to the verdict: one fault, or many in a row on one cluster.
#pragma once

#include <filesystem>
#include <functional>

#include "app/drill/fault.hpp"
#include "app/drill/report.hpp"

namespace tally::drill {

// How long a drill waits for what should come, in ms.
struct Patience {
  int recovery = 30'000;   // a command that is acknowledged again
  int whole = 20'000;      // every node to be back after that, to vote and to reach all others
  int level = 5'000;       // all nodes to have heard of the verdict
};

struct DrillSettings {
  std::filesystem::path directory;
  std::filesystem::path profile;
  std::size_t nodes = 3;
  int lead_in_ms = 2'000;                              // of load before the fault
  int tail_ms = 2'000;                                 // of load after commands are acknowledged again
  std::uint64_t seed = 1;                              // of the bars, and of when in its second the fault falls
  Patience patience;
  std::filesystem::path programs = program_directory();   // where the tally of the venue and the tallyd of the nodes lie
  std::function<void(const std::string&)> tell;        // what happens, in plain words; none: silence
  bool records_tree = false;                           // write the supervision tree's phases to tree.json
};

// Kept in the directory as report.json, too. Throws CommandFailed where the drill itself could not be held.
DrillReport run_drill(const Fault& fault, const DrillSettings& settings);

// `count` faults, drawn by the seed from those that may be held in a row, or all of one kind, on one cluster under a lighter
// load; each begins when every node is back and votes. One verdict over all of it. `name`: a fault's, or "all".
DrillReport run_in_a_row(const std::string& name, std::size_t count, const DrillSettings& settings);

}  // namespace tally::drill
