// The state and statistics of this node's links to the other nodes in the address book.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "node/cluster/link_watch.hpp"

namespace tally {

class AddressBook;
namespace cluster {
class CafTransport;
}

class PeerLinks {
 public:
  // The references must outlive this object.
  PeerLinks(const AddressBook& book, const cluster::CafTransport& transport);

  // Returns the reports that have become due since the last call. Call it from one thread.
  std::vector<LinkReported> look(Time at);

  // These two are thread-safe.
  std::vector<LinkSeen> seen() const;                     // the current state of each link
  std::map<std::string, LinkReported> intervals() const;  // the last completed interval of each peer

 private:
  const AddressBook& book_;
  const cluster::CafTransport& transport_;
  LinkWatch watch_;
  mutable std::mutex mutex_;
  std::map<std::string, LinkReported> intervals_;
};

}  // namespace tally
