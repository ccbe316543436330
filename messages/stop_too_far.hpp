// The refusal of one protective stop whose level is outside the broker's price band.
//
// It is a special case of OrderCause::stops_unsupported, so that a node of an earlier release watches the stop too. The broker
// process puts a fixed phrase after that cause's code (messages/order_obstacle.hpp).
#pragma once

#include "messages/order_obstacle.hpp"

namespace tally::order_obstacle {

inline constexpr std::string_view stop_too_far = "the level is too far from the price";

inline bool is_stop_too_far(std::string_view reason) { return reason.starts_with(text(stops_unsupported, stop_too_far)); }

}  // namespace tally::order_obstacle
