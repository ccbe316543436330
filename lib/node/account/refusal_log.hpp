// What the boundary refused (market/boundary/possible.hpp), as alerts of the account: the first of a rule at once, more of it at
// growing pauses and with how many there were, so that whoever never stops does not fill the journal.
#pragma once

#include <deque>
#include <map>
#include <mutex>

#include "market/boundary/possible.hpp"

namespace tally {

class RefusalLog {
 public:
  static constexpr std::int64_t pause_first_ns = 10 * ns_per_s;
  static constexpr std::int64_t pause_last_ns = 3'600 * ns_per_s;

  // What is to be said of it; nothing where the rule's pause lasts. `machine`: the machine's clock; `now`: the account's. From
  // any thread.
  std::optional<AlertTriggered> take(const boundary::Refusal& refusal, Time machine, Time now);

  // Whether the venue may be asked for its records because of a report that was refused: ten times, and once a minute after that.
  bool may_ask(Time machine);

  // Whether this word of the venue is met for the first time: it is told again with each question. The newest are known.
  bool is_first(const ExecutionId& word);

 private:
  static constexpr std::int64_t questions_max = 10, question_every_ns = 60 * ns_per_s;
  static constexpr std::size_t words_max = 1'024;

  struct Said {
    std::uint64_t count = 0;  // since the start
    Time last{};
    std::int64_t pause_ns = 0;
  };

  std::mutex mutex_;
  std::map<RuleId, Said> said_;
  Time asked_until_{};  // each question moves it by question_every_ns
  std::deque<ExecutionId> words_;
};

}  // namespace tally
