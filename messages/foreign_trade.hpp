// The causes that mark a trade that was placed directly at the broker, and its separately listed fee.
#pragma once

#include <string>
#include <string_view>

namespace tally {

// The start of such a VenueFactReported's `cause`. A fee's report has the time of its trade, which ties the two drifts together.
inline constexpr std::string_view foreign_fill_cause = "a fill of the order ";
inline constexpr std::string_view foreign_fee_cause = "a fee of the order ";

inline std::string cause_with_order(std::string_view start, std::string_view order) {
  return std::string(start).append(order).append(", which this account did not place");
}

}  // namespace tally
