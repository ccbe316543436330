// Reads the faults that a test run injects into background workers. Each line has the form `KIND WORKER [PID]`.
#include "node/core/worker_faults.hpp"

#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <sstream>

#include "actors/host/live/shifted_clock.hpp"

namespace tally {

std::string read_worker_faults() {
  const char* const clock_file = clock_is_shifted() ? std::getenv(clock_file_variable) : nullptr;
  std::string faults;
  if (clock_file) std::getline(std::ifstream(std::string(clock_file) + ".faults"), faults, '\0');
  return faults;
}

WorkerFault worker_fault_in(const std::string& faults, const std::string& worker) {
  if (faults.empty()) return WorkerFault::none;
  std::istringstream lines(faults);
  for (std::string line; std::getline(lines, line);) {
    std::string kind, name, process;
    std::istringstream(line) >> kind >> name >> process;
    const bool is_named = name.ends_with('*') ? worker.starts_with(name.substr(0, name.size() - 1)) : worker == name;
    if (!is_named || (!process.empty() && process != std::to_string(::getpid()))) continue;
    if (kind == "crash") return WorkerFault::crash;
    if (kind == "hang") return WorkerFault::hang;
    if (kind == "deadlock") return WorkerFault::deadlock;
  }
  return WorkerFault::none;
}

}  // namespace tally
