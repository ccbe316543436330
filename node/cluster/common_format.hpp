// In which format the accounts' logs are written: the newest that every node of the cluster knows. Raised when all have said so,
// and never lowered, so a rolling upgrade needs no stop, and an older program cannot come back once something new may have been
// written.
#pragma once

#include <chrono>
#include <cstdint>

#include "node/cluster/account_directory.hpp"

namespace tally {

class AddressBook;
class Leaderships;
class NodeCalls;

// The format in which a leader runs an account from one start to the next. It selects both the rules and the commands that are
// accepted, so no command is accepted before its rules are in force. `common` may lag on this node, but the rules never go back.
std::uint16_t format_for_start(const Journal& journal, Symbol account, std::uint16_t common);

class CommonFormat {
 public:
  // `knows`: the newest that this program does. All outlive it.
  CommonFormat(std::uint16_t knows, AccountDirectory& directory, const Leaderships& leaderships, const AddressBook& book,
               NodeCalls& calls)
      : knows_(knows), directory_(directory), leaderships_(leaderships), book_(book), calls_(calls) {}

  std::uint16_t knows() const { return knows_; }
  std::uint16_t written() const { return directory_.format() == 0 ? knows_ : directory_.format(); }

  // One thread's: asks the others, where this node leads the directory. Throws Failure where one does not answer.
  void raise();
  void refuse_newer() const;  // throws Failure where this program is too old for the cluster

 private:
  std::uint16_t known_by(consensus::NodeId node);

  const std::uint16_t knows_;
  AccountDirectory& directory_;
  const Leaderships& leaderships_;
  const AddressBook& book_;
  NodeCalls& calls_;
  std::chrono::steady_clock::time_point not_before_;
};

}  // namespace tally
