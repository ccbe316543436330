// Exponential back-off for failed logins. It does no I/O, and the time is an input.
//
// After the first few failures, each one doubles the delay for both the username and the client address. A distributed attacker
// must not be able to lock a user out. So failures from an address where the user has logged in before are counted separately,
// and a username's delay is capped at 30 seconds.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <unordered_map>

#include "messages/ids.hpp"

namespace tally {

class FailureCounts {
 public:
  static constexpr std::size_t rows_max = 4'096;  // when full, the row with the fewest failures is evicted
  static constexpr std::int64_t failure_expiry_ns = 3'600 * ns_per_s;

  FailureCounts(int failure_threshold, std::int64_t pause_s_max)
      : failure_threshold_(failure_threshold), pause_s_max_(pause_s_max) {}

  std::int64_t pause_s(const std::string& key, Time now) const;  // the remaining delay; 0 if there is none
  void failed(const std::string& key, Time now);
  void forget(const std::string& key) { rows_.erase(key); }
  std::size_t size() const { return rows_.size(); }

 private:
  struct Row {
    int failures = 0;
    Time last;
  };
  void make_room(Time now);

  int failure_threshold_;
  std::int64_t pause_s_max_;
  std::unordered_map<std::string, Row> rows_;
};

class LoginThrottle {
 public:
  static constexpr std::size_t known_max = 4'096;

  std::int64_t pause_s(const std::string& name, const std::string& address, Time now) const;
  void failed(const std::string& name, const std::string& address, Time now);
  // Resets the username's count. The address keeps its count, because it may be guessing other users' passwords.
  void succeeded(const std::string& name, const std::string& address);

 private:
  std::string counter_key(const std::string& name, const std::string& address) const;

  FailureCounts names_{3, 30};
  FailureCounts addresses_{10, 900};
  std::deque<std::string> past_logins_;  // "username network" pairs that have logged in, newest last
};

}  // namespace tally
