// Warnings about rules that cannot act as their author expects. They change no signal, and are not part of a checkpoint.
// A version gets each of them once.
#pragma once

#include <utility>

#include "strategy/engine/trading_calendar.hpp"
#include "strategy/engine/program.hpp"

namespace tally::strategy {

struct Warning {
  tally::Code code;
  std::string text;  // it continues "strategy NAME ..."
};

Warning withheld_reversal_warning(const std::string& role, std::int64_t at);

// Detects an `exit` rule that loses against the entry rule of the open position.
//
// If the rule reads the position, it is a stop or a time limit, and one bar suffices. Any other rule must turn true during the
// position and lose twice in a row. That spares a rule that only stands for "otherwise", and a crossing that meets the entry
// rule.
class OverruledExit {
 public:
  // Call it after the decision of each bar. Returns whether to warn.
  bool take(const RoleProgram& rules, int holding, int direction) {
    if (direction != 0 && (holding & exit_holds) != 0) return take_true_exit(rules, holding, direction);
    state_ = direction == 0 ? State::idle : State::armed;
    return false;
  }
  // Whether bars with a true exit rule change nothing, if the program does not read positions.
  bool is_idle() const { return state_ == State::idle; }
  void reset() { state_ = State::idle; }

 private:
  enum class State : std::uint8_t { idle, armed, overruled };

  bool take_true_exit(const RoleProgram& rules, int holding, int direction);

  State state_ = State::idle;
};
Warning overruled_exit_warning(const std::string& role, int direction, std::int64_t at);

// Detects a `flat` or `exit` rule that the time of day makes true only after the last bar that can still trade in the session.
// The session ends at the calendar's close, and before a night without bars.
class LateExit {
 public:
  // Nothing if the bars are daily or longer, or if no such rule reads the time of day.
  static std::optional<LateExit> of(const ProgramPtr& program);

  // Call it for each time step.
  std::optional<Warning> take(std::int64_t at) {
    const bool is_routine = at <= next_look_ && at <= last_ + program_->anchor_ns;
    auto warning = is_routine ? std::nullopt : look(at);
    before_last_ = std::exchange(last_, at);
    return warning;
  }

 private:
  struct SessionEnd {
    TradingCalendar::Hours hours;
    double last_in_time = 0, end = 0;  // minutes after midnight
    bool is_closed = false;            // the market is known to have closed at `end`
    bool operator==(const SessionEnd& other) const;
  };

  explicit LateExit(ProgramPtr program);

  std::optional<Warning> look(std::int64_t at);
  std::optional<Warning> check(const SessionEnd& session);
  double minute_of(std::int64_t at, std::int64_t day) const;
  std::vector<int> exits_at(const TradingCalendar::Hours& hours, double minute) const;

  ProgramPtr program_;
  Zone zone_;
  TradingCalendar calendar_;
  std::vector<std::uint32_t> roles_;    // whose exits read the time of day
  std::vector<std::uint32_t> derived_;  // the series that depend on it
  std::vector<SessionEnd> checked_;     // the last few
  std::int64_t last_ = INT64_MIN, before_last_ = INT64_MIN, next_look_ = INT64_MIN;
};

}  // namespace tally::strategy
