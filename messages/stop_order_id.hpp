// The prefix that marks the order ID of a protective stop. No other ID contains the digit 9, so a stop is recognized even if it
// is in no journal.
#pragma once

#include <string_view>

namespace tally {

inline constexpr std::size_t order_id_length = 25;
inline constexpr std::string_view stop_id_prefix = "T9";

constexpr bool is_stop_id(std::string_view id) { return id.size() == order_id_length && id.starts_with(stop_id_prefix); }

}  // namespace tally
