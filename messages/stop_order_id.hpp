// The mark of a protective stop's order id. No other id has the digit 9, so a stop is recognized even if no journal knows it.
#pragma once

#include <string_view>

namespace tally {

inline constexpr std::size_t order_id_length = 25;
inline constexpr std::string_view stop_id_prefix = "T9";

constexpr bool is_stop_id(std::string_view id) { return id.size() == order_id_length && id.starts_with(stop_id_prefix); }

}  // namespace tally
