// The orders in a VenueServer's history. The server logs each one before it acts on it, so a killed process loses none.
#pragma once

#include <vector>

#include "messages/orders.hpp"
#include "node/venue/venue_history.hpp"

namespace tally {

// The newest orders, with the time of arrival in commanded_at. The history has no order type, price or batch number.
std::vector<OrderCommanded> arrived_orders(const std::vector<VenueHistoryLine>& history);

}  // namespace tally
