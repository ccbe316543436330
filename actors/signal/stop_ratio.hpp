// The range of a signal's stop ratio. A ratio outside it denies the entry, and never an exit.
#pragma once

#include <string_view>

#include "messages/signals.hpp"

namespace tally {

inline bool is_stop_loss_ratio(const std::optional<Ratio>& ratio) {
  return !ratio || (*ratio > Ratio{} && *ratio <= Ratio::whole(1));
}

// Denials record these texts, and replay compares them.
inline constexpr const char* stop_ratio_range = "stop_loss_ratio must be above 0 and at most 1";
inline constexpr const char* reversal_still_exits =
    ". Only the entry was denied, and the exit goes ahead. To enter, send a new signal with a valid ratio";

inline bool reports_reversal_exit(std::string_view reason) { return reason.find(reversal_still_exits) != std::string_view::npos; }

}  // namespace tally
