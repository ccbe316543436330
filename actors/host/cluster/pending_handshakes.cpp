#include "actors/host/cluster/pending_handshakes.hpp"

#include <algorithm>
#include <map>

namespace tally::cluster {

std::optional<std::uint64_t> PendingHandshakes::enter(std::string address, Socket connection) {
  std::lock_guard lock(mutex_);
  if (places_.size() >= all_max) return std::nullopt;
  places_.push_back({++last_, std::move(address), std::move(connection)});
  const auto waiting = std::count_if(places_.begin(), places_.end(), [](const Place& place) { return !place.given_up; });
  if (static_cast<std::size_t>(waiting) > places_max) give_one_up();
  return last_;
}

void PendingHandshakes::give_one_up() {
  std::map<std::string, std::size_t> counts;
  for (const Place& place : places_)
    if (!place.given_up) ++counts[place.address];
  const auto most =
      std::max_element(counts.begin(), counts.end(), [](const auto& a, const auto& b) { return a.second < b.second; });
  const auto oldest = std::find_if(places_.begin(), places_.end(),
                                   [&](const Place& place) { return !place.given_up && place.address == most->first; });
  oldest->given_up = true;
  oldest->connection.shut_down();
}

void PendingHandshakes::leave(std::uint64_t place) {
  std::lock_guard lock(mutex_);
  places_.remove_if([&](const Place& one) { return one.number == place; });
}

}  // namespace tally::cluster
