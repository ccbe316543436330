// Handling of signals whose stop ratio is not a number. Such a signal is submitted with an out-of-range ratio, so the account
// executes its exit and denies its entry. The sender receives the original parse error.
#pragma once

#include <boost/json/value.hpp>
#include <string>

#include "messages/signals.hpp"
#include "node/core/failure.hpp"

namespace tally {

inline constexpr Ratio unreadable_stop_ratio{};

struct CommandAnswer;

// Whether the command was a flat signal with an invalid ratio (command_remarks.cpp), and the remark for its sender.
bool ignored_stop_ratio(const CommandAnswer& answer);
inline constexpr const char* stop_ratio_ignored = "the stop ratio is invalid, and was ignored because the signal is an exit";

// As parse_json_text. If only the stop ratio is not JSON, such as NaN or a placeholder without quotes, it is read as a string.
boost::json::value parse_signal_text(std::string_view text);

// Call it while handling `failure`. Throws BadRequest, unless `ratio_error` is empty or a retry may still deliver the exit.
[[noreturn]] void rethrow_with_ratio_error(const Failure& failure, const std::string& ratio_error);

// Returns the result of `send`. `ratio_error` is empty if the ratio was readable.
template <class Send>
auto send_despite_ratio_error(const std::string& ratio_error, const Send& send) {
  try {
    return send();
  } catch (const Failure& failure) {
    rethrow_with_ratio_error(failure, ratio_error);
  }
}

}  // namespace tally
