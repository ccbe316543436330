// Forwards a FIX broker's order reports to the BrokerDesk, which records orders and fills and passes them to the account.
#include "venues/fix/fix_report_handler.hpp"

#include <algorithm>

#include "messages/codes.hpp"
#include "venues/fix/fix_values.hpp"

namespace tally {

std::optional<DeskOrder> FixReportHandler::find(const FixReport& report) const {
  for (const std::string& cl_ord_id : {report.id, report.original})
    if (!cl_ord_id.empty())
      if (auto order = desk_.find(cl_ord_id)) return order;
  if (report.venue_order.empty() || report.venue_order == "NONE" || report.venue_order == "0") return std::nullopt;
  const auto id = fix_id<VenueOrderId>(report.venue_order);
  for (DeskOrder& order : desk_.open_orders())
    if (order.venue_order == id) return std::move(order);
  return std::nullopt;
}

void FixReportHandler::report(const FixReport& report, bool from_drop_copy) {
  const std::optional<DeskOrder> order = find(report);
  if (!order) {
    // Fills resent after a logon may arrive before a new desk record has been restored from the account's journal.
    DeskOrder unrecorded;
    unrecorded.command.order = own_order_id_in(report.id);
    unrecorded.command.batch.product = encoder_.product_of(report.symbol);
    if (unrecorded.command.order.empty() || unrecorded.command.batch.product.empty() || !report.trade())
      return on_external_order(report);
    unrecorded.command.side = report.side;
    unrecorded.command.account = desk_.account();
    if (!report.needs_totals || report.last_quantity == report.cumulative) book_fill(report, unrecorded);
    return;
  }
  const ClientOrderId& id = order->command.order;
  if (report.trade()) return on_fill(report, *order);
  if (report.type == 'G' || report.type == 'H') return on_trade_revision(with_fees(report, order->command.batch.product), *order);
  if (from_drop_copy && (order->closed || !report.ended())) return;
  switch (report.type) {  // ExecType (150)
    case '0':             // new
    case 'L':             // triggered
      return forward_report(to_execution_report(report, ExecutionType::accepted, *order));
    case '5': {  // replaced
      set_current_cl_ord_id(id, report.id);
      if (const auto number = change_number(id, report.id)) changed(id, *number, true, report.text, report.at);
      return;
    }
    case '4':  // cancelled
    case 'C':  // expired
      return ended(report, *order);
    case '3':  // done for day: a GTC order stays open
      if (order->command.time_in_force == TimeInForce::day) ended(report, *order);
      return;
    case '8':
      return on_rejected(report, *order);
    case 'D':
      return on_restated(report, *order);
    default:
      return;  // pending, stopped, suspended or calculated: a later report has the outcome
  }
}

FixReport FixReportHandler::with_fees(FixReport report, const ProductId& product) const {
  const std::vector<ProductDefined>& products = desk_.products();
  const auto defined = std::ranges::find(products, product, &ProductDefined::product);
  compute_fees(report, defined == products.end() ? Multiplier{} : multiplier_of(*defined));
  return report;
}

void FixReportHandler::book_fill(FixReport report, const DeskOrder& order) {
  const std::lock_guard lock(fill_mutex_);
  if (report.needs_totals) {
    std::vector<ExecutionReported> earlier = desk_.executions({});
    std::erase_if(earlier, [&](const ExecutionReported& fill) { return fill.order != order.command.order; });
    if (*report.cumulative <= order.filled || !derive_fill(report, earlier)) return;
  }
  desk_.say(to_fill_messages(with_fees(std::move(report), order.command.batch.product), order));
}

void FixReportHandler::on_fill(const FixReport& report, const DeskOrder& order) {
  book_fill(report, order);
  if (report.status != '2') return;
  // If the broker reports Filled below our quantity, it has reduced the order. No more fills will come, so close it.
  const std::optional<DeskOrder> updated = desk_.find(std::string(order.command.order.text()));
  if (updated && !updated->closed && updated->leaves() > Quantity{} && report.cumulative == updated->filled)
    ended(report, *updated);
  if (!updated || updated->closed) forget(order.command.order);
}

void FixReportHandler::ended(const FixReport& report, const DeskOrder& order) {
  const bool expired = report.status == 'C' || report.status == '3' || report.type == 'C' || report.type == '3';
  forward_report(to_execution_report(report, expired ? ExecutionType::expired : ExecutionType::canceled, order));
  forget(order.command.order);
}

void FixReportHandler::on_rejected(const FixReport& report, const DeskOrder& order) {
  const ClientOrderId& id = order.command.order;
  if (const auto number = change_number(id, report.id)) return changed(id, *number, false, report.text, report.at);
  if (report.id != id.text()) return forward_report(to_execution_report(report, ExecutionType::cancel_rejected, order));
  constexpr int duplicate = 6;  // the broker already has this ClOrdID, so our order may be open
  if (report.reason == duplicate) return request_inquiry();
  forward_report(to_execution_report(report, ExecutionType::rejected, order));
  forget(id);
}

void FixReportHandler::on_restated(const FixReport& report, const DeskOrder& order) {
  if (report.ended()) return ended(report, order);
  desk_.note(Code::ORDER_RESTATED, Severity::warning, std::string(order.command.order.text()),
             "the broker restated the order: " + report.text);
  request_inquiry();
}

void FixReportHandler::cancel_refused(const FixMessage& message) {
  FixReport refusal;
  refusal.id = message.text(11);
  refusal.original = message.text(41);
  refusal.venue_order = message.text(37);
  refusal.text = message.text(58).empty() ? "broker reason code " + message.text(102) : message.text(58);
  refusal.at = desk_.now();
  const std::optional<DeskOrder> order = find(refusal);
  if (!order) return;
  const ClientOrderId& id = order->command.order;
  const std::string reason = message.text(102);
  if (const auto number = change_number(id, refusal.id))
    changed(id, *number, false, refusal.text, refusal.at);
  else if (reason != "3")
    forward_report(to_execution_report(refusal, ExecutionType::cancel_rejected, *order));  // 3: another cancel is under way
  if (reason == "0" || reason == "1") request_inquiry();                                   // too late, or unknown
}

bool FixReportHandler::request_refused(const FixMessage& request, const std::string& reason) {
  FixReport refusal;
  refusal.id = request.text(11);
  refusal.text = reason;
  refusal.at = desk_.now();
  const std::optional<DeskOrder> order = find(refusal);
  if (!order || order->closed) return false;
  const bool acknowledged = !order->venue_order.empty() || order->filled > Quantity{};
  if (request.type == "D" && acknowledged) return false;
  on_rejected(refusal, *order);
  return true;
}

// ---- trade corrections and busts ----
std::optional<ExecutionReported> FixReportHandler::original_trade(const FixReport& revision, const DeskOrder& order) const {
  std::string execution_id(fix_id<ExecutionId>(revision.reference).text());
  {
    const std::lock_guard lock(mutex_);
    if (const auto found = corrected_.find(revision.reference); found != corrected_.end()) execution_id = found->second.text();
  }
  for (const ExecutionReported& trade : desk_.executions({})) {
    if (trade.type != ExecutionType::trade || trade.order != order.command.order) continue;
    if (trade.execution.text() == execution_id) return trade;
    if (settings_.daily_execution_ids && trade.execution.text().ends_with(":" + execution_id)) return trade;
  }
  return std::nullopt;
}

void FixReportHandler::on_trade_revision(const FixReport& report, const DeskOrder& order) {
  const std::optional<ExecutionReported> trade = original_trade(report, order);
  TradeRevisionReported revision;
  revision.order = order.command.order;
  revision.execution = trade ? trade->execution : fix_id<ExecutionId>(report.reference);
  revision.revision = fix_id<ExecutionId>(report.execution);
  revision.text = report.text;
  revision.at = report.at;
  revision.account = order.command.account;
  if (report.type == 'H') return desk_.say({Message(revision)});
  // The original fill was missed. Book the correction under its ID, so that a late original is dropped as a duplicate.
  if (!trade) {
    FixReport missed = report;
    missed.execution = report.reference;
    return desk_.say(to_fill_messages(missed, order));
  }
  if (report.last_quantity == trade->last_quantity || report.last_quantity == Quantity{}) {
    {
      const std::lock_guard lock(mutex_);
      if (corrected_.size() < remembered_max) corrected_.emplace(report.execution, trade->execution);
    }
    revision.price = report.last_price;
    return desk_.say({Message(revision)});
  }
  std::vector<Message> messages{Message(revision)};  // the quantity changed: bust the original and book a new fill
  for (Message& one : to_fill_messages(report, order)) messages.push_back(std::move(one));
  desk_.say(std::move(messages));
}

// ---- amendments ----
std::string FixReportHandler::current_name(const DeskOrder& order) const {
  const std::lock_guard lock(mutex_);
  const auto found = current_ids_.find(order.command.order);
  return found == current_ids_.end() ? std::string(order.command.order.text()) : found->second;
}

void FixReportHandler::set_current_cl_ord_id(const ClientOrderId& order, const std::string& cl_ord_id) {
  if (cl_ord_id != order.text() && !change_number(order, cl_ord_id)) return;  // ignore the ClOrdID of a cancel
  const std::lock_guard lock(mutex_);
  current_ids_[order] = cl_ord_id;
}

void FixReportHandler::expect_change(const ClientOrderId& order, std::uint32_t number, std::uint64_t logon) {
  const std::lock_guard lock(mutex_);
  Change& change = changes_[order];
  if (change.number != number) change = {number, logon, {}};
}

bool FixReportHandler::repeat_answer(const ClientOrderId& order, std::uint32_t number) {
  std::optional<OrderChangeReported> response;
  {
    const std::lock_guard lock(mutex_);
    const auto found = changes_.find(order);
    if (found != changes_.end() && found->second.number == number) response = found->second.response;
  }
  if (response) desk_.say({Message(*response)});
  return response.has_value();
}

void FixReportHandler::changed(const ClientOrderId& order, std::uint32_t number, bool succeeded, const std::string& text,
                               Time at) {
  const OrderChangeReported response{order, number, succeeded, text, at, desk_.account()};
  desk_.say({Message(response)});
  const std::lock_guard lock(mutex_);
  const auto found = changes_.find(order);
  if (found != changes_.end() && found->second.number == number) found->second.response = response;
}

std::uint32_t FixReportHandler::open_change(const ClientOrderId& order, std::uint64_t logon) const {
  const std::lock_guard lock(mutex_);
  const auto found = changes_.find(order);
  return found == changes_.end() || found->second.response || found->second.logon >= logon ? 0 : found->second.number;
}

void FixReportHandler::forget(const ClientOrderId& order) {
  const std::lock_guard lock(mutex_);
  current_ids_.erase(order);
  changes_.erase(order);
}

// ---- external orders ----
// Handles a report for an order that this node did not place.
void FixReportHandler::on_external_order(const FixReport& report) {
  const ProductId product = encoder_.product_of(report.symbol);
  const bool busted = report.type == 'H';
  FixReport fill = report;  // the earlier fills of an external order are not known, so only its first can be derived
  const bool priced = !fill.needs_totals || (fill.last_quantity == fill.cumulative && derive_fill(fill, {}));
  const bool bookable = priced && !product.empty();
  if ((report.trade() || busted) && bookable)
    desk_.say({Message(to_external_fill(with_fees(std::move(fill), product), product, desk_.account(), busted))});
  const bool is_unbooked = report.type == 'G' || ((report.trade() || busted) && !bookable);
  {
    const std::lock_guard lock(mutex_);
    if (external_orders_.size() >= remembered_max) external_orders_.clear();
    if (!external_orders_.insert(report.venue_order).second && !is_unbooked) return;
  }
  if (is_unbooked)
    return desk_.note(
        Code::TRADE_OF_OTHERS, Severity::warning, report.venue_order,
        "an external trade or trade correction in " + report.symbol + " was not booked. Execution ID: " + report.execution);
  desk_.note(Code::ORDER_OF_OTHERS, Severity::info, report.venue_order,
             "ignoring an order that this node did not place (" + report.id + ", " + report.symbol + ")");
}

}  // namespace tally
