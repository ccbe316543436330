// MemoryDesk stands in for the broker process in tests of the Binance adapter. It records the adapter's reports, and derives
// order states, the position and cash from them.
#include "tests/lib/binance_spot/desk.hpp"

#include <algorithm>

namespace tally::test {

// Receives the adapter's reports.
void MemoryDesk::say(std::vector<Message> reports) {
  const std::lock_guard lock(mutex_);
  for (const Message& message : reports) {
    reported_.push_back(message);
    if (const auto* report = get_if<ExecutionReported>(&message)) {
      apply_report(*report, {});
    } else if (const auto* trade = get_if<TradeReported>(&message)) {
      if (!seen_executions_.contains(trade->trade.execution) && !trade->fee_asset.empty())
        fees_[trade->fee_asset] += trade->fee_amount;
      apply_report(trade->trade, trade->kept);
    } else if (const auto* fact = get_if<VenueFactReported>(&message)) {
      if (!seen_executions_.insert(fact->execution).second) continue;
      cash_ += fact->amount;
      bought_ += fact->quantity;
    }
  }
}

void MemoryDesk::apply_report(const ExecutionReported& report, Quantity fee_in_kind) {
  if (report.type == ExecutionType::trade) {
    if (!apply_new_trade(report, fee_in_kind)) return;
  }
  const auto found = orders_.find(report.order);
  if (found == orders_.end()) {
    ++external_reports_;
    return;
  }
  TrackedOrder& order = found->second;
  if (!report.venue_order.empty()) order.order.venue_order = report.venue_order;
  if (report.type == ExecutionType::trade) order.order.filled += report.last_quantity;
  const bool is_final =
      report.type == ExecutionType::rejected || report.type == ExecutionType::canceled || report.type == ExecutionType::expired;
  if (order.order.filled >= order.order.command.quantity)
    order.end = "filled";
  else if (is_final)
    order.end = boost::describe::enum_to_string(report.type, "?");
  if (is_final) order.text = report.text;
  order.order.closed = !order.end.empty();
}

bool MemoryDesk::apply_new_trade(const ExecutionReported& trade, Quantity fee_in_kind) {
  if (!seen_executions_.insert(trade.execution).second) return false;
  executions_.push_back(trade);
  const Money trade_value = notional(trade.last_price, trade.last_quantity);
  bought_ += (trade.side == Side::buy ? trade.last_quantity : -trade.last_quantity) - fee_in_kind;
  cash_ += (trade.side == Side::buy ? -trade_value : trade_value) - trade.fee;
  return true;
}

std::optional<DeskOrder> MemoryDesk::find(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  for (const auto& [id, tracked] : orders_)
    if (id.text() == name || std::ranges::find(tracked.order.names, name) != tracked.order.names.end()) return tracked.order;
  return std::nullopt;
}

std::vector<DeskOrder> MemoryDesk::open_orders() const {
  const std::lock_guard lock(mutex_);
  std::vector<DeskOrder> open;
  for (const auto& [id, tracked] : orders_)
    if (!tracked.order.closed) open.push_back(tracked.order);
  return open;
}

// Records another client id under which the venue knows the order.
void MemoryDesk::name(const ClientOrderId& order, const std::string& name) {
  const std::lock_guard lock(mutex_);
  orders_.at(order).order.names.push_back(name);
}

std::vector<ExecutionReported> MemoryDesk::executions(Time from) const {
  const std::lock_guard lock(mutex_);
  std::vector<ExecutionReported> found;
  for (const ExecutionReported& one : executions_)
    if (one.at >= from) found.push_back(one);
  return found;
}

void MemoryDesk::connected(bool is_up, const std::string&) {
  const std::lock_guard lock(mutex_);
  connected_ = is_up;
}

void MemoryDesk::note(std::string_view rule, Severity, std::string, std::string) {
  const std::lock_guard lock(mutex_);
  notes_.emplace_back(rule);
}

void MemoryDesk::record(const OrderCommanded& order) {
  const std::lock_guard lock(mutex_);
  orders_[order.order].order.command = order;
  if (preassigns_placements)
    orders_[order.order].order.placements.push_back({std::string(order.order.text()), now() + ns_per_s, {}});
}

void MemoryDesk::record(const OrderChangeCommanded& change) {
  const std::lock_guard lock(mutex_);
  ++orders_.at(change.order).order.changes;
}

bool MemoryDesk::is_connected() const {
  const std::lock_guard lock(mutex_);
  return connected_;
}
std::string MemoryDesk::final_status_of(const ClientOrderId& order) const {
  const std::lock_guard lock(mutex_);
  return orders_.at(order).end;
}
std::string MemoryDesk::final_message_of(const ClientOrderId& order) const {
  const std::lock_guard lock(mutex_);
  return orders_.at(order).text;
}
bool MemoryDesk::accepted(const ClientOrderId& order) const {
  const std::lock_guard lock(mutex_);
  return !orders_.at(order).order.venue_order.empty();
}
Quantity MemoryDesk::filled(const ClientOrderId& order) const {
  const std::lock_guard lock(mutex_);
  return orders_.at(order).order.filled;
}
std::size_t MemoryDesk::alert_count(std::string_view rule) const {
  const std::lock_guard lock(mutex_);
  return static_cast<std::size_t>(std::ranges::count(notes_, rule));
}
std::size_t MemoryDesk::external_reports() const {
  const std::lock_guard lock(mutex_);
  return external_reports_;
}
Quantity MemoryDesk::bought() const {
  const std::lock_guard lock(mutex_);
  return bought_;
}
Money MemoryDesk::cash() const {
  const std::lock_guard lock(mutex_);
  return cash_;
}
Money MemoryDesk::fees_in(const std::string& asset) const {
  const std::lock_guard lock(mutex_);
  const auto found = fees_.find(asset);
  return found == fees_.end() ? Money{} : found->second;
}

std::size_t MemoryDesk::count(const std::function<bool(const Message&)>& predicate) const {
  const std::lock_guard lock(mutex_);
  return static_cast<std::size_t>(std::ranges::count_if(reported_, predicate));
}
std::size_t MemoryDesk::cancel_refusals() const {
  return count([](const Message& message) {
    const auto* report = get_if<ExecutionReported>(&message);
    return report && report->type == ExecutionType::cancel_rejected;
  });
}

std::vector<OrderChangeReported> MemoryDesk::changes() const {
  const std::lock_guard lock(mutex_);
  std::vector<OrderChangeReported> found;
  for (const Message& message : reported_)
    if (const auto* change = get_if<OrderChangeReported>(&message)) found.push_back(*change);
  return found;
}
std::optional<VenueStateReported> MemoryDesk::state() const {
  const std::lock_guard lock(mutex_);
  for (auto message = reported_.rbegin(); message != reported_.rend(); ++message)
    if (const auto* state = get_if<VenueStateReported>(&*message)) return *state;
  return std::nullopt;
}
std::optional<InstrumentReported> MemoryDesk::instrument() const {
  const std::lock_guard lock(mutex_);
  for (auto message = reported_.rbegin(); message != reported_.rend(); ++message)
    if (const auto* instrument = get_if<InstrumentReported>(&*message)) return *instrument;
  return std::nullopt;
}

}  // namespace tally::test
