#include "node/broker/resolve_order.hpp"

#include "actors/resolved_order.hpp"
#include "node/broker/broker_record.hpp"
#include "node/core/failure.hpp"

namespace tally {

ExecutionReported resolve_order(BrokerDesk& desk, const std::string& order, const std::string& by, const std::string& reason) {
  if (by.empty() || reason.empty()) throw BadRequest("resolving an order needs an operator name and a reason");
  const std::optional<DeskOrder> known = desk.find(order);
  if (!known)
    throw NotFound("order '" + order +
                   "' was not found. `tally broker status` lists the open orders. If this data directory is new, run the broker "
                   "process until the node has logged in, then stop it and try again");
  if (known->leaves() <= Quantity{})
    throw BadRequest("order '" + order + "' is completely filled, so there is nothing to resolve");
  ExecutionReported report;
  report.order = known->command.order;
  const bool reached_broker = !known->venue_order.empty() || known->filled > Quantity{};
  report.type = reached_broker ? ExecutionType::canceled : ExecutionType::rejected;
  report.cumulative_quantity = known->filled;
  report.text = resolved_order_prefix + by + ": " + reason;
  desk.say({report});
  desk.note(desk_note::order_resolved.text(), Severity::warning, std::string(report.order.text()), report.text);
  return report;
}

}  // namespace tally
