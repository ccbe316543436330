// A bounded set of cluster connections that have not authenticated yet. If it is full, the address with the most connections
// loses its oldest one.
#include "actors/host/cluster/pending_handshakes.hpp"

#include <algorithm>
#include <map>

namespace tally::cluster {

std::optional<std::uint64_t> PendingHandshakes::enter(std::string address, Socket connection) {
  std::lock_guard lock(mutex_);
  if (slots_.size() >= all_max) return std::nullopt;
  slots_.push_back({++last_, std::move(address), std::move(connection)});
  const auto waiting = std::count_if(slots_.begin(), slots_.end(), [](const Slot& slot) { return !slot.evicted; });
  if (static_cast<std::size_t>(waiting) > places_max) evict_one();
  return last_;
}

void PendingHandshakes::evict_one() {
  std::map<std::string, std::size_t> counts;
  for (const Slot& slot : slots_)
    if (!slot.evicted) ++counts[slot.address];
  const auto busiest =
      std::max_element(counts.begin(), counts.end(), [](const auto& a, const auto& b) { return a.second < b.second; });
  const auto oldest = std::find_if(slots_.begin(), slots_.end(),
                                   [&](const Slot& slot) { return !slot.evicted && slot.address == busiest->first; });
  oldest->evicted = true;
  oldest->connection.shut_down();
}

void PendingHandshakes::leave(std::uint64_t slot) {
  std::lock_guard lock(mutex_);
  slots_.remove_if([&](const Slot& one) { return one.number == slot; });
}

}  // namespace tally::cluster
