// Records an operator's decision that an order is no longer open at the broker. `desk` is the core of the broker process, and its
// say() records a report for the account.
#include "node/broker/resolve_order.hpp"

#include "actors/rules/resolved_order.hpp"
#include "node/broker/broker_record.hpp"
#include "node/core/failure.hpp"

namespace tally {

ExecutionReported resolve_order(BrokerDesk& desk, const std::string& order, const std::string& by, const std::string& reason) {
  if (by.empty() || reason.empty()) throw BadRequest("resolving an order needs an operator name and a reason");
  const std::optional<DeskOrder> recorded = desk.find(order);
  if (!recorded)
    throw NotFound("order '" + order +
                   "' was not found. `tally broker status` lists the open orders. If this data directory is new, run the broker "
                   "process until the node has logged in, then stop it and try again");
  if (recorded->leaves() <= Quantity{})
    throw BadRequest("order '" + order + "' is completely filled, so there is nothing to resolve");
  ExecutionReported report;
  report.order = recorded->command.order;
  const bool reached_broker = !recorded->venue_order.empty() || recorded->filled > Quantity{};
  report.type = reached_broker ? ExecutionType::canceled : ExecutionType::rejected;
  report.cumulative_quantity = recorded->filled;
  report.text = resolved_order_prefix + by + ": " + reason;
  desk.say({report});
  desk.note(desk_note::order_resolved.text(), Severity::warning, std::string(report.order.text()), report.text);
  return report;
}

}  // namespace tally
