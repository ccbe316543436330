// State machine for this node's orders at Binance spot. An order consists of parts, each a separate order at the venue, because
// an amendment cancels one part and places the remainder as another.
//
// Each call appends its effects to `out`: reports for the account, requests to send, and alerts.
#include "venues/binance_spot/orders.hpp"

#include <algorithm>
#include <charconv>

#include "messages/order_obstacle.hpp"

namespace tally::binance_spot {
namespace {

// Wait for the trade events of a fill that a response has reported.
constexpr std::int64_t trade_event_wait_ns = 500 * ns_per_ms;
constexpr std::int64_t first_status_query_ns = 250 * ns_per_ms, status_query_interval_max_ns = 30 * ns_per_s;
constexpr std::int64_t alarm_after_ns = 30 * ns_per_s;
constexpr std::int64_t closed_order_retention_ns = ns_per_day;
constexpr char venue_id_separator = '#';  // separates the two IDs in a recorded string: CLIENT_ID#VENUE_ORDER_ID

void add_account_report(OrderEffects& out, Message report) { out.say.push_back(std::move(report)); }

void add_operator_alert(OrderEffects& out, OrderAlert alert) { out.troubles.push_back(std::move(alert)); }

std::int64_t parse_venue_id(std::string_view text) {
  std::int64_t venue_id = 0;
  std::from_chars(text.data(), text.data() + text.size(), venue_id);
  return venue_id;
}

// Returns the part's recorded venue order ID, or 0. `venue_order` may belong to any part, so it is used only if there is just
// one.
std::int64_t recorded_venue_id(const DeskOrder& order, const std::string& part, bool only_part) {
  const std::string prefix = part + venue_id_separator;
  for (const std::string& client_id : order.names)
    if (client_id.starts_with(prefix)) return parse_venue_id(std::string_view(client_id).substr(prefix.size()));
  return only_part ? parse_venue_id(order.venue_order.text()) : 0;
}

}  // namespace

Quantity Orders::Order::traded() const {
  Quantity sum;
  for (const Part& part : parts) sum += part.traded;
  return sum;
}

std::optional<ClientOrderId> Orders::owner(const std::string& client_id) const {
  const auto found = by_client_id_.find(client_id);
  return found == by_client_id_.end() ? std::nullopt : std::optional(found->second);
}

std::optional<ClientOrderId> Orders::owner(const std::string& symbol, std::int64_t venue_id) const {
  const auto found = by_venue_id_.find({symbol, venue_id});
  return found == by_venue_id_.end() ? std::nullopt : std::optional(found->second);
}

std::string Orders::placed_as(const OrderSeen& order) const {
  const auto id = owner(order.symbol, order.number);
  return id ? std::ranges::find(orders_.at(*id).parts, order.number, &Part::venue_id)->client_id : order.name;
}

void Orders::record_venue_id(const Order& order, const Part& part, OrderEffects& out) {
  if (part.venue_id != 0)
    out.names.emplace_back(order.command.order, part.client_id + venue_id_separator + std::to_string(part.venue_id));
}

Orders::Order* Orders::order_of(const std::string& client_id) {
  const auto found = by_client_id_.find(client_id);
  return found == by_client_id_.end() ? nullptr : &orders_.at(found->second);
}

Orders::Part& Orders::part_of(Order& order, const std::string& client_id) {
  return *std::ranges::find(order.parts, client_id, &Part::client_id);
}

ExecutionReported Orders::report(const Order& order, ExecutionType type, Time now) const {
  ExecutionReported out;
  out.order = order.command.order;
  if (const std::int64_t venue_id = order.parts.back().venue_id) out.venue_order = VenueOrderId(std::to_string(venue_id));
  out.type = type;
  out.product = order.command.batch.product;
  out.side = order.command.side;
  out.cumulative_quantity = order.traded();
  out.leaves_quantity = std::max(Quantity{}, order.command.quantity - out.cumulative_quantity);
  out.at = now;
  out.account = account_;
  return out;
}

// ---- commands from the account ----
void Orders::place(const OrderCommanded& command, const std::string& symbol, Time now, OrderEffects& out) {
  if (knows(command.order)) return;  // an order is sent at most once
  Order& order = orders_[command.order];
  order.command = command;
  order.symbol = symbol;
  add_part(order, std::string(command.order.text()), command.quantity, now, out);
}

void Orders::add_part(Order& order, std::string client_id, Quantity quantity, Time now, OrderEffects& out) {
  if (order.parts.size() == 1) record_venue_id(order, order.parts.front(), out);
  Part part;
  part.client_id = std::move(client_id);
  part.quantity = quantity;
  by_client_id_[part.client_id] = order.command.order;
  order.parts.push_back(std::move(part));
  order.query_attempts = 0;
  order.cancel_sent_at = {};
  order.next_query_at = now + first_status_query_ns;
  const Part& added = order.parts.back();
  out.steps.push_back({Step::Kind::place, order.command.order, order.symbol, added.client_id, 0, order.parts.size() > 1,
                       order.command, quantity});
}

// Every part starts in doubt, because the previous process may have sent it just before it stopped.
void Orders::restore(const DeskOrder& recorded, const std::string& symbol, Time now) {
  const auto is_known = [&](const std::string& client_id) {
    return client_id.find(venue_id_separator) != std::string::npos || by_client_id_.contains(client_id);
  };
  if (knows(recorded.command.order) && std::ranges::all_of(recorded.names, is_known)) return;
  forget(recorded.command.order);  // another process may have added a replacement part
  Order& order = orders_[recorded.command.order];
  order.command = recorded.command;
  order.symbol = symbol;
  order.accepted = !recorded.venue_order.empty();
  order.sent_elsewhere = recorded.sent_elsewhere;
  order.next_query_at = now;
  std::vector<std::string> client_ids{std::string(recorded.command.order.text())};
  for (const std::string& client_id : recorded.names)
    if (client_id.find(venue_id_separator) == std::string::npos && std::ranges::find(client_ids, client_id) == client_ids.end())
      client_ids.push_back(client_id);
  for (const std::string& client_id : client_ids) {
    Part part;
    part.client_id = client_id;
    part.state = Part::State::sent;
    // The process that sent it may have used a longer recvWindow.
    part.sent_at = std::max(now, recorded.deadline() + -rules_.recv_window_ms * ns_per_ms);
    part.is_in_doubt = true;
    part.venue_id = recorded_venue_id(recorded, client_id, client_ids.size() == 1);
    if (part.venue_id != 0) by_venue_id_[{symbol, part.venue_id}] = recorded.command.order;
    by_client_id_[client_id] = recorded.command.order;
    order.parts.push_back(std::move(part));
  }
}

void Orders::resume(const ClientOrderId& id, Time now) {
  if (const auto found = orders_.find(id); found != orders_.end()) schedule_query(found->second, now);
}

void Orders::cancel(const ClientOrderId& id, Time now, OrderEffects& out) {
  const auto found = orders_.find(id);
  if (found == orders_.end()) return;
  Order& order = found->second;
  if (order.closed_at) {
    if (order.final_report) add_account_report(out, *order.final_report);
    return;
  }
  order.cancel_requested = true;
  order.cancel_refusal.clear();
  cancel_newest_part(order, now, out);
  advance_order(order, now, out);
}

// Requests cancellation of the newest part. An unsent part is cancelled locally at once.
void Orders::cancel_newest_part(Order& order, Time now, OrderEffects& out) {
  Part& part = order.parts.back();
  if (part.state == Part::State::ended) return;
  if (part.state == Part::State::unsent) {
    part.state = Part::State::ended;
    part.final_status = SpotOrderStatus::canceled;
    return;
  }
  order.cancel_sent_at = now;
  schedule_query(order, now + rules_.answer_within_ms * ns_per_ms);
  out.steps.push_back({Step::Kind::cancel, order.command.order, order.symbol, part.client_id, part.venue_id});
}

void Orders::change(const OrderChangeCommanded& change, Time now, OrderEffects& out) {
  const auto found = orders_.find(change.order);
  if (found == orders_.end()) return;
  Order& order = found->second;
  if (order.change_report && order.change_report->number == change.number)
    add_account_report(out, *order.change_report);
  else if (!order.change)
    begin_change(order, change, now, out);  // while an amendment is pending, others are ignored and will be sent again
}

void Orders::begin_change(Order& order, const OrderChangeCommanded& change, Time now, OrderEffects& out) {
  order.change = change;
  order.remainder_placed = false;
  if (order.closed_at) return report_change(order, false, "the order is no longer open", now, out);
  if (order.command.type == change.type && order.command.limit == change.limit)
    return report_change(order, true, "the order already has these terms", now, out);
  advance_order(order, now, out);
}

// ---- request outcomes ----
void Orders::on_sent(const std::string& client_id, Time now) {
  Order* const order = order_of(client_id);
  if (!order) return;
  Part& part = part_of(*order, client_id);
  part.state = Part::State::sent;
  part.sent_at = now;
  order->next_query_at =
      now + (rules_.answer_within_ms + 1'000) * ns_per_ms;  // a fallback: the response or its timeout comes first
}

void Orders::forget(const ClientOrderId& id) {
  const auto found = orders_.find(id);
  if (found == orders_.end()) return;
  for (const Part& part : found->second.parts) {
    by_client_id_.erase(part.client_id);
    by_venue_id_.erase({found->second.symbol, part.venue_id});
  }
  orders_.erase(found);
}

void Orders::refused(const std::string& client_id, const std::string& text, Time now, OrderEffects& out) {
  Order* const order = order_of(client_id);
  if (!order) return;
  Part& part = part_of(*order, client_id);
  if (part.state != Part::State::sent) return;  // an account event has already updated the state
  part.state = Part::State::ended;
  part.final_status = SpotOrderStatus::rejected;
  part.reason = text;
  advance_order(*order, now, out);
}

void Orders::unanswered(const std::string& client_id, const std::string& why, Time now, OrderEffects& out) {
  Order* const order = order_of(client_id);
  if (!order || order->closed_at) return;
  Part& part = part_of(*order, client_id);
  schedule_query(*order, now + first_status_query_ns);
  if (part.state != Part::State::sent || part.is_in_doubt) return;
  part.is_in_doubt = true;
  if (!order->accepted) add_account_report(out, OrderSendReported{order->command.order, SendOutcome::ambiguous, why});
}

void Orders::cancel_refused(const std::string& client_id, const std::string& text, Time now) {
  Order* const order = order_of(client_id);
  if (!order || order->closed_at) return;
  order->cancel_refusal = text;  // a status query will show whether it is filled, closed or unknown
  schedule_query(*order, now);
}

void Orders::on_status_result(const OrderSeen& found, Time now, OrderEffects& out) {
  Order* const order = order_of(found.name);
  if (!order) return;
  order->may_lack_events = false;
  on_order_update(found, {}, now, out);
  if (order->closed_at || order->cancel_sent_at == Time{}) return;
  const Part& part = order->parts.back();
  if (part.client_id != found.name || part.state != Part::State::open) return;
  const bool cancel_timed_out = now - order->cancel_sent_at >= rules_.answer_within_ms * ns_per_ms;
  if (order->cancel_refusal.empty()) {
    if (cancel_timed_out) cancel_newest_part(*order, now, out);
    return;
  }
  const std::string why = std::exchange(order->cancel_refusal, {});
  order->cancel_sent_at = {};
  if (order->change) report_change(*order, false, why, now, out);
  if (!std::exchange(order->cancel_requested, false)) return;
  ExecutionReported rejection = report(*order, ExecutionType::cancel_rejected, now);
  rejection.text = why;
  add_account_report(out, rejection);
}

std::optional<OrderCommanded> Orders::note_absence(const std::string& client_id, Time now) {
  Order* const order = order_of(client_id);
  if (!order || order->closed_at) return std::nullopt;
  order->may_lack_events = false;
  Part& part = part_of(*order, client_id);
  if (part.state != Part::State::sent) return std::nullopt;
  part.absent = true;
  if (now < grace_end(part)) {
    schedule_query(*order, grace_end(part));
    return std::nullopt;
  }
  OrderCommanded overdue = order->command;
  if (part.quantity > Quantity{}) overdue.quantity = part.quantity;
  return overdue;
}

void Orders::not_found(const std::string& client_id, Time now, OrderEffects& out) {
  if (!note_absence(client_id, now)) return;
  Order* const order = order_of(client_id);
  Part& part = part_of(*order, client_id);
  part.state = Part::State::ended;
  part.final_status = SpotOrderStatus::rejected;
  part.reason =
      order_obstacle::text(order_obstacle::not_at_venue, "the venue has no record of the order, and the request has expired");
  advance_order(*order, now, out);
}

// ---- updates from the venue ----
void Orders::on_order_update(const OrderSeen& found, const std::string& reason, Time now, OrderEffects& out) {
  const std::string client_id = placed_as(found);
  Order* const order = order_of(client_id);
  if (!order) return;
  apply_venue_status(*order, part_of(*order, client_id), found, reason, now, out);
}

void Orders::apply_venue_status(Order& order, Part& part, const OrderSeen& found, const std::string& reason, Time now,
                                OrderEffects& out) {
  part.executed_at_venue = std::max(part.executed_at_venue, found.executed);
  if (part.venue_id == 0) {
    part.venue_id = found.number;
    by_venue_id_[{order.symbol, found.number}] = order.command.order;
    if (order.parts.size() > 1) record_venue_id(order, part, out);
  }
  const bool given_up = part.state == Part::State::ended && part.final_status == SpotOrderStatus::rejected &&
                        found.standing != SpotOrderStatus::rejected;
  if (given_up && found.standing == SpotOrderStatus::open) {
    add_operator_alert(out, {order.command.order,
                             "the venue accepted an order that was already treated as rejected. The order is being cancelled"});
    out.steps.push_back({Step::Kind::cancel, order.command.order, order.symbol, part.client_id, part.venue_id});
  }
  if (part.state != Part::State::ended) {
    part.state = found.standing == SpotOrderStatus::open ? Part::State::open : Part::State::ended;
    if (part.state == Part::State::ended) {
      part.final_status = found.standing;
      part.reason = found.status == "EXPIRED_IN_MATCH"
                        ? "self-trade prevention: the order would have matched another order of this account"
                        : reason;
    }
  }
  advance_order(order, now, out);
}

bool Orders::traded(const TradeSeen& trade, const Message& fill_report, Time now, OrderEffects& out) {
  const auto id = owner(trade.symbol, trade.order);
  if (!id) return false;
  Order& order = orders_.at(*id);
  Part& part = *std::ranges::find(order.parts, trade.order, &Part::venue_id);
  if (!part.trades.insert(trade.id).second) return true;
  part.traded += trade.quantity;
  part.executed_at_venue = std::max(part.executed_at_venue, part.traded);
  add_account_report(out, fill_report);
  advance_order(order, now, out);
  return true;
}

// Emits the reports and requests that follow from the order's current state, regardless of which event led to it.
void Orders::advance_order(Order& order, Time now, OrderEffects& out) {
  if (order.closed_at) return;
  const auto is_known = [](const Part& part) {
    return part.state == Part::State::open ||
           (part.state == Part::State::ended && part.venue_id != 0 && part.final_status != SpotOrderStatus::rejected);
  };
  if (!order.accepted && std::ranges::any_of(order.parts, is_known)) {
    order.accepted = true;
    add_account_report(out, report(order, ExecutionType::accepted, now));
  }
  for (const Part& part : order.parts)
    if (part.traded < part.executed_at_venue) return schedule_query(order, now + trade_event_wait_ns);
  const Part& last = order.parts.back();
  const bool ended = std::ranges::all_of(order.parts, [](const Part& part) { return part.state == Part::State::ended; });
  if (order.change) return continue_change(order, now, out);
  if (ended) return close(order, now, out);
  if (last.state == Part::State::open) {
    order.query_attempts = 0;
    if (order.cancel_sent_at == Time{}) order.next_query_at = now + rules_.look_every_ms * ns_per_ms;
  }
}

void Orders::continue_change(Order& order, Time now, OrderEffects& out) {
  const Part& last = order.parts.back();
  if (order.remainder_placed) {
    if (last.state == Part::State::open) return report_change(order, true, {}, now, out);
    if (last.state != Part::State::ended) return;
    report_change(order, last.final_status != SpotOrderStatus::rejected, last.reason, now, out);
    return close(order, now, out);
  }
  if (last.state == Part::State::open && order.cancel_sent_at == Time{}) return cancel_newest_part(order, now, out);
  if (last.state != Part::State::ended) return;
  const Quantity remaining = order.command.quantity - order.traded();
  if (remaining <= Quantity{} || last.final_status != SpotOrderStatus::canceled || order.cancel_requested) {
    report_change(
        order, false,
        remaining <= Quantity{} ? "the order was filled before the amendment" : "the order was closed before the amendment", now,
        out);
    return close(order, now, out);
  }
  order.remainder_placed = true;
  order.command.type = order.change->type;
  order.command.limit = order.change->limit;
  add_part(order, std::string(order.command.order.text()) + "_" + std::to_string(order.parts.size() + 1), remaining, now, out);
}

void Orders::report_change(Order& order, bool changed, std::string text, Time now, OrderEffects& out) {
  order.change_report = OrderChangeReported{order.command.order, order.change->number, changed, std::move(text), now, account_};
  order.change.reset();
  order.remainder_placed = false;
  add_account_report(out, *order.change_report);
}

void Orders::close(Order& order, Time now, OrderEffects& out) {
  order.closed_at = now;
  if (order.traded() >= order.command.quantity) return;  // the fill reports already close the order
  const Part& last = order.parts.back();
  ExecutionType type = last.final_status == SpotOrderStatus::expired ? ExecutionType::expired : ExecutionType::canceled;
  // Reported as cancelled, so that a late fill is still allocated to its subscriptions.
  const bool withdrawn = last.absent && order.cancel_requested;
  if (last.final_status == SpotOrderStatus::rejected && !order.accepted && !withdrawn) type = ExecutionType::rejected;
  order.final_report = report(order, type, now);
  order.final_report->text = last.reason;
  add_account_report(out, *order.final_report);
}

// ---- timers ----
void Orders::run_timers(Time now, OrderEffects& out) {
  std::vector<ClientOrderId> expired;
  for (auto& [id, order] : orders_) {
    if (order.closed_at && now - *order.closed_at > closed_order_retention_ns) expired.push_back(id);
    if (order.closed_at || now < order.next_query_at) continue;
    bool in_doubt = false;
    for (const Part& part : order.parts) {
      if (part.state == Part::State::unsent)
        out.steps.push_back({Step::Kind::place, id, order.symbol, part.client_id, 0, true, order.command, part.quantity});
      else if (part.state != Part::State::ended)
        out.steps.push_back({Step::Kind::status, id, order.symbol, part.client_id, part.venue_id});
      if (part.traded < part.executed_at_venue)
        out.steps.push_back({Step::Kind::trades, id, order.symbol, part.client_id, part.venue_id});
      in_doubt |= part.state == Part::State::sent || part.traded < part.executed_at_venue;
      if (part.state == Part::State::sent && !order.alarmed &&
          now - (part.absent ? grace_end(part) : part.sent_at) > alarm_after_ns) {
        order.alarmed = true;
        add_operator_alert(out, {id,
                                 "the order's status is unknown: the venue has not acknowledged it, and its records do not "
                                 "rule out a fill. Check the order at the venue"});
      }
    }
    const std::int64_t wait = std::min(status_query_interval_max_ns, first_status_query_ns << std::min(order.query_attempts, 8u));
    const bool retries = in_doubt || order.cancel_sent_at != Time{};
    if (retries) ++order.query_attempts;
    order.next_query_at = now + (retries ? wait : rules_.look_every_ms * ns_per_ms);
  }
  for (const ClientOrderId& id : expired) forget(id);
}

// Schedules a status query for every open order, because events may have been lost.
void Orders::query_all_open(Time now) {
  for (auto& [id, order] : orders_) {
    if (order.closed_at) continue;
    order.next_query_at = now;
    order.query_attempts = 0;
    order.may_lack_events = true;
  }
}

bool Orders::unsettled(Time now) const {
  constexpr std::int64_t normal_response_ns = 2 * ns_per_s, absence_wait_ns = 15 * ns_per_s;
  return std::ranges::any_of(orders_, [&](const auto& one) {
    // After a failover, strategies wait for the account state. It must not be delayed by an in-doubt order that another machine
    // sent, or by an order in its grace period.
    const bool resolves_slowly =
        one.second.sent_elsewhere || (one.second.parts.back().absent && now - one.second.parts.back().sent_at > absence_wait_ns);
    const bool stays_in_doubt = resolves_slowly && !one.second.accepted && !one.second.may_lack_events;
    if ((one.second.alarmed || stays_in_doubt) && one.second.parts.back().state == Part::State::sent) return false;
    return !one.second.closed_at && (one.second.may_lack_events || std::ranges::any_of(one.second.parts, [&](const Part& part) {
                                       const bool sent = part.state == Part::State::sent &&
                                                         (part.is_in_doubt || now - part.sent_at > normal_response_ns);
                                       return sent || part.traded < part.executed_at_venue;
                                     }));
  });
}

std::vector<ExecutionReported> Orders::open(Time now) const {
  std::vector<ExecutionReported> reports;
  for (const auto& [id, order] : orders_)
    if (!order.closed_at && order.accepted) reports.push_back(report(order, ExecutionType::status, now));
  return reports;
}

}  // namespace tally::binance_spot
