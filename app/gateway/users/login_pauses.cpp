// Exponential back-off for failed logins, by username and by client network. Failures from a network where the user has logged in
// before are counted separately, so that an attacker elsewhere cannot lock the user out.
#include "app/gateway/users/login_pauses.hpp"

#include <algorithm>

#include "app/gateway/users/peer_address.hpp"

namespace tally {

std::int64_t FailureCounts::pause_s(const std::string& key, Time now) const {
  const auto found = rows_.find(key);
  if (found == rows_.end() || found->second.failures < failure_threshold_) return 0;
  const auto& [failures, last] = found->second;
  const std::int64_t pause = std::min(pause_s_max_, std::int64_t{1} << std::min(failures - failure_threshold_, 30));
  const std::int64_t remaining_ns = last + pause * ns_per_s - now;
  return std::clamp<std::int64_t>((remaining_ns + ns_per_s - 1) / ns_per_s, 0, pause);
}

void FailureCounts::failed(const std::string& key, Time now) {
  if (!rows_.contains(key)) make_room(now);
  Row& row = rows_[key];
  if (now - row.last >= failure_expiry_ns) row.failures = 0;
  ++row.failures;
  row.last = now;
}

void FailureCounts::make_room(Time now) {
  if (rows_.size() < rows_max) return;
  std::erase_if(rows_, [&](const auto& row) { return now - row.second.last >= failure_expiry_ns; });
  if (rows_.size() < rows_max) return;
  rows_.erase(std::min_element(rows_.begin(), rows_.end(), [](const auto& a, const auto& b) {
    return std::pair(a.second.failures, a.second.last) < std::pair(b.second.failures, b.second.last);
  }));
}

std::int64_t LoginThrottle::pause_s(const std::string& name, const std::string& address, Time now) const {
  return std::max(names_.pause_s(counter_key(name, address), now), addresses_.pause_s(client_network_of(address), now));
}

void LoginThrottle::failed(const std::string& name, const std::string& address, Time now) {
  names_.failed(counter_key(name, address), now);
  addresses_.failed(client_network_of(address), now);
}

void LoginThrottle::succeeded(const std::string& name, const std::string& address) {
  names_.forget(counter_key(name, address));
  const std::string user_and_network = name + ' ' + client_network_of(address);
  if (std::find(past_logins_.begin(), past_logins_.end(), user_and_network) != past_logins_.end()) return;
  past_logins_.push_back(user_and_network);
  if (past_logins_.size() > known_max) past_logins_.pop_front();
}

std::string LoginThrottle::counter_key(const std::string& name, const std::string& address) const {
  std::string user_and_network = name + ' ' + client_network_of(address);
  return std::find(past_logins_.begin(), past_logins_.end(), user_and_network) != past_logins_.end() ? user_and_network : name;
}

}  // namespace tally
