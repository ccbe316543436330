// Read-your-writes on a follower. A follower learns of a commit up to one heartbeat after the leader has acknowledged it. The
// next read waits for that, so that commands themselves are not slowed down. Thread-safe.
#pragma once

#include <boost/json/object.hpp>
#include <chrono>
#include <map>
#include <mutex>

#include "persistence/journal.hpp"

namespace tally {

class ForwardedWrites {
 public:
  // After this time the node counts as cut off, and its readers get the warning about stale data.
  static constexpr std::chrono::seconds arrival_timeout{10};
  // If the leader committed anything during a request, it adds its commit offset to the response under this key.
  static constexpr const char* offset_key = "leader_committed";

  void note(Symbol shard, const boost::json::object& response);
  // Returns when `journal` has committed all writes that were noted before the call, or they have timed out.
  void await(const Journal& journal) const;

 private:
  struct Write {
    Offset offset = 0;
    std::chrono::steady_clock::time_point deadline{};
  };

  mutable std::mutex mutex_;
  std::map<Symbol, Write> newest_;
};

}  // namespace tally
