// The record of a run: counts of all events, and on request a readable history.
#pragma once

#include <array>
#include <map>

#include "tests/system/account_simulation/scenario.hpp"

namespace tally::account_simulation {

struct Coverage {
  std::array<std::uint64_t, std::variant_size_v<AnyMessage>> messages{};  // counts, by variant index
  std::map<std::string, std::uint64_t, std::less<>> situations;

  void count(std::string_view situation);
  void add(const Coverage& other);
  // Returns the count for a message type, for the rule of an alert, denial or hold, or for a named situation.
  std::uint64_t of(std::string_view name) const;
};

enum class LogDetail : std::uint8_t { none, money, everything };

class HistoryLog {
 public:
  explicit HistoryLog(LogDetail detail) : detail_(detail) {}

  void record_input(const Message& input);
  void record_event(const Event& event);
  // Records a situation that does not appear in the journal.
  template <class... Values>
  void note(std::string_view situation, const Values&... details) {
    coverage.count(situation);
    if (detail_ != LogDetail::none) text += "  (" + sentence(situation, details...) + ")\n";
  }

  Coverage coverage;
  std::string text;

 private:
  LogDetail detail_;
};

}  // namespace tally::account_simulation
