#include "node/broker/broker_status.hpp"

namespace tally {

std::vector<StandingOrder> standing_orders(const std::vector<DeskOrder>& open) {
  std::vector<StandingOrder> orders;
  for (const auto& [command, venue_order, names, changes, filled, closed] : open)
    orders.push_back({command.order, venue_order, command.batch.product, command.side, command.type, command.limit,
                      command.quantity, filled, command.commanded_at});
  return orders;
}

}  // namespace tally
