// Extracts the newest orders from the venue server's history of received requests, so that a restart loses none.
#include "node/broker/arrived_orders.hpp"

#include <sstream>

#include "messages/stop_order_id.hpp"

namespace tally {
namespace {

constexpr std::size_t arrival_lines_max = 4'096;  // history lines to scan, which covers more than a second of activity

// Parses a history line such as "buy 3 SPY".
OrderCommanded order_of(const VenueHistoryLine& line) {
  std::istringstream words(line.text);
  std::string side, quantity, product;
  words >> side >> quantity >> product;
  OrderCommanded order;
  order.order = ClientOrderId(line.order);
  order.batch.product = ProductId(product);
  if (is_stop_id(line.order)) order.batch.kind = BatchKind::stop;
  order.side = side == "sell" ? Side::sell : Side::buy;
  order.quantity = Quantity::parse(quantity);
  order.commanded_at = {line.at_ns};
  order.account = AccountId(line.account);
  return order;
}

}  // namespace

std::vector<OrderCommanded> arrived_orders(const std::vector<VenueHistoryLine>& history) {
  std::vector<OrderCommanded> orders;
  for (std::size_t i = history.size() > arrival_lines_max ? history.size() - arrival_lines_max : 0; i < history.size(); ++i)
    if (history[i].what == VenueSight::order && !history[i].fenced) orders.push_back(order_of(history[i]));
  return orders;
}

}  // namespace tally
