#include "actors/broker_session/broker_session.hpp"

#include "actors/broker_session/client_order_id.hpp"
#include "actors/broker_session/judgement.hpp"
#include "actors/broker_session/resting_stops.hpp"
#include "actors/broker_session/rules.hpp"
#include "actors/rules/wording.hpp"
#include "messages/assert.hpp"
#include "messages/codes.hpp"
#include "messages/order_obstacle.hpp"

namespace tally {

using namespace broker_session;

namespace {

constexpr const char* watch = "orders";

// Not while the venue has a cancel of it and has not answered: it is said again by the watch alone.
bool cancellable(const Order& order) {
  if (withdraws_doubtful(order)) return true;
  const bool under_way = order.cancel_sent && order.standing.status == OrderStatus::pending_cancel;
  return !under_way && order.allows(OrderChange::ask_cancel);
}

// Says the cancel again; an operator hears of one that does not help.
void repeat_cancel(const ClientOrderId& id, const Order& order, const Moment& moment, Out<BrokerSession::Events>& out) {
  out(cancel_command(id, order, moment));
  if (auto alert = cancel_alert(id, order, moment)) out(*std::move(alert));
}

// Says a change again; one that the venue never answers has not been made.
void repeat_change(const ClientOrderId& id, const Order& order, const Moment& moment, Out<BrokerSession::Events>& out) {
  if (order.change->tries < change_tries_max) return out(change_command(id, order, moment));
  out(OrderChanged{id, order.batch, order.change->number, false, "the broker did not respond"});
}

void see_to(const ClientOrderId& id, const Order& order, const Moment& moment, Out<BrokerSession::Events>& out) {
  if (order.stalls_at != Time{} && order.stalls_at <= moment.now) {
    out(OrderStalled{id, order.batch, !order.answered || order.standing.status == OrderStatus::unknown});
    if (const Time due = next_follow_up(order); due == Time{} || due > moment.now) return;
  }
  if (order.answered && order.cancels == 0) return repeat_change(id, order, moment, out);
  if (order.answered) return repeat_cancel(id, order, moment, out);
  if (order.standing.status != OrderStatus::unknown)
    return out(OrderInDoubt{id, order.batch, "the broker has not responded since the order was sent"});
  out(AlertTriggered{
      rule::order_unanswered, Severity::critical, std::string(id.text()),
      "The state of this order is unknown. The broker has neither acknowledged it nor responded to a status request.",
      moment.now});
}

Placement new_placement(const BrokerSessionState& state, std::string_view client_id, Time now) {
  const std::int64_t window_ns = state.order_window_ms > 0 ? state.order_window_ms * ns_per_ms : order_in_flight_ns;
  return {std::string(client_id), now + window_ns, state.sender};
}

// Returns false if it has denied the request.
bool admit_approved(const BrokerSessionState& state, const ClientOrderId& id, const NetOrderRequested& ask, const Moment& moment,
                    Out<BrokerSession::Events>& out) {
  const auto deny = [&](std::string reason) {
    out(OrderRejected{id, ask.batch, ask.quantity, rule::not_approved, std::move(reason), OrderCause::other});
    return false;
  };
  const auto approval = state.approvals.find(ask.batch);
  if (approval == state.approvals.end()) return deny("the batch has no unused risk approval");
  const auto& [buy, sell, expires_at] = approval->second;
  if (expires_at != Time{} && moment.now >= expires_at) return deny("the approval has expired");
  if (expires_at != Time{} && moment.since < moment.now) return deny("the entry order was delayed by a stopped entity");
  if (ask.quantity <= Quantity{}) return deny("the quantity is not positive");
  if (ask.quantity > (ask.side == Side::buy ? buy : sell)) return deny("the quantity exceeds the risk approval");
  return true;
}

// The cause of an order that the broker process has not sent.
OrderCause cause_of_refusal(std::string_view report) {
  const OrderCause cause = order_obstacle::cause_of_unsent(report);
  return cause == OrderCause::other ? OrderCause::dry_run : cause;
}

}  // namespace

const Order* BrokerSessionState::find(const ClientOrderId& order) const {
  if (const auto it = open.find(order); it != open.end()) return &it->second;
  if (const auto it = closed.find(order); it != closed.end()) return &it->second;
  return nullptr;
}

void BrokerSession::decide(const State& state, const NetOrderRequested& ask, const Moment& moment, Out<Events>& out) {
  const ClientOrderId id = client_order_id(moment.self, ask.batch, ask.attempt, state.generation);
  if (const Order* known = state.find(id)) {
    TALLY_ASSERT(known->batch == ask.batch);  // two batches under one id
    return;                                   // a retry changes nothing
  }
  if (state.has_second_copy())
    return out(OrderRejected{id, ask.batch, ask.quantity, Code::SECOND_COPY, "a second copy of the account trades at the broker",
                             OrderCause::broker_unavailable});
  if (ask.batch.kind != BatchKind::stop && !admit_approved(state, id, ask, moment, out)) return;
  if (!resting_stops::admit(state, id, ask, moment, out)) return;

  OrderCommanded command;
  command.order = id;
  command.batch = ask.batch;
  command.side = ask.side;
  command.type = ask.type;
  command.quantity = ask.quantity;
  command.limit = ask.limit;
  command.stop = ask.stop;
  command.time_in_force = ask.time_in_force;
  command.commanded_at = moment.now;
  command.account = AccountId(moment.self);
  out(std::move(command));
  if (state.order_window_ms <= 0) return;
  Placement first = new_placement(state, id.text(), moment.now);
  if (const auto split = state.last_splits.find(ask.batch.product); split != state.last_splits.end()) first.last_split = split->second;
  out(PlacementDecided{id, 1, std::move(first), AccountId(moment.self)});
}

// A repeated request gets the first decision again, so nobody can extend a deadline.
void BrokerSession::decide(const State& state, const PlacementRequested& request, const Moment& moment, Out<Events>& out) {
  const auto respond = [&](Placement placement) {
    out(PlacementDecided{request.order, request.number, std::move(placement), AccountId(moment.self)});
  };
  if (request.number < 2) return;
  const Order* order = state.find(request.order);
  if (order && request.number <= order->placements.size()) return respond(order->placements[request.number - 1]);
  const bool wanted = order && !order->closed() && !order->cancel_wanted && !state.has_second_copy();
  const bool granted = wanted && request.number == order->placements.size() + 1 && request.number <= placements_max;
  respond(granted ? new_placement(state, request.client_id, moment.now) : Placement{request.client_id, {}, state.sender});
}

void BrokerSession::decide(const State& state, const CancelRequested& request, const Moment& moment, Out<Events>& out) {
  if (state.has_second_copy()) return;
  for (const auto& [id, order] : state.open)
    if (order.batch == request.batch && cancellable(order)) out(cancel_command(id, order, moment));
  if (state.restored_since && request.batch.kind == BatchKind::stop)
    resting_stops::cancel_orphans(state, request.batch.product, moment, out);
}

// What the venue does not know yet is changed once it does (judgement.cpp).
void BrokerSession::decide(const State& state, const OrderChangeRequested& request, const Moment& moment, Out<Events>& out) {
  if (state.has_second_copy()) return;
  for (const auto& [id, order] : state.open)
    if (order.batch == request.batch && change_is_due(order)) out(change_command(id, order, moment));
}

void BrokerSession::decide(const State& state, const OrderChangeReported& report, const Moment& moment, Out<Events>& out) {
  const Order* order = state.find(report.order);
  if (!order) {
    Draft draft(state, moment, out, Draft::Copies::none);
    return draft.mismatch(report.order, {}, rule::unknown_order, Severity::warning,
                          "received a change report for an unknown order");
  }
  if (order->closed() || !order->change || order->change->number != report.number) return;  // told late
  out(OrderChanged{report.order, order->batch, report.number, report.changed, report.text});
}

void BrokerSession::decide(const State& state, const TradeReported& report, const Moment& moment, Out<Events>& out) {
  Draft draft(state, moment, out, Draft::Copies::none);
  const ExecutionReported& trade = report.trade;
  draft.check_origin(trade);
  const Order* order = state.find(trade.order);
  const bool known = order ? order->judged(trade.execution) != nullptr
                           : draft.disputed(trade.order, known_by(trade)) ||
                                 draft.may_be_forgotten(trade.at);  // then somebody has its fee
  if (order && judge_trade(*order, report, draft)) return;
  if (!order) judge_stranger(trade, draft, report.kept);
  if (known || report.fee_asset.empty() || report.fee_amount == Money{}) return;
  draft.unbooked(trade.order, trade.execution, rule::fee_in_other_asset,
                 worded("the broker charged its fee in {}", report.fee_asset),
                 {trade.product, {}, {}, report.fee_amount, trade.at, report.fee_asset});
}

void BrokerSession::decide(const State& state, const HaltTrading& halt, const Moment& moment, Out<Events>& out) {
  if (!stops_all(halt) || state.has_second_copy()) return;
  for (const auto& [id, order] : state.open)
    if (order.opens && cancellable(order)) out(cancel_command(id, order, moment));
}

void BrokerSession::decide(const State& state, const OrderSendReported& report, const Moment& moment, Out<Events>& out) {
  Draft draft(state, moment, out, Draft::Copies::none);
  const Order* order = state.find(report.order);
  if (!order)
    return draft.mismatch(report.order, {}, rule::unknown_order, Severity::warning,
                          "received a send report for an unknown order");
  const OrderStatus status = order->standing.status;
  const bool waiting = !order->answered && !order->closed();
  switch (report.outcome) {
    case SendOutcome::sent:
      if (waiting && !order->submitted) out(OrderSubmitted{report.order, order->batch});
      return;
    case SendOutcome::ambiguous:
      if (waiting && status != OrderStatus::unknown) out(OrderInDoubt{report.order, order->batch, report.text});
      return;
    case SendOutcome::refused_locally:
      if (status == OrderStatus::rejected) return;
      if (!waiting)
        return draft.mismatch(
            report.order, {}, rule::illegal_transition, Severity::critical,
            worded("the order was reported as not sent, but its status is {}", boost::describe::enum_to_string(status, "?")));
      out(OrderRejected{report.order, order->batch, order->leaves(), rule::send_refused, report.text,
                        cause_of_refusal(report.text)});
      return;
  }
}

void BrokerSession::decide(const State& state, const ExecutionReported& report, const Moment& moment, Out<Events>& out) {
  Draft draft(state, moment, out, Draft::Copies::none);
  if (const Order* order = state.find(report.order)) return judge(*order, report, draft);
  if (report.type == ExecutionType::trade) draft.check_origin(report);
  if (report.type != ExecutionType::trade && is_stop_of(moment.self, report.order)) return;  // an orphan
  judge_stranger(report, draft);
}

void BrokerSession::decide(const State& state, const VenueStateReported& report, const Moment& moment, Out<Events>& out) {
  if (!report.complete) return out(VenueStateFolded{report.request, false, {}, {}});
  Draft draft(state, moment, out, Draft::Copies::touched);
  std::set<ClientOrderId> at_venue;
  const auto take = [&](const ExecutionReported& one) {
    if (const Order* order = draft.find(one.order)) judge(*order, one, draft);
    else judge_orphan(one, draft);
  };
  for (const ExecutionReported& open : report.open_orders) draft.check_origin(open);
  for (const ExecutionReported& execution : report.executions)
    if (execution.type == ExecutionType::trade) draft.check_origin(execution);
  for (const ExecutionReported& execution : report.executions) take(execution);
  for (const ExecutionReported& open : report.open_orders) {
    if (resting_stops::is_orphan(state, moment.self, open, report)) {
      if (!draft.is_silent()) resting_stops::cancel_unless_kept(state, open, report, moment, out);
      continue;
    }
    at_venue.insert(open.order);
    take(open);
    judge_presence(state.find(open.order), open, report.request, draft);
    judge_cancel(state.find(open.order), open, report.request, draft);
    resting_stops::renew_if_old(open.order, report, draft);
  }
  for (const auto& [id, before] : state.open) {
    const Order& order = *draft.find(id);
    if (order.closed() || at_venue.contains(id) || before.asked >= report.request) continue;
    if (order.lacks_fills() && !before.lacks_fills()) continue;  // in doubt since this answer
    judge_absence(id, order, report, draft);
  }
  out(VenueStateFolded{report.request, true, report.positions, report.cash, report.foreign_cash, report.reference_prices,
                       report.unverified, report.notes});
}

void BrokerSession::decide(const State& state, const ShardStarted&, const Moment&, Out<Events>& out) {
  for (const auto& [id, order] : state.open)
    if (!order.answered && order.standing.status != OrderStatus::unknown)
      out(OrderInDoubt{id, order.batch, "the node restarted before the broker acknowledged the order"});
}

void BrokerSession::decide(const State& state, const DeadlineReached& reached, const Moment& moment, Out<Events>& out) {
  if (reached.name != watch || state.has_second_copy()) return;
  for (const Look& look : state.looks) {
    if (look.at > moment.now) return;
    see_to(look.order, state.open.at(look.order), moment, out);
  }
}

// Only an operator's assignment is a confirmation. The node makes others when a session is pinned or released.
void BrokerSession::decide(const State& state, const BrokerConnectionAssigned& assigned, const Moment& moment, Out<Events>& out) {
  if (state.has_second_copy() && !assigned.by.empty()) out(SecondCopyStopped{moment.now});
}

void BrokerSession::conclude(const State& state, const Moment& moment, Out<Events>& out) {
  if (state.looks.empty() || state.has_second_copy()) return;
  const Time next = state.looks.begin()->at;
  if (state.watch_at == Time{} || next < state.watch_at) out(DeadlineSet{{kind, moment.self}, watch, next});
}

}  // namespace tally
