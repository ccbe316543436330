// The journal format of the accounts, which is the newest one that every node supports. It rises when all nodes have reported
// their support, so a rolling upgrade needs no downtime. It never falls, so an older program cannot rejoin once newer
// entries may exist.
#pragma once

#include <chrono>
#include <cstdint>

#include "node/cluster/account_directory.hpp"

namespace tally {

class AddressBook;
class Leaderships;
class NodeCalls;

// Returns the format that a leader uses for an account until its next start. The format selects both the rule version and the
// accepted commands, so no command is accepted before its rules apply. `common` may be stale on this node, so the result is
// raised to cover the rule version that the journal already uses.
std::uint16_t format_for_start(const Journal& journal, Symbol account, std::uint16_t common);

class CommonFormat {
 public:
  // `knows` is the newest format that this program supports. The references must outlive this object.
  CommonFormat(std::uint16_t knows, AccountDirectory& directory, const Leaderships& leaderships, const AddressBook& book,
               NodeCalls& calls)
      : newest_supported_(knows), directory_(directory), leaderships_(leaderships), book_(book), calls_(calls) {}

  std::uint16_t knows() const { return newest_supported_; }
  // The format that the cluster currently writes.
  std::uint16_t written() const { return directory_.format() == 0 ? newest_supported_ : directory_.format(); }

  // Queries the peers if this node leads the directory. Call it from one thread. Throws Failure if a peer does not respond.
  void raise();
  void refuse_newer() const;  // throws Failure if this program is too old for the cluster

 private:
  std::uint16_t newest_supported_by(consensus::NodeId node);

  const std::uint16_t newest_supported_;
  AccountDirectory& directory_;
  const Leaderships& leaderships_;
  const AddressBook& book_;
  NodeCalls& calls_;
  std::chrono::steady_clock::time_point not_before_;
};

}  // namespace tally
