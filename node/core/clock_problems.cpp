#include "node/core/clock_problems.hpp"

#include <cmath>
#include <cstdlib>

#include "messages/codes.hpp"

namespace tally {
namespace {

constexpr std::int64_t reported_clock_error_ms = 5'000;

std::string clock_error_text(std::int64_t ms) {
  const double seconds = static_cast<double>(std::abs(ms)) / 1'000;
  if (seconds > 2 * 86'400) return std::to_string(std::llround(seconds / 86'400)) + " days";
  return seconds > 120 ? std::to_string(std::llround(seconds / 60)) + " minutes" : std::to_string(std::llround(seconds)) + " s";
}

}  // namespace

std::vector<HealthProblem> clock_problems(const ClockStatus& status) {
  if (status.verdict == ClockVerdict::corrected && std::abs(status.ahead_ms) >= reported_clock_error_ms)
    return {problem_of(Code::CLOCK_WRONG, "The system clock is " + clock_error_text(status.ahead_ms) +
                                              (status.ahead_ms < 0 ? " behind" : " ahead") + ". The node uses the time of " +
                                              (status.source == ClockSource::peers ? "the other nodes." : "the broker."))};
  if (std::abs(status.accepted_jump_ms) >= reported_clock_error_ms)
    return {problem_of(Code::CLOCK_UNVERIFIED,
                       "The system clock jumped by " + clock_error_text(status.accepted_jump_ms) +
                           ". The node uses the new time, although neither the broker nor other nodes have confirmed it.")};
  return {};
}

}  // namespace tally
