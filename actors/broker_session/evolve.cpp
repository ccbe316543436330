// How the broker session records: its inputs, then its own events.
#include <algorithm>
#include <ranges>
#include <utility>

#include "actors/rules/old_journals.hpp"
#include "market/boundary/possible.hpp"
#include "actors/broker_session/broker_session.hpp"
#include "actors/broker_session/resting_stops.hpp"
#include "actors/broker_session/rules.hpp"
#include "messages/assert.hpp"

namespace tally {
namespace {

using State = BrokerSessionState;

void forget_older(State& state, Time now) {
  auto& closed = state.closed_in_order;
  for (auto it = closed.rbegin(); it != closed.rend() && it->since == Time{}; ++it) it->since = now;
  while (!closed.empty() && now - closed.front().since > state.closed_kept_ns) {
    // the window may be widened
    if (records_forgotten_time(state.rules)) state.forgotten_to = std::max(state.forgotten_to, closed.front().since);
    state.closed.erase(closed.front().order);
    closed.pop_front();
  }
}

void keep_closed(State& state, const ClientOrderId& id) {
  state.closed_in_order.push_back({id, {}});
  if (state.closed_in_order.size() <= BrokerSession::closed_orders_max) return;
  state.forgotten_to = std::max(state.forgotten_to, state.closed_in_order.front().since);
  state.closed.erase(state.closed_in_order.front().order);
  state.closed_in_order.pop_front();
}

// Keeps `looks` what the order says.
void look_again(State& state, const ClientOrderId& id, Order& order) {
  const Time next = next_look(order);
  if (next == order.look_at) return;
  if (order.look_at != Time{}) state.looks.erase({order.look_at, id});
  if (next != Time{}) state.looks.insert({next, id});
  order.look_at = next;
}

// The broker process keeps the deadline that it really sent, and does not report the order as absent before then.
void set_back_order(State& state, const ClientOrderId& id, Order& order, const ShardStarted& started) {
  for (Time* const at : {&order.commanded_at, &order.cancel_at, &order.listed_at, &order.stalls_at}) *at = started.corrected(*at);
  for (Placement& placement : order.placements) placement.deadline = started.corrected(placement.deadline);
  if (order.change) order.change->told_at = started.corrected(order.change->told_at);
  look_again(state, id, order);
}

// nullptr where it is unknown, or forgotten.
Order* find(State& state, const ClientOrderId& id) {
  if (const auto open = state.open.find(id); open != state.open.end()) return &open->second;
  const auto closed = state.closed.find(id);
  return closed == state.closed.end() ? nullptr : &closed->second;
}

// How it is told when it is judged; later it may be told otherwise.
void note_trade(State& state, const ExecutionReported& report) {
  if (report.type != ExecutionType::trade || report.execution.empty()) return;
  Order* order = find(state, report.order);
  if (order && !order->judged(report.execution)) order->executions[report.execution] = told(report);
}

void note_dispute(State& state, const Dispute& dispute) {
  if (!state.disputes.insert(dispute).second) return;
  state.disputes_in_order.push_back(dispute);
  if (state.disputes.size() <= BrokerSession::disputes_max) return;
  state.disputes.erase(state.disputes_in_order.front());
  state.disputes_in_order.pop_front();
}

void expect_end(State& state, const ClientOrderId& id, Order& order, Time by) {
  if (!detects_stalled_orders(state.rules) || order.stalled || order.closed()) return;
  order.stalls_at = order.stalls_at == Time{} ? by : std::min(order.stalls_at, by);
  look_again(state, id, order);
}

// Only a broker on a live clock has placements. A simulated venue may need a whole bar.
void expect_end_after(State& state, const ClientOrderId& id, Time request) {
  if (Order* order = find(state, id); order && !order->placements.empty()) expect_end(state, id, *order, request + order_stall_ns);
}

template <class E>
void note(State& state, const E& event) {
  const auto open = state.open.find(event.order);
  Order& order = open != state.open.end() ? open->second : state.closed.at(event.order);
  record(order, event);
  order.asked = state.last_question;
  if (open == state.open.end()) return;
  look_again(state, event.order, order);
  if (!order.closed()) return;
  state.closed.insert(state.open.extract(open));
  keep_closed(state, event.order);
}

}  // namespace

// ---- inputs ----
void BrokerSession::evolve(State& state, const AccountConfigured& account) { state.venue = account.venue; }

void BrokerSession::evolve(State& state, const ProductDefined& product) {
  state.lots[product.product] = {product.lot, multiplier_of(product)};
  state.closed_kept_ns = std::max(dedupe_window_ns, dedupe_ttl_ns(product.dedupe_ttl_days));
}

// The batches of a product and kind are numbered as they form: what is far behind was crossed whole or given back.
void BrokerSession::evolve(State& state, const RiskApproved& approved) {
  const auto& [product, batch_kind, number] = approved.batch;
  state.approvals.insert_or_assign(approved.batch, Approval{approved.buy, approved.sell, approved.expires_at});
  const auto first = state.approvals.lower_bound(BatchId{product, batch_kind, 0});
  const auto last = state.approvals.lower_bound(BatchId{product, batch_kind, number - std::min(number, approvals_kept)});
  state.approvals.erase(first, last);
}

void BrokerSession::evolve(State& state, const CancelRequested& request) {
  for (auto& [id, order] : state.open)
    if (order.batch == request.batch) {
      order.cancel_wanted = true;
      look_again(state, id, order);
    }
}

void BrokerSession::evolve(State& state, const HaltTrading& halt) {
  if (!stops_all(halt)) return;
  for (auto& [id, order] : state.open)
    if (order.opens) {
      order.cancel_wanted = true;
      look_again(state, id, order);
    }
}

void BrokerSession::evolve(State& state, const OrderChangeRequested& request) {
  for (auto& [id, order] : state.open) {
    if (order.batch != request.batch) continue;
    order.change = WantedChange{++order.changes, request.type, request.limit, 0, {}};
    look_again(state, id, order);
  }
}

void BrokerSession::evolve(State& state, const ExecutionReported& report) {
  note_trade(state, report);
  if (report.type != ExecutionType::canceled && report.type != ExecutionType::expired) return;
  state.orphan_stops.erase(report.order);
  if (const auto order = state.open.find(report.order); order != state.open.end())
    order->second.ended_with = report.cumulative_quantity;
}

void BrokerSession::evolve(State& state, const TradeReported& report) { note_trade(state, report.trade); }

void BrokerSession::evolve(State& state, const VenueStateReported& report) {
  if (!report.complete) return;
  state.may_have_orphans = false;
  second_copy::note_report(state, report);
  for (auto orphan = state.orphan_stops.begin(); orphan != state.orphan_stops.end();) {
    const bool is_listed = std::ranges::count(report.open_orders, orphan->first, &ExecutionReported::order) > 0;
    orphan = is_listed ? orphan + 1 : state.orphan_stops.erase(orphan);
  }
  for (const ExecutionReported& listed : report.open_orders)
    if (cancels_orphan_stops(state.rules) && state.restored_since &&
        resting_stops::is_orphan(state, report.account.symbol(), listed, report))
      state.orphan_stops.emplace(listed.order, listed.product);
  for (const ExecutionReported& execution : report.executions | std::views::reverse)  // of two with one id the first is judged
    note_trade(state, execution);
  for (const ExecutionReported& listed : report.open_orders)
    if (const auto order = state.open.find(listed.order); order != state.open.end()) order->second.listed_at = report.at;
}

void BrokerSession::evolve(State& state, const BookFact& split) {
  Time& last = state.last_splits[split.fact->product];
  if (split.fact->effective_at <= last) return;
  last = split.fact->effective_at;
  for (auto& [id, order] : state.open)
    if (order.is_protective() && order.batch.product == split.fact->product)
      order.quantity = stop_quantity_after(*split.fact, order.commanded_at, order.quantity, order.cumulative);
}

void BrokerSession::evolve(State& state, const BrokerTermsReported& terms) {
  state.sender = terms.sender;
  state.order_window_ms = std::clamp<std::int64_t>(terms.order_window_ms, 0, ns_per_day / ns_per_ms);
}

void BrokerSession::evolve(State& state, const FillCorrected& corrected) {
  if (!disputes_changed_fills(state.rules)) return;
  note_dispute(state, {corrected.order, corrected.execution, broker_session::rule::execution_changed});
  if (Order* order = find(state, corrected.order)) record(*order, corrected);
}

void BrokerSession::evolve(State& state, const VenueStateRequested& request) { state.last_question = request.request; }

void BrokerSession::evolve(State& state, const ShardStarted& started) {
  const bool is_new_journal = started.generation != 0 && started.generation != state.generation;
  if (is_new_journal) state.may_have_orphans = true;
  if (is_new_journal || !detects_second_copies(state.rules)) state.copies.since.reset();
  if (started.generation != 0) state.generation = started.generation;
  state.rules = started.rules;
  if (started.live_clock) state.watch_at = started.corrected(state.watch_at);
  else if (boundary::is_future(state.watch_at, started.at)) state.watch_at = boundary::woken_instead(started.at);
  for (auto& [id, order] : state.open) {
    if (started.set_back_ns > 0) set_back_order(state, id, order, started);
    order.cancel_sent = false;
    if (order.change) order.change->tries = 0;
    if (boundary::is_future(order.commanded_at, started.at)) order.commanded_at = started.at;  // else it were on its way for ever
    if (order.standing.status == OrderStatus::unknown) expect_end(state, id, order, started.at);  // its doubt may predate rules 8
  }
}

void BrokerSession::evolve(State& state, const DeadlineReached& reached) {
  if (reached.at == state.watch_at) state.watch_at = {};
}

// ---- its own events ----
void BrokerSession::evolve(State& state, const OrderCommanded& event) {
  const auto approval = state.approvals.find(event.batch);
  const bool opens = approval != state.approvals.end() && approval->second.expires_at != Time{};  // closings never expire
  state.approvals.erase(event.batch);
  forget_older(state, event.commanded_at);
  const auto [it, fresh] = state.open.emplace(event.order, commanded(event));
  it->second.opens = opens;
  TALLY_ASSERT(fresh);
  it->second.asked = state.last_question;
  if (const auto size = state.lots.find(event.batch.product); size != state.lots.end()) {
    it->second.lot = size->second.lot;
    it->second.multiplier = size->second.multiplier;
  }
}

// Of an order that is not open: it was denied, and never commanded.
void BrokerSession::evolve(State& state, const OrderRejected& event) {
  if (state.open.contains(event.order)) return note(state, event);
  state.approvals.erase(event.batch);
  if (state.closed.emplace(event.order, denied(event)).second) keep_closed(state, event.order);
}

void BrokerSession::evolve(State& state, const OrderSubmitted& event) { note(state, event); }
void BrokerSession::evolve(State& state, const OrderFilled& event) { note(state, event); }
void BrokerSession::evolve(State& state, const OrderCancelRejected& event) { note(state, event); }
void BrokerSession::evolve(State& state, const OrderChanged& event) { note(state, event); }

void BrokerSession::evolve(State& state, const OrderCanceled& event) {
  note(state, event);
  const Order& order = *find(state, event.order);
  if (order.is_protective() && !order.cancel_wanted && state.last_question > state.copies.answered)
    state.copies.doubts_stops = detects_second_copies(state.rules) && state.generation != 0;
}

// The other copy may have left stops since the last report.
void BrokerSession::evolve(State& state, const SecondCopyStopped&) {
  state.copies.found.reset();
  state.copies.since.reset();
  state.may_have_orphans = true;
}

void BrokerSession::evolve(State& state, const OrderCancelCommanded& event) {
  if (!state.open.contains(event.order)) return void(state.orphan_stops.emplace(event.order, event.product));
  note(state, event);
  expect_end_after(state, event.order, event.commanded_at);
}

void BrokerSession::evolve(State& state, const OrderChangeCommanded& event) {
  note(state, event);
  expect_end_after(state, event.order, event.commanded_at);
}

// If the order has stalled, a second OrderStalled reports the end of its doubt.
void BrokerSession::evolve(State& state, const OrderAccepted& event) {
  note(state, event);
  const auto open = state.open.find(event.order);
  if (open != state.open.end() && std::exchange(open->second.stalled, false))
    expect_end(state, event.order, open->second, open->second.commanded_at);
}

void BrokerSession::evolve(State& state, const OrderInDoubt& event) {
  note(state, event);
  Order& order = *find(state, event.order);
  expect_end(state, event.order, order, order.commanded_at + answer_wait_ns);
}

void BrokerSession::evolve(State& state, const OrderStalled& event) {
  Order& order = state.open.at(event.order);
  order.stalled = true;
  order.stalls_at = {};
  look_again(state, event.order, order);
}

void BrokerSession::evolve(State& state, const PlacementDecided& decided) {
  Order* order = find(state, decided.order);
  if (order && decided.number == order->placements.size() + 1 && decided.number <= placements_max)
    order->placements.push_back(decided.placement);
  if (order && order->type == OrderType::market) expect_end_after(state, decided.order, order->commanded_at);
}

void BrokerSession::evolve(State& state, const ReportMismatched& event) {
  if (Order* order = find(state, event.order)) record(*order, event);
  note_dispute(state, {event.order, event.execution, event.rule});
}

void BrokerSession::evolve(State&, const VenueStateFolded&) {}

void BrokerSession::evolve(State& state, const AlertTriggered& alert) {
  if (alert.rule != broker_session::rule::order_unanswered) return;
  const auto order = state.open.find(ClientOrderId(alert.subject));
  if (order == state.open.end()) return;
  order->second.told = true;
  look_again(state, order->first, order->second);
}

void BrokerSession::evolve(State& state, const DeadlineSet& set) { state.watch_at = set.at; }

}  // namespace tally
