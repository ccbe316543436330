// The last trading mode (paper, real or dry_run) that each account's leader reported. Only a leader knows the mode, because a dry
// run is a state of its broker process. The modes are kept in a file, so that a console that starts during an outage has them
// too.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "node/core/health.hpp"

namespace tally {

class KnownModes {
 public:
  // A missing or damaged file counts as empty.
  explicit KnownModes(std::filesystem::path file);

  // Remembers the mode of each account that has a leader's report, and fills in the mode of the others.
  void complete(NodeHealth& health);

 private:
  std::filesystem::path file_;
  std::map<std::string, std::string> modes_;  // by account
};

}  // namespace tally
