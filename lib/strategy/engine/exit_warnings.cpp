// Warnings about exit rules that cannot act as intended. OverruledExit detects an exit that a true entry rule overrides. LateExit
// detects a time-of-day exit that comes too late to trade before the close. A role is a placeholder for one product.
#include "strategy/engine/exit_warnings.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <tuple>

#include "market/calendar/local_time.hpp"
#include "messages/codes.hpp"
#include "strategy/engine/evaluate.hpp"
#include "strategy/engine/guard.hpp"

namespace tally::strategy {
namespace {

constexpr double ns_per_clock_minute = 60e9;

bool is_time_of_day(const Derived& derived) {
  return derived.kind == Derived::Kind::clock &&
         (derived.clock == ClockField::minute_of_day || derived.clock == ClockField::minutes_since_open ||
          derived.clock == ClockField::minutes_to_close);
}

// The result of one operator if the known operands determine it, otherwise NaN. A crossing is treated as a plain comparison.
double partial_result(Code code, std::span<const double> operands) {
  if (code == Code::and_ && std::ranges::count(operands, 0.0) > 0) return 0;
  if (code == Code::or_ && std::ranges::count(operands, 1.0) > 0) return 1;
  if (std::ranges::any_of(operands, [](double operand) { return std::isnan(operand); })) return unknown;
  Routine single_operation;
  for (const double operand : operands) single_operation.code.push_back({Code::constant, 0, 0, operand});
  single_operation.code.push_back({code});
  const Evaluated result = evaluate(
      single_operation, [](const Instruction&) { return unknown; },
      [](const Instruction& instruction, double a, double b, bool&) {
        return instruction.code == Code::crosses_above ? a > b : a < b;
      });
  return result.known ? result.value : unknown;
}

// The value of a routine if only the newest values of these streams are known.
double partial_value(const Program& program, const Routine& routine, const std::map<std::uint32_t, double>& stream_values) {
  std::vector<double> stack;
  for (const Instruction& instruction : routine.code) {
    const std::size_t operands = operand_count(instruction.code);
    double value = instruction.code == Code::constant ? instruction.value : unknown;
    if (operands > 0) value = partial_result(instruction.code, std::span(stack).last(operands));
    if (instruction.code == Code::slot && instruction.back == 0 && !program.slots[instruction.index].computed)
      if (const auto found = stream_values.find(program.slots[instruction.index].stream); found != stream_values.end())
        value = found->second;
    stack.resize(stack.size() - operands);
    stack.push_back(value);
  }
  return stack.empty() ? 0 : stack.back();
}

enum ExitChance : int { no_exit, possible_exit, certain_exit };

ExitChance exit_chance(double condition) {
  return std::isnan(condition) ? possible_exit : condition != 0 ? certain_exit : no_exit;
}

std::string clock_text(double minute) {
  const auto two_digits = [](long number) { return (number < 10 ? "0" : "") + std::to_string(number); };
  const auto whole = static_cast<long>(minute);
  return two_digits(whole / 60) + ':' + two_digits(whole % 60);
}

std::string utc_minute_text(std::int64_t at) {
  const Zone utc("UTC");
  return utc.date(at) + ' ' + clock_text(static_cast<double>(at - utc.day_start(at)) / ns_per_clock_minute) + " UTC";
}

}  // namespace

Warning withheld_reversal_warning(const std::string& role, std::int64_t at) {
  return {tally::Code::STOP_LOSS_RATIO_OUT_OF_RANGE,
          "exited '" + role + "' at " + utc_minute_text(at) +
              " without reversing, because a stop or exit ratio was unknown or out of range. Write it as "
              "a fraction above 0 and at most 1"};
}

bool OverruledExit::on_exit_rule_true(const RoleProgram& rules, int true_rules, int direction) {
  const State before = std::exchange(state_, State::idle);
  if ((true_rules & ~exit_holds) != (direction > 0 ? long_holds : short_holds)) return false;
  if (before == State::armed) state_ = State::overruled;
  const auto reads_position = [](const Instruction& instruction) {
    return instruction.code == Code::position &&
           static_cast<PositionField>(instruction.index % position_names.size()) != PositionField::direction;
  };
  return before == State::overruled || std::ranges::any_of(rules.exit_when.code, reads_position);
}

Warning overruled_exit_warning(const std::string& role, int direction, std::int64_t at) {
  return {tally::Code::EXIT_OVERRULED, "did not exit '" + role + "' at " + utc_minute_text(at) + ", because a true '" +
                                           (direction > 0 ? "long" : "short") +
                                           "' rule overrules 'exit'. Write a stop under 'exits', or the condition under 'flat'"};
}

bool LateExit::SessionEnd::operator==(const SessionEnd& other) const {
  return std::tie(hours.open, hours.close, last_tradable_close, end, is_closed) ==
         std::tie(other.hours.open, other.hours.close, other.last_tradable_close, other.end, other.is_closed);
}

std::optional<LateExit> LateExit::of(const ProgramPtr& program) {
  if (program->anchor_ns >= ns_per_day || std::ranges::none_of(program->derived, is_time_of_day)) return std::nullopt;
  LateExit late(program);
  return late.roles_.empty() ? std::nullopt : std::optional(std::move(late));
}

LateExit::LateExit(ProgramPtr program)
    : program_(std::move(program)),
      zone_(program_->definition.zone.empty() ? "UTC" : program_->definition.zone),
      calendar_(program_->extensions.calendar) {
  std::set<std::uint32_t> streams;
  const auto reads_time = [&](const Routine& routine) {
    return std::ranges::any_of(routine.code, [&](const Instruction& instruction) {
      return instruction.code == Code::slot && streams.contains(program_->slots[instruction.index].stream);
    });
  };
  for (std::uint32_t i = 0; i < program_->derived.size(); ++i) {
    const Derived& derived = program_->derived[i];
    if (!is_time_of_day(derived) && !(derived.kind == Derived::Kind::expression && reads_time(derived.inputs.front()))) continue;
    streams.insert(derived.stream);
    derived_.push_back(i);
  }
  for (const RoleProgram& rules : program_->roles)
    if (reads_time(rules.flat_when) || reads_time(rules.exit_when)) roles_.push_back(rules.role);
}

double LateExit::minute_of(std::int64_t at, std::int64_t day) const {
  return static_cast<double>(local_time_of(zone_, at) - day * ns_per_day) / ns_per_clock_minute;
}

// The first bar of a session determines when its later bars close, so the warning can be raised before the first overnight gap.
std::optional<Warning> LateExit::check_step(std::int64_t at) {
  const std::int64_t day = zone_.day_number(at - 1), anchor_ns = program_->anchor_ns;
  constexpr std::int64_t night_ns = 3'600 * ns_per_s;  // shortest gap that counts as a night or a daily break
  if (step_before_last_ != INT64_MIN && last_step_ - step_before_last_ <= anchor_ns && at - last_step_ >= anchor_ns + night_ns) {
    const std::int64_t ended = zone_.day_number(last_step_ - 1);
    if (auto warning =
            check({calendar_.hours_of(ended), minute_of(step_before_last_, ended), minute_of(last_step_, ended), true}))
      return warning;
  }
  if (at <= next_check_) return std::nullopt;
  const TradingCalendar::Hours hours = calendar_.hours_of(day);
  const double minute = minute_of(at, day), bar = static_cast<double>(anchor_ns) / ns_per_clock_minute;
  const bool is_early = minute <= hours.open;
  const std::int64_t until_open = day * ns_per_day + hours.open * (60 * ns_per_s) - local_time_of(zone_, at);
  next_check_ = is_early ? at + until_open : zone_.start_of(day + 1);
  if (is_early || minute >= hours.close || hours.close == 24 * 60) return std::nullopt;
  return check({hours, minute + bar * (std::ceil((hours.close - minute) / bar - 1e-9) - 1), static_cast<double>(hours.close)});
}

// A rule that turns true exactly at the session's end may be meant for the closing price, or for a market that stays open. It
// causes a warning only if it exits regardless of prices and the market really closes.
std::optional<Warning> LateExit::check(const SessionEnd& session) {
  constexpr std::size_t checked_max = 64;
  if (std::ranges::find(checked_, session) != checked_.end()) return std::nullopt;
  if (checked_.size() == checked_max) checked_.erase(checked_.begin());
  checked_.push_back(session);
  const std::vector<int> in_time = exit_chances_at(session.hours, session.last_tradable_close);
  for (auto minute = static_cast<int>(session.last_tradable_close) + 1; minute <= session.end; ++minute) {
    const std::vector<int> late = exit_chances_at(session.hours, minute);
    for (std::size_t i = 0; i < roles_.size(); ++i)
      if (late[i] > in_time[i] && (minute < session.end || (session.is_closed && late[i] == certain_exit)))
        return Warning{tally::Code::EXIT_AFTER_CLOSE,
                       "cannot exit '" + program_->definition.roles[roles_[i]] + "' before the close at " +
                           clock_text(session.end) + ", so it may hold the position overnight. Its rule applies from " +
                           clock_text(minute) + ", but the last bar whose signal can trade in the session closes at " +
                           clock_text(session.last_tradable_close) + ". Make the rule true by then, or use shorter bars"};
  }
  return std::nullopt;
}

// An ExitChance for each of roles_.
std::vector<int> LateExit::exit_chances_at(const TradingCalendar::Hours& hours, double minute) const {
  std::map<std::uint32_t, double> stream_values;
  for (const std::uint32_t index : derived_) {
    const Derived& derived = program_->derived[index];
    const double value = derived.kind == Derived::Kind::expression
                             ? partial_value(*program_, derived.inputs.front(), stream_values)
                         : derived.clock == ClockField::minute_of_day    ? minute
                         : derived.clock == ClockField::minutes_to_close ? hours.close - minute
                                                                         : minute - hours.open;
    stream_values.emplace(derived.stream, value);
  }
  std::vector<int> chances;
  for (const std::uint32_t role : roles_) {
    const RoleProgram& rules = program_->roles[role];
    chances.push_back(std::max(exit_chance(partial_value(*program_, rules.flat_when, stream_values)),
                               exit_chance(partial_value(*program_, rules.exit_when, stream_values))));
  }
  return chances;
}

}  // namespace tally::strategy
