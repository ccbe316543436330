// The forms of our order IDs, by which an order is recognized even if it is in no journal. Only the ID of a protective stop
// contains the digit 9.
#pragma once

#include <string_view>

namespace tally {

inline constexpr std::size_t order_id_length = 25;
inline constexpr std::string_view stop_id_prefix = "T9";
inline constexpr std::string_view order_id_alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

constexpr bool is_stop_id(std::string_view id) { return id.size() == order_id_length && id.starts_with(stop_id_prefix); }

// Whether the ID has the form of those that an account gives its orders, including its stops.
constexpr bool is_order_id(std::string_view id) {
  const std::size_t hash_from = is_stop_id(id) ? stop_id_prefix.size() : 1;
  return id.size() == order_id_length && id.starts_with('T') &&
         id.find_first_not_of(order_id_alphabet, hash_from) == std::string_view::npos;
}

// A leg's ID is `L`, the start of its order's ID, and a three-digit number. Every order has one at a broker with short client
// IDs. Returns that start, or nothing if the ID has another form. A stop's legs do not count.
constexpr std::string_view order_of_leg_id(std::string_view id) {
  constexpr std::size_t length_min = 16, digits = 3;
  if (id.size() < length_min || id.size() > 1 + order_id_length + digits || !id.starts_with("LT")) return {};
  const std::string_view order = id.substr(1, id.size() - 1 - digits);
  const bool has_form = order.find_first_not_of(order_id_alphabet) == std::string_view::npos &&
                        id.find_first_not_of("0123456789", id.size() - digits) == std::string_view::npos;
  return has_form ? order : std::string_view();
}

constexpr bool is_leg_id(std::string_view id) { return !order_of_leg_id(id).empty(); }

}  // namespace tally
