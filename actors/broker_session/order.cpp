#include "actors/broker_session/order.hpp"

#include <algorithm>
#include <utility>

#include "actors/broker_session/rules.hpp"
#include "messages/assert.hpp"

namespace tally {
namespace {

void move_on(Order& order, OrderChange change) {
  const auto next = after(order.standing, change);
  TALLY_ASSERT(next.has_value());
  order.standing = *next;
}

std::int64_t cancel_pause_ns(std::uint32_t cancels) {
  std::int64_t pause = cancel_pause_min_ns;
  for (std::uint32_t i = 1; i < cancels && pause < cancel_pause_max_ns; ++i) pause *= 2;
  return pause;
}

}  // namespace

bool stops_all(const HaltTrading& halt) { return halt.scope.kind == ScopeKind::account && !halt.by.empty(); }

Time next_look(const Order& order) {
  const Time follow_up = next_follow_up(order);
  if (order.stalls_at == Time{} || order.closed()) return follow_up;
  return follow_up == Time{} ? order.stalls_at : std::min(follow_up, order.stalls_at);
}

Time next_follow_up(const Order& order) {
  if (order.closed()) return {};
  if (order.answered) {
    if (order.cancels > 0)
      return order.allows(OrderChange::ask_cancel) ? order.cancel_at + cancel_pause_ns(order.cancels) : Time{};
    if (!order.change_can_be_told()) return {};
    return order.change->tries > 0 ? order.change->told_at + change_pause_ns : order.commanded_at;
  }
  const bool in_doubt = order.standing.status == OrderStatus::unknown;
  if (order.told || !(order.submitted || in_doubt)) return {};
  return order.commanded_at + (in_doubt ? tell_after_ns : answer_wait_ns);
}

Quantity stop_quantity_after(const AccountFact& split, Time commanded_at, Quantity quantity, Quantity filled) {
  const bool is_forward = split.kind == FactKind::split && split.old_shares > 0 && split.new_shares > split.old_shares;
  Int128 scaled = 0;
  if (!is_forward || commanded_at >= split.effective_at ||
      __builtin_mul_overflow((quantity - filled).units(), Int128{split.new_shares}, &scaled))
    return quantity;
  return filled + Quantity::from_units(scaled / split.old_shares);
}

Order commanded(const OrderCommanded& command) {
  Order order;
  order.batch = command.batch;
  order.side = command.side;
  order.type = command.type;
  order.quantity = command.quantity;
  order.commanded_at = command.commanded_at;
  order.limit = command.limit;
  order.stop = command.stop;
  order.time_in_force = command.time_in_force;
  move_on(order, OrderChange::command);
  return order;
}

Order denied(const OrderRejected& denial) {
  Order order;
  order.batch = denial.batch;
  order.quantity = denial.unfilled;
  move_on(order, OrderChange::deny);
  return order;
}

ToldTrade told(const ExecutionReported& trade) {
  return {trade.side == Side::buy ? trade.last_quantity : -trade.last_quantity, trade.last_price, trade.fee};
}

ExecutionId known_by(const ExecutionReported& trade) {
  return trade.execution.empty() ? ExecutionId("at:" + std::to_string(trade.at.ns)) : trade.execution;
}

void record(Order& order, const OrderSubmitted&) {
  move_on(order, OrderChange::submit);
  order.submitted = true;
}

void record(Order& order, const OrderAccepted& event) {
  move_on(order, OrderChange::accept);
  order.answered = true;
  order.venue_order = event.venue_order;
}

void record(Order& order, const OrderRejected&) { move_on(order, OrderChange::reject); }

void record(Order& order, const OrderFilled& event) {
  move_on(order, event.leaves_quantity == Quantity{} ? OrderChange::fill_whole : OrderChange::fill_part);
  order.answered = true;
  order.cumulative += event.last_quantity;
  TALLY_ASSERT(order.cumulative == event.cumulative_quantity && order.leaves() == event.leaves_quantity);
  ToldTrade& trade = order.executions[event.execution];
  TALLY_ASSERT(!std::exchange(trade.judged, true));
  trade.booked = event.last_quantity;
}

void record(Order& order, const OrderCanceled& event) {
  move_on(order, event.expired ? OrderChange::expire : OrderChange::cancel);
  order.answered = true;
}

void record(Order& order, const OrderInDoubt&) { move_on(order, OrderChange::doubt); }

void record(Order& order, const OrderCancelCommanded& event) {
  if (order.standing.status == OrderStatus::unknown) return;  // the cancel is sent again if the order turns up
  move_on(order, OrderChange::ask_cancel);
  order.cancel_wanted = true;
  order.cancel_sent = true;
  ++order.cancels;
  order.cancel_at = event.commanded_at;
}

void record(Order& order, const OrderChangeCommanded& event) {
  if (order.standing.status != OrderStatus::pending_update) move_on(order, OrderChange::ask_update);
  ++order.change->tries;
  order.change->told_at = event.commanded_at;
}

// A cancel that came after the change has the last word.
void record(Order& order, const OrderChanged& event) {
  if (event.changed) {
    order.type = order.change->type;
    order.limit = order.change->limit;
  }
  order.change.reset();
  if (order.standing.status != OrderStatus::pending_update) return;
  move_on(order, event.changed ? OrderChange::update : OrderChange::refuse_update);
}

// A trade that no book has, or not whole, is known like any other. Below zero: with it an odd part became whole lots.
void record(Order& order, const ReportMismatched& event) {
  const bool odd = event.rule == broker_session::rule::not_whole_lots;
  const bool unbooked = event.quantity != Quantity{} && event.rule != broker_session::rule::fee_in_kind;  // beside what is booked
  if (odd || event.rule == broker_session::rule::overfill || unbooked)
    order.executions[event.execution].judged = true;
  if (!odd) return;
  const Quantity part = order.side == Side::buy ? event.quantity : -event.quantity;
  order.odd.quantity += part;
  if (part > Quantity{}) {
    order.odd.cost += notional(event.price, part);
    order.odd.fee += event.fee;
    order.executions[event.execution].odd = part;
  } else if (part < Quantity{}) {
    order.odd.cost = notional(event.price, order.odd.quantity);
    order.odd.fee = {};
    for (auto& [execution, trade] : order.executions) trade.odd = {};
    order.executions[event.execution].odd = order.odd.quantity;
  }
}

// The odd part is booked later: with the right price, or without what never was.
void record(Order& order, const FillCorrected& corrected) {
  const auto place = order.executions.find(corrected.execution);
  if (place == order.executions.end()) return;
  ToldTrade& trade = place->second;
  order.odd.cost -= notional(trade.price, trade.odd);
  if (corrected.price) trade.price = *corrected.price;
  else order.odd.quantity -= std::exchange(trade.odd, {});
  order.odd.cost += notional(trade.price, trade.odd);
}

// It works on for now; the wish stays.
void record(Order& order, const OrderCancelRejected&) { move_on(order, OrderChange::refuse_cancel); }

}  // namespace tally
