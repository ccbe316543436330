// Read-your-writes on a follower. It notes the offset of each write forwarded to the leader, and makes reads wait for that
// offset.
#include "node/cluster/forwarded_writes.hpp"

#include <boost/json.hpp>
#include <thread>

#include "node/core/request_fields.hpp"

namespace tally {

void ForwardedWrites::note(Symbol shard, const boost::json::object& response) {
  if (!response.contains(offset_key)) return;
  const Offset offset = number_at(response, offset_key);
  const std::lock_guard lock(mutex_);
  if (Write& write = newest_[shard]; offset > write.offset) write = {offset, std::chrono::steady_clock::now() + arrival_timeout};
}

void ForwardedWrites::await(const Journal& journal) const {
  std::unique_lock lock(mutex_);
  const std::map<Symbol, Write> writes = newest_;
  lock.unlock();
  for (const auto& [shard, write] : writes)
    while (std::chrono::steady_clock::now() < write.deadline && journal.committed(shard) < write.offset)
      std::this_thread::sleep_for(std::chrono::milliseconds(2));
}

}  // namespace tally
