// The supervision of one strategy program in a node: restarts with back-off, and the alerts about them.
//
// A failure closes no position. The time steps wait, and are evaluated when the program runs again.
#pragma once

#include "messages/codes.hpp"
#include "messages/configuration.hpp"
#include "strategy/engine/strategy.hpp"

namespace tally {

class ProgramSupervisor {
 public:
  static constexpr std::int64_t first_pause_ms = 1'000;
  static constexpr std::int64_t longest_pause_ms = 300'000;  // the back-off resets after the program has run this long

  // Starts the program if that is due, and returns the intents of the time steps that were waiting.
  std::vector<StrategyIntent> supervise(Strategy& strategy, std::int64_t now_ms);

  void alert(SignalSourceId strategy, Code rule, Severity severity, const std::string& text);
  // The alerts that are not recorded yet, without their time. There is at most one of each rule.
  std::vector<AlertTriggered>& alerts() { return alerts_; }
  const std::string& failure() const { return failure_; }  // empty while the program runs
  // Why the program does not run or may not enter positions.
  std::vector<std::string> problems() const;

 private:
  void alert(const Strategy& strategy, Code rule, Severity severity, const std::string& text);
  void note_failure(const Strategy& strategy, std::int64_t now_ms);
  void note_divergence(const Strategy& strategy);

  std::uint64_t version_ = 0;
  std::string failure_, divergence_;
  std::optional<std::int64_t> restart_at_ms_;
  std::int64_t failed_at_ms_ = 0;
  std::int64_t pause_ms_ = 0;
  std::vector<AlertTriggered> alerts_;
};

}  // namespace tally
