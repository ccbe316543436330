// State machine for this node's orders at Binance spot. An order consists of parts, each a separate order at the venue, because
// an amendment cancels one part and places the remainder as another. A part's `name` is its client order ID, and its `number` is
// the venue's order ID. Standing::works means open.
//
// Each call appends its output to a Told: reports for the account (`say`), requests to send (`steps`) and alerts (`troubles`).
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
constexpr char number_mark = '#';  // separator in a recorded name: CLIENT_ID#VENUE_ORDER_ID

std::int64_t order_number_in(std::string_view text) {
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// Returns the part's recorded venue order ID, or 0. `venue_order` may belong to any part, so it is used only if there is just
// one.
std::int64_t recorded_number(const DeskOrder& order, const std::string& part, bool only_part) {
  const std::string prefix = part + number_mark;
  for (const std::string& name : order.names)
    if (name.starts_with(prefix)) return order_number_in(std::string_view(name).substr(prefix.size()));
  return only_part ? order_number_in(order.venue_order.text()) : 0;
}

}  // namespace

Quantity Orders::Order::traded() const {
  Quantity sum;
  for (const Part& part : parts) sum += part.traded;
  return sum;
}

std::optional<ClientOrderId> Orders::owner(const std::string& name) const {
  const auto found = names_.find(name);
  return found == names_.end() ? std::nullopt : std::optional(found->second);
}

std::optional<ClientOrderId> Orders::owner(const std::string& symbol, std::int64_t number) const {
  const auto found = numbers_.find({symbol, number});
  return found == numbers_.end() ? std::nullopt : std::optional(found->second);
}

std::string Orders::placed_as(const OrderSeen& order) const {
  const auto id = owner(order.symbol, order.number);
  return id ? std::ranges::find(orders_.at(*id).parts, order.number, &Part::number)->name : order.name;
}

void Orders::record_number(const Order& order, const Part& part, Told& out) {
  if (part.number != 0) out.names.emplace_back(order.command.order, part.name + number_mark + std::to_string(part.number));
}

Orders::Order* Orders::order_of(const std::string& name) {
  const auto found = names_.find(name);
  return found == names_.end() ? nullptr : &orders_.at(found->second);
}

Orders::Part& Orders::part_of(Order& order, const std::string& name) {
  return *std::ranges::find(order.parts, name, &Part::name);
}

ExecutionReported Orders::report(const Order& order, ExecutionType type, Time now) const {
  ExecutionReported out;
  out.order = order.command.order;
  if (const std::int64_t number = order.parts.back().number) out.venue_order = VenueOrderId(std::to_string(number));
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
void Orders::place(const OrderCommanded& command, const std::string& symbol, Time now, Told& out) {
  if (knows(command.order)) return;  // an order is sent at most once
  Order& order = orders_[command.order];
  order.command = command;
  order.symbol = symbol;
  add_part(order, std::string(command.order.text()), command.quantity, now, out);
}

void Orders::add_part(Order& order, std::string name, Quantity quantity, Time now, Told& out) {
  if (order.parts.size() == 1) record_number(order, order.parts.front(), out);
  Part part;
  part.name = std::move(name);
  part.quantity = quantity;
  names_[part.name] = order.command.order;
  order.parts.push_back(std::move(part));
  order.query_attempts = 0;
  order.canceled_at = {};
  order.next_query_at = now + first_status_query_ns;
  const Part& added = order.parts.back();
  out.steps.push_back(
      {Step::Kind::place, order.command.order, order.symbol, added.name, 0, order.parts.size() > 1, order.command, quantity});
}

// Every part starts in doubt, because the previous process may have sent it just before it stopped.
void Orders::restore(const DeskOrder& from, const std::string& symbol, Time now) {
  const auto is_known = [&](const std::string& name) {
    return name.find(number_mark) != std::string::npos || names_.contains(name);
  };
  if (knows(from.command.order) && std::ranges::all_of(from.names, is_known)) return;
  forget(from.command.order);  // another process may have added a replacement part
  Order& order = orders_[from.command.order];
  order.command = from.command;
  order.symbol = symbol;
  order.accepted = !from.venue_order.empty();
  order.sent_elsewhere = from.sent_elsewhere;
  order.next_query_at = now;
  std::vector<std::string> names{std::string(from.command.order.text())};
  for (const std::string& name : from.names)
    if (name.find(number_mark) == std::string::npos && std::ranges::find(names, name) == names.end()) names.push_back(name);
  for (const std::string& name : names) {
    Part part;
    part.name = name;
    part.state = Part::State::sent;
    // The process that sent it may have used a longer recvWindow.
    part.sent_at = std::max(now, from.deadline() + -rules_.recv_window_ms * ns_per_ms);
    part.doubted = true;
    part.number = recorded_number(from, name, names.size() == 1);
    if (part.number != 0) numbers_[{symbol, part.number}] = from.command.order;
    names_[name] = from.command.order;
    order.parts.push_back(std::move(part));
  }
}

void Orders::resume(const ClientOrderId& id, Time now) {
  if (const auto found = orders_.find(id); found != orders_.end()) query_by(found->second, now);
}

void Orders::cancel(const ClientOrderId& id, Time now, Told& out) {
  const auto found = orders_.find(id);
  if (found == orders_.end()) return;
  Order& order = found->second;
  if (order.closed_at) {
    if (order.end) out.say.emplace_back(*order.end);
    return;
  }
  order.cancel_wanted = true;
  order.cancel_refusal.clear();
  cancel_newest_part(order, now, out);
  advance_order(order, now, out);
}

// Requests cancellation of the newest part. An unsent part is cancelled locally at once.
void Orders::cancel_newest_part(Order& order, Time now, Told& out) {
  Part& part = order.parts.back();
  if (part.state == Part::State::ended) return;
  if (part.state == Part::State::unsent) {
    part.state = Part::State::ended;
    part.end = Standing::canceled;
    return;
  }
  order.canceled_at = now;
  query_by(order, now + rules_.answer_within_ms * ns_per_ms);
  out.steps.push_back({Step::Kind::cancel, order.command.order, order.symbol, part.name, part.number});
}

void Orders::change(const OrderChangeCommanded& change, Time now, Told& out) {
  const auto found = orders_.find(change.order);
  if (found == orders_.end()) return;
  Order& order = found->second;
  if (order.change_report && order.change_report->number == change.number)
    out.say.emplace_back(*order.change_report);
  else if (!order.change)
    begin_change(order, change, now, out);  // while an amendment is pending, others are ignored and will be sent again
}

void Orders::begin_change(Order& order, const OrderChangeCommanded& change, Time now, Told& out) {
  order.change = change;
  order.rest_placed = false;
  if (order.closed_at) return report_change(order, false, "the order is no longer open", now, out);
  if (order.command.type == change.type && order.command.limit == change.limit)
    return report_change(order, true, "the order already has these terms", now, out);
  advance_order(order, now, out);
}

// ---- request outcomes ----
void Orders::written(const std::string& name, Time now) {
  Order* const order = order_of(name);
  if (!order) return;
  Part& part = part_of(*order, name);
  part.state = Part::State::sent;
  part.sent_at = now;
  order->next_query_at =
      now + (rules_.answer_within_ms + 1'000) * ns_per_ms;  // a fallback: the response or its timeout comes first
}

void Orders::forget(const ClientOrderId& id) {
  const auto found = orders_.find(id);
  if (found == orders_.end()) return;
  for (const Part& part : found->second.parts) {
    names_.erase(part.name);
    numbers_.erase({found->second.symbol, part.number});
  }
  orders_.erase(found);
}

void Orders::refused(const std::string& name, const std::string& text, Time now, Told& out) {
  Order* const order = order_of(name);
  if (!order) return;
  Part& part = part_of(*order, name);
  if (part.state != Part::State::sent) return;  // an account event has already updated the state
  part.state = Part::State::ended;
  part.end = Standing::rejected;
  part.reason = text;
  advance_order(*order, now, out);
}

void Orders::unanswered(const std::string& name, const std::string& why, Time now, Told& out) {
  Order* const order = order_of(name);
  if (!order || order->closed_at) return;
  Part& part = part_of(*order, name);
  query_by(*order, now + first_status_query_ns);
  if (part.state != Part::State::sent || part.doubted) return;
  part.doubted = true;
  if (!order->accepted) out.say.emplace_back(OrderSendReported{order->command.order, SendOutcome::ambiguous, why});
}

void Orders::cancel_refused(const std::string& name, const std::string& text, Time now) {
  Order* const order = order_of(name);
  if (!order || order->closed_at) return;
  order->cancel_refusal = text;  // a status query will show whether it is filled, closed or unknown
  query_by(*order, now);
}

// Handles the result of a status query.
void Orders::looked(const OrderSeen& found, Time now, Told& out) {
  Order* const order = order_of(found.name);
  if (!order) return;
  order->may_lack_events = false;
  seen(found, {}, now, out);
  if (order->closed_at || order->canceled_at == Time{}) return;
  const Part& part = order->parts.back();
  if (part.name != found.name || part.state != Part::State::works) return;
  const bool lost = now - order->canceled_at >= rules_.answer_within_ms * ns_per_ms;
  if (order->cancel_refusal.empty()) {
    if (lost) cancel_newest_part(*order, now, out);
    return;
  }
  const std::string why = std::exchange(order->cancel_refusal, {});
  order->canceled_at = {};
  if (order->change) report_change(*order, false, why, now, out);
  if (!std::exchange(order->cancel_wanted, false)) return;
  ExecutionReported rejection = report(*order, ExecutionType::cancel_rejected, now);
  rejection.text = why;
  out.say.emplace_back(rejection);
}

std::optional<OrderCommanded> Orders::note_absence(const std::string& name, Time now) {
  Order* const order = order_of(name);
  if (!order || order->closed_at) return std::nullopt;
  order->may_lack_events = false;
  Part& part = part_of(*order, name);
  if (part.state != Part::State::sent) return std::nullopt;
  part.absent = true;
  if (now < grace_end(part)) {
    query_by(*order, grace_end(part));
    return std::nullopt;
  }
  OrderCommanded overdue = order->command;
  if (part.quantity > Quantity{}) overdue.quantity = part.quantity;
  return overdue;
}

void Orders::not_found(const std::string& name, Time now, Told& out) {
  if (!note_absence(name, now)) return;
  Order* const order = order_of(name);
  Part& part = part_of(*order, name);
  part.state = Part::State::ended;
  part.end = Standing::rejected;
  part.reason =
      order_obstacle::text(order_obstacle::not_at_venue, "the venue has no record of the order, and the request has expired");
  advance_order(*order, now, out);
}

// ---- updates from the venue ----
void Orders::seen(const OrderSeen& found, const std::string& reason, Time now, Told& out) {
  const std::string name = placed_as(found);
  Order* const order = order_of(name);
  if (!order) return;
  apply_venue_status(*order, part_of(*order, name), found, reason, now, out);
}

void Orders::apply_venue_status(Order& order, Part& part, const OrderSeen& found, const std::string& reason, Time now,
                                Told& out) {
  part.executed_at_venue = std::max(part.executed_at_venue, found.executed);
  if (part.number == 0) {
    part.number = found.number;
    numbers_[{order.symbol, found.number}] = order.command.order;
    if (order.parts.size() > 1) record_number(order, part, out);
  }
  const bool given_up =
      part.state == Part::State::ended && part.end == Standing::rejected && found.standing != Standing::rejected;
  if (given_up && found.standing == Standing::works) {
    out.troubles.push_back(
        {order.command.order, "the venue accepted an order that was already treated as rejected. The order is being cancelled"});
    out.steps.push_back({Step::Kind::cancel, order.command.order, order.symbol, part.name, part.number});
  }
  if (part.state != Part::State::ended) {
    part.state = found.standing == Standing::works ? Part::State::works : Part::State::ended;
    if (part.state == Part::State::ended) {
      part.end = found.standing;
      part.reason = found.status == "EXPIRED_IN_MATCH"
                        ? "self-trade prevention: the order would have matched another order of this account"
                        : reason;
    }
  }
  advance_order(order, now, out);
}

bool Orders::traded(const TradeSeen& trade, const Message& fill_report, Time now, Told& out) {
  const auto id = owner(trade.symbol, trade.order);
  if (!id) return false;
  Order& order = orders_.at(*id);
  Part& part = *std::ranges::find(order.parts, trade.order, &Part::number);
  if (!part.trades.insert(trade.id).second) return true;
  part.traded += trade.quantity;
  part.executed_at_venue = std::max(part.executed_at_venue, part.traded);
  out.say.emplace_back(fill_report);
  advance_order(order, now, out);
  return true;
}

// Emits the reports and requests that follow from the order's current state, regardless of which event led to it.
void Orders::advance_order(Order& order, Time now, Told& out) {
  if (order.closed_at) return;
  const auto is_known = [](const Part& part) {
    return part.state == Part::State::works ||
           (part.state == Part::State::ended && part.number != 0 && part.end != Standing::rejected);
  };
  if (!order.accepted && std::ranges::any_of(order.parts, is_known)) {
    order.accepted = true;
    out.say.emplace_back(report(order, ExecutionType::accepted, now));
  }
  for (const Part& part : order.parts)
    if (part.traded < part.executed_at_venue) return query_by(order, now + trade_event_wait_ns);
  const Part& last = order.parts.back();
  const bool ended = std::ranges::all_of(order.parts, [](const Part& part) { return part.state == Part::State::ended; });
  if (order.change) return continue_change(order, now, out);
  if (ended) return close(order, now, out);
  if (last.state == Part::State::works) {
    order.query_attempts = 0;
    if (order.canceled_at == Time{}) order.next_query_at = now + rules_.look_every_ms * ns_per_ms;
  }
}

void Orders::continue_change(Order& order, Time now, Told& out) {
  const Part& last = order.parts.back();
  if (order.rest_placed) {
    if (last.state == Part::State::works) return report_change(order, true, {}, now, out);
    if (last.state != Part::State::ended) return;
    report_change(order, last.end != Standing::rejected, last.reason, now, out);
    return close(order, now, out);
  }
  if (last.state == Part::State::works && order.canceled_at == Time{}) return cancel_newest_part(order, now, out);
  if (last.state != Part::State::ended) return;
  const Quantity remaining = order.command.quantity - order.traded();
  if (remaining <= Quantity{} || last.end != Standing::canceled || order.cancel_wanted) {
    report_change(
        order, false,
        remaining <= Quantity{} ? "the order was filled before the amendment" : "the order was closed before the amendment", now,
        out);
    return close(order, now, out);
  }
  order.rest_placed = true;
  order.command.type = order.change->type;
  order.command.limit = order.change->limit;
  add_part(order, std::string(order.command.order.text()) + "_" + std::to_string(order.parts.size() + 1), remaining, now, out);
}

void Orders::report_change(Order& order, bool changed, std::string text, Time now, Told& out) {
  order.change_report = OrderChangeReported{order.command.order, order.change->number, changed, std::move(text), now, account_};
  order.change.reset();
  order.rest_placed = false;
  out.say.emplace_back(*order.change_report);
}

void Orders::close(Order& order, Time now, Told& out) {
  order.closed_at = now;
  if (order.traded() >= order.command.quantity) return;  // the fill reports already close the order
  const Part& last = order.parts.back();
  ExecutionType type = last.end == Standing::expired ? ExecutionType::expired : ExecutionType::canceled;
  // Reported as cancelled, so that a late fill is still allocated to its subscriptions.
  const bool withdrawn = last.absent && order.cancel_wanted;
  if (last.end == Standing::rejected && !order.accepted && !withdrawn) type = ExecutionType::rejected;
  order.end = report(order, type, now);
  order.end->text = last.reason;
  out.say.emplace_back(*order.end);
}

// ---- timers ----
void Orders::due(Time now, Told& out) {
  std::vector<ClientOrderId> old;
  for (auto& [id, order] : orders_) {
    if (order.closed_at && now - *order.closed_at > closed_order_retention_ns) old.push_back(id);
    if (order.closed_at || now < order.next_query_at) continue;
    bool in_doubt = false;
    for (const Part& part : order.parts) {
      if (part.state == Part::State::unsent)
        out.steps.push_back({Step::Kind::place, id, order.symbol, part.name, 0, true, order.command, part.quantity});
      else if (part.state != Part::State::ended)
        out.steps.push_back({Step::Kind::look, id, order.symbol, part.name, part.number});
      if (part.traded < part.executed_at_venue)
        out.steps.push_back({Step::Kind::trades, id, order.symbol, part.name, part.number});
      in_doubt |= part.state == Part::State::sent || part.traded < part.executed_at_venue;
      if (part.state == Part::State::sent && !order.alarmed &&
          now - (part.absent ? grace_end(part) : part.sent_at) > alarm_after_ns) {
        order.alarmed = true;
        out.troubles.push_back({id,
                                "the order's status is unknown: the venue has not acknowledged it, and its records do not "
                                "rule out a fill. Check the order at the venue"});
      }
    }
    const std::int64_t wait = std::min(status_query_interval_max_ns, first_status_query_ns << std::min(order.query_attempts, 8u));
    const bool retries = in_doubt || order.canceled_at != Time{};
    if (retries) ++order.query_attempts;
    order.next_query_at = now + (retries ? wait : rules_.look_every_ms * ns_per_ms);
  }
  for (const ClientOrderId& id : old) forget(id);
}

// Schedules a status query for every open order, because events may have been lost.
void Orders::look_at_all(Time now) {
  for (auto& [id, order] : orders_) {
    if (order.closed_at) continue;
    order.next_query_at = now;
    order.query_attempts = 0;
    order.may_lack_events = true;
  }
}

bool Orders::unsettled(Time now) const {
  constexpr std::int64_t usual_ns = 2 * ns_per_s, brief_ns = 15 * ns_per_s;
  return std::ranges::any_of(orders_, [&](const auto& one) {
    // After a failover, strategies wait for the account state. It must not be delayed by an in-doubt order that another machine
    // sent, or by an order in its grace period.
    const bool waits =
        one.second.sent_elsewhere || (one.second.parts.back().absent && now - one.second.parts.back().sent_at > brief_ns);
    const bool stays_in_doubt = waits && !one.second.accepted && !one.second.may_lack_events;
    if ((one.second.alarmed || stays_in_doubt) && one.second.parts.back().state == Part::State::sent) return false;
    return !one.second.closed_at && (one.second.may_lack_events || std::ranges::any_of(one.second.parts, [&](const Part& part) {
                                       const bool sent =
                                           part.state == Part::State::sent && (part.doubted || now - part.sent_at > usual_ns);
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
