// Records a fill that an operator enters from the broker's statement, or returns why it is refused. `desk` is the core of the
// broker process, and its say() records a report for the account.
#include "node/broker/missed_trade.hpp"

#include <algorithm>

#include "messages/codes.hpp"

namespace tally {

std::optional<std::string> enter_missed_trade(const MissedTrade& trade, BrokerDesk& desk) {
  if (trade.by.empty() || trade.reason.empty()) return "a manually entered trade needs an operator name and a reason";
  if (trade.execution.empty()) return "the broker's execution id is required";
  if (trade.quantity <= Quantity{}) return "the quantity must be greater than zero";
  const std::optional<DeskOrder> order = desk.find(trade.order);
  if (!order) return "order '" + trade.order + "' was not found";
  if (trade.quantity > order->leaves()) return "the quantity exceeds the order's remaining quantity of " + order->leaves().text();
  const auto same = [&](const ExecutionReported& one) {
    return one.order == order->command.order && one.execution == trade.execution;
  };
  if (std::ranges::any_of(desk.executions({}), same)) return "this trade is already recorded";

  ExecutionReported report;
  report.order = order->command.order;
  report.venue_order = order->venue_order;
  report.execution = trade.execution;
  report.type = ExecutionType::trade;
  report.product = order->command.batch.product;
  report.side = order->command.side;
  report.last_quantity = trade.quantity;
  report.last_price = trade.price;
  report.fee = trade.fee;
  report.text = "entered by " + trade.by + ": " + trade.reason;
  report.at = trade.at == Time{} ? desk.now() : trade.at;
  report.account = order->command.account;
  desk.note(Code::TRADE_ENTERED, Severity::warning, std::string(report.order.text()),
            trade.by + " entered " + trade.quantity.text() + " at " + trade.price.text() + ": " + trade.reason);
  desk.say({Message(std::move(report))});
  return std::nullopt;
}

}  // namespace tally
