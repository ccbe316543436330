// Warnings about rules that cannot act as their author expects. They change no signal, and are not part of a checkpoint.
// Each warning is raised at most once per strategy version.
#pragma once

#include <utility>

#include "strategy/engine/trading_calendar.hpp"
#include "strategy/engine/program.hpp"

namespace tally::strategy {

struct Warning {
  tally::Code code;
  std::string text;  // completes the sentence "strategy NAME ..."
};

Warning withheld_reversal_warning(const std::string& role, std::int64_t at);

// Detects an `exit` rule that is overridden because the entry rule of the open position is still true.
//
// An exit rule that reads position variables is a stop or a time limit, so one overridden bar triggers the warning. Any other
// exit rule must turn true while the position is open and be overridden on two consecutive bars. This avoids false warnings for a
// catch-all exit rule, and for a crossing that coincides with the entry rule.
class OverruledExit {
 public:
  // Call it after each bar's decision. `true_rules` is the bit mask of the rules that are true. Returns whether to warn.
  bool take(const RoleProgram& rules, int true_rules, int direction) {
    if (direction != 0 && (true_rules & exit_holds) != 0) return on_exit_rule_true(rules, true_rules, direction);
    state_ = direction == 0 ? State::idle : State::armed;
    return false;
  }
  // While idle, bars with a true exit rule can be skipped, provided that the program reads no position variables.
  bool is_idle() const { return state_ == State::idle; }
  void reset() { state_ = State::idle; }

 private:
  enum class State : std::uint8_t { idle, armed, overruled };

  bool on_exit_rule_true(const RoleProgram& rules, int true_rules, int direction);

  State state_ = State::idle;
};
Warning overruled_exit_warning(const std::string& role, int direction, std::int64_t at);

// Detects a `flat` or `exit` rule that the time of day makes true only after the last bar that can still trade in the session.
// The session ends at the calendar's close, and before a night without bars.
class LateExit {
 public:
  // Returns nullopt if the bars are daily or longer, or if no such rule reads the time of day.
  static std::optional<LateExit> of(const ProgramPtr& program);

  // Call it for each time step.
  std::optional<Warning> take(std::int64_t at) {
    const bool needs_no_check = at <= next_check_ && at <= last_step_ + program_->anchor_ns;
    auto warning = needs_no_check ? std::nullopt : check_step(at);
    step_before_last_ = std::exchange(last_step_, at);
    return warning;
  }

 private:
  struct SessionEnd {
    TradingCalendar::Hours hours;
    double last_tradable_close = 0, end = 0;  // the last tradable bar close and the session's end, in minutes after midnight
    bool is_closed = false;                   // the market is known to have closed at `end`
    bool operator==(const SessionEnd& other) const;
  };

  explicit LateExit(ProgramPtr program);

  std::optional<Warning> check_step(std::int64_t at);
  std::optional<Warning> check(const SessionEnd& session);
  double minute_of(std::int64_t at, std::int64_t day) const;
  std::vector<int> exit_chances_at(const TradingCalendar::Hours& hours, double minute) const;

  ProgramPtr program_;
  Zone zone_;
  TradingCalendar calendar_;
  std::vector<std::uint32_t> roles_;    // roles whose exit rules read the time of day
  std::vector<std::uint32_t> derived_;  // series that depend on the time of day
  std::vector<SessionEnd> checked_;     // recently checked sessions, to avoid repeating the work
  std::int64_t last_step_ = INT64_MIN, step_before_last_ = INT64_MIN, next_check_ = INT64_MIN;
};

}  // namespace tally::strategy
