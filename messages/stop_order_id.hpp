// The prefix that marks the order ID of a protective stop. No other ID contains the digit 9, so a stop is recognized even if it
// is in no journal.
#pragma once

#include <string_view>

namespace tally {

inline constexpr std::size_t order_id_length = 25;
inline constexpr std::string_view stop_id_prefix = "T9";

constexpr bool is_stop_id(std::string_view id) { return id.size() == order_id_length && id.starts_with(stop_id_prefix); }

// Whether the ID has the form of those that an account gives its orders, including its stops.
constexpr bool is_order_id(std::string_view id) {
  const std::size_t hash_from = is_stop_id(id) ? stop_id_prefix.size() : 1;
  return id.size() == order_id_length && id.starts_with('T') &&
         id.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567", hash_from) == std::string_view::npos;
}

}  // namespace tally
