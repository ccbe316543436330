// The names of the risk authority's deadlines (timers).
#pragma once

namespace tally::deadlines {

inline constexpr const char* sweep = "reservations";  // releases expired exposure reservations
inline constexpr const char* day_begin = "day";

}  // namespace tally::deadlines
