// Supervisor of the console as a child process of the node. It starts the console, restarts it if it ends, and stops it when the
// node stops. The node never waits for the console.
#pragma once

#include <string>
#include <thread>
#include <vector>

namespace tally {

class ConsoleProcess {
 public:
  // `arguments` of `tally console`, the program beside this one.
  explicit ConsoleProcess(std::vector<std::string> arguments);

 private:
  void keep(const std::stop_token& stop) const;

  const std::vector<std::string> arguments_;
  std::jthread keeper_;
};

}  // namespace tally
