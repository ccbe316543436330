#include "app/gateway/users/login_pauses.hpp"

#include <algorithm>

#include "app/gateway/users/peer_address.hpp"

namespace tally {

std::int64_t FailureCounts::pause_s(const std::string& key, Time now) const {
  const auto found = rows_.find(key);
  if (found == rows_.end() || found->second.failures < free_) return 0;
  const auto& [failures, last] = found->second;
  const std::int64_t pause = std::min(pause_s_max_, std::int64_t{1} << std::min(failures - free_, 30));
  const std::int64_t left_ns = last + pause * ns_per_s - now;
  return std::clamp<std::int64_t>((left_ns + ns_per_s - 1) / ns_per_s, 0, pause);
}

void FailureCounts::failed(const std::string& key, Time now) {
  if (!rows_.contains(key)) make_room(now);
  Row& row = rows_[key];
  if (now - row.last >= forgotten_ns) row.failures = 0;
  ++row.failures;
  row.last = now;
}

void FailureCounts::make_room(Time now) {
  if (rows_.size() < rows_max) return;
  std::erase_if(rows_, [&](const auto& row) { return now - row.second.last >= forgotten_ns; });
  if (rows_.size() < rows_max) return;
  rows_.erase(std::min_element(rows_.begin(), rows_.end(), [](const auto& a, const auto& b) {
    return std::pair(a.second.failures, a.second.last) < std::pair(b.second.failures, b.second.last);
  }));
}

std::int64_t LoginPauses::pause_s(const std::string& name, const std::string& address, Time now) const {
  return std::max(names_.pause_s(row_of(name, address), now), addresses_.pause_s(household_of(address), now));
}

void LoginPauses::failed(const std::string& name, const std::string& address, Time now) {
  names_.failed(row_of(name, address), now);
  addresses_.failed(household_of(address), now);
}

void LoginPauses::succeeded(const std::string& name, const std::string& address) {
  names_.forget(row_of(name, address));
  const std::string known = name + ' ' + household_of(address);
  if (std::find(known_.begin(), known_.end(), known) != known_.end()) return;
  known_.push_back(known);
  if (known_.size() > known_max) known_.pop_front();
}

std::string LoginPauses::row_of(const std::string& name, const std::string& address) const {
  std::string known = name + ' ' + household_of(address);
  return std::find(known_.begin(), known_.end(), known) != known_.end() ? known : name;
}

}  // namespace tally
