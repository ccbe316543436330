// How long somebody waits who mistook their password, or guesses others'. Pure: the time is an input.
//
// Each failure beyond the first few doubles the pause, of the name and of the address. Who guesses from everywhere must not lock
// out the one whose name it is: where they got in before, their name has a count of its own, and no name waits longer than half a
// minute.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <unordered_map>

#include "messages/ids.hpp"

namespace tally {

class FailureCounts {
 public:
  static constexpr std::size_t rows_max = 4'096;  // when it is full, the one that matters least goes
  static constexpr std::int64_t forgotten_ns = 3'600 * ns_per_s;

  FailureCounts(int free, std::int64_t pause_s_max) : free_(free), pause_s_max_(pause_s_max) {}

  std::int64_t pause_s(const std::string& whom, Time now) const;  // from now; 0: none
  void failed(const std::string& whom, Time now);
  void forget(const std::string& whom) { rows_.erase(whom); }
  std::size_t size() const { return rows_.size(); }

 private:
  struct Row {
    int failures = 0;
    Time last;
  };
  void make_room(Time now);

  int free_;
  std::int64_t pause_s_max_;
  std::unordered_map<std::string, Row> rows_;
};

class LoginPauses {
 public:
  static constexpr std::size_t known_max = 4'096;

  std::int64_t pause_s(const std::string& name, const std::string& address, Time now) const;
  void failed(const std::string& name, const std::string& address, Time now);
  void succeeded(const std::string& name, const std::string& address);  // the address keeps its count: it may guess at others

 private:
  std::string row_of(const std::string& name, const std::string& address) const;

  FailureCounts names_{3, 30};
  FailureCounts addresses_{10, 900};
  std::deque<std::string> known_;  // "name household" that got in, the newest last
};

}  // namespace tally
