// Launches the failover drills that simulate the loss of a whole machine. The Python package implements them.
#include "app/drill/laptop_drills.hpp"

#include "app/drill/python_module.hpp"
#include "node/core/child_process.hpp"

namespace tally::drill {

void run_laptop_drill(const std::string& name, std::uint64_t seed, const LaptopDrillOptions& options,
                      const std::optional<std::filesystem::path>& directory, bool json) {
  std::vector<std::string> command{required_python("this drill").string(),
                                   "-Bm",
                                   "tallystick.drills",
                                   name,
                                   "--programs=" + program_directory().string(),
                                   "--broker=" + options.broker,
                                   "--inject=" + options.inject,
                                   "--seed=" + std::to_string(seed),
                                   "--seeds=" + std::to_string(options.seeds),
                                   "--jobs=" + std::to_string(options.jobs),
                                   "--exit-within=" + std::to_string(options.exit_within_s)};
  if (directory) {
    std::filesystem::create_directories(*directory);
    command.push_back("--directory=" + directory->string());
  }
  if (json) command.emplace_back("--json");
  exec_python(std::move(command));
}

}  // namespace tally::drill
