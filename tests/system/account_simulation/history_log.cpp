// The log of one account simulation run. It counts the messages and situations that occur (coverage), and can also write them as
// text for a failure report.
#include "tests/system/account_simulation/history_log.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "messages/catalog.hpp"
#include "messages/json.hpp"

namespace tally::account_simulation {
namespace {

bool is_listed(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::count(names, name) > 0;
}

// JSON without quotes, empty fields, and fields that do not help to read a history.
std::string brief(const boost::json::value& value) {
  std::string text;
  if (const auto* string = value.if_string()) return {string->data(), string->size()};
  if (const auto* array = value.if_array()) {
    for (const boost::json::value& element : *array) text += (text.empty() ? "" : ", ") + brief(element);
    return '[' + text + ']';
  }
  if (!value.is_object()) return boost::json::serialize(value);
  for (const auto& member : value.get_object()) {
    const std::string_view name = member.key();
    if (name.ends_with("_at") ||
        is_listed(name, {"message", "schema_version", "at", "account", "minimum_unit", "by", "reason", "text", "venue_order",
                         "playbook", "sources", "fill", "executions", "limits", "lot"}))
      continue;
    const std::string field = brief(member.value());
    if (is_listed(field, {"", "null", "false", "0", "[]"})) continue;
    text += (text.empty() ? "" : " ") + std::string(name) + '=' + (member.value().is_object() ? '{' + field + '}' : field);
  }
  return text;
}

std::string line_for(const Message& message) { return std::string(row_of(message).name) + ' ' + brief(to_json(message)) + '\n'; }

bool is_about_money(const Message& message) {
  return row_of(message).about.layer == Layer::ledger ||
         is_listed(row_of(message).name, {"CommandDenied", "AlertTriggered", "IntentCreated", "IntentReleased", "OrderCommanded",
                                          "DriftDetected", "ReconciliationCompleted", "EntityStopped"});
}

}  // namespace

void Coverage::count(std::string_view situation) {
  const auto found = situations.find(situation);
  ++(found == situations.end() ? situations[std::string(situation)] : found->second);
}

void Coverage::add(const Coverage& other) {
  for (std::size_t i = 0; i < messages.size(); ++i) messages[i] += other.messages[i];
  for (const auto& [situation, count] : other.situations) situations[situation] += count;
}

std::uint64_t Coverage::of(std::string_view name) const {
  if (const CatalogRow* type = find_type(name)) return messages[type->alternative];
  const auto found = situations.find(name);
  return found == situations.end() ? 0 : found->second;
}

void HistoryLog::record_input(const Message& input) {
  ++coverage.messages[input.index()];
  if (const auto* report = get_if<ExecutionReported>(&input))
    coverage.count(sentence("report", boost::describe::enum_to_string(report->type, "")));
  if (detail_ != LogDetail::none) text += "  " + line_for(input);
}

void HistoryLog::record_event(const Event& event) {
  const Message& body = event.body;
  const bool is_decision = event.stream.kind != EntityKind::none || std::holds_alternative<EntityStopped>(body);
  if (detail_ == LogDetail::everything ? row_of(body).about.speaker == Speaker::shard
                                       : detail_ == LogDetail::money && is_decision && is_about_money(body))
    text += "      " + line_for(body);
  if (!is_decision) return;

  ++coverage.messages[body.index()];
  if (const auto* denial = get_if<CommandDenied>(&body)) coverage.count(denial->rule.text());
  if (const auto* alert = get_if<AlertTriggered>(&body)) coverage.count(alert->rule.text());
  if (const auto* released = get_if<IntentReleased>(&body)) coverage.count(released->rule.text());
  if (const auto* held = get_if<PayoutHeld>(&body)) coverage.count(sentence("payout held:", held->rule));
  if (const auto* cleared = get_if<PayoutCleared>(&body); cleared && cleared->held_back > Money{})
    coverage.count("funds held back");
  if (const auto* settled = get_if<WithdrawalSettled>(&body); settled && settled->paid > Money{})
    coverage.count(settled->paid == settled->asked ? "withdrawal paid in full" : "withdrawal paid in part");
  if (const auto* fill = get_if<OrderFilled>(&body)) {
    if (fill->leaves_quantity > Quantity{}) coverage.count("partial fill");
    if (fill->kept > Quantity{}) coverage.count("fee in kind");
    if (!fill->fee_product.empty()) coverage.count("fee in a third asset");
  }
  if (const auto* split = get_if<FillSplit>(&body))
    if (std::ranges::any_of(split->rows, [](const SplitRow& row) { return row.fee < Money{}; }))
      coverage.count("commission reallocated");
  if (const auto* corrected = get_if<FillCorrected>(&body))
    coverage.count(corrected->rows.empty() ? "unallocated fill" : corrected->price ? "price corrected" : "fill busted");
  if (const auto* order = get_if<OrderCommanded>(&body); order && order->type != OrderType::market)
    coverage.count("limit or stop entry");
  if (const auto* intent = get_if<IntentCreated>(&body)) {
    if (intent->open != Quantity{} && intent->signal.text().starts_with("roll")) coverage.count("position rolled");
    if (intent->reason == IntentReason::withdrawal) coverage.count("position reduced for a withdrawal");
    if (intent->reason == IntentReason::operator_command) coverage.count("position flattened");
  }
  if (const auto* resolved = get_if<DriftResolved>(&body); resolved && resolved->resolution == DriftResolution::assigned)
    coverage.count(resolved->kind == DriftKind::cash ? "cash drift assigned" : "position drift assigned");
}

}  // namespace tally::account_simulation
