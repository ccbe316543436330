// Converts a broker process's open orders to the rows that `tally broker status` shows.
#include "node/broker/broker_status.hpp"

namespace tally {

std::vector<StandingOrder> standing_orders(const std::vector<DeskOrder>& open) {
  std::vector<StandingOrder> orders;
  for (const DeskOrder& order : open) {
    const OrderCommanded& command = order.command;
    orders.push_back({command.order, order.venue_order, command.batch.product, command.side, command.type, command.limit,
                      command.quantity, order.filled, command.commanded_at});
  }
  return orders;
}

}  // namespace tally
