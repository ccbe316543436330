// API reads of the history of signals, intents (the trades that subscriptions request), orders and fills, and of the trace that
// follows one intent through the journal.
#include <algorithm>
#include <ranges>

#include "app/gateway/reads/history_query.hpp"
#include "app/gateway/reads/reader_text.hpp"
#include "messages/codes.hpp"
#include "messages/money_text.hpp"
#include "node/views/trace.hpp"

namespace tally {
namespace {

constexpr Offset trace_entries_min = 64,
                 trace_entries_max = 100'000;  // bounds on the number of journal entries that a trace reads

struct OrderRow {
  ClientOrderId order;
  BatchId batch;
  ProductId product;
  Side side = Side::buy;
  OrderType type = OrderType::market;
  Quantity quantity;
  Quantity cumulative;
  Quantity leaves;
  std::optional<Price> average_price;
  Money fees;
  std::string status;
  std::string reason;
  VenueOrderId venue_order;
  Time commanded_at;
  Offset offset = 0;
  std::string cursor;
};
BOOST_DESCRIBE_STRUCT(OrderRow, (),
                      (order, batch, product, side, type, quantity, cumulative, leaves, average_price, fees, status, reason,
                       venue_order, commanded_at, offset, cursor))

std::pair<std::string, OrderRow> keyed_order(const OrderView& one, std::string cursor) {
  return {
      std::string(one.order.text()),
      {one.order, one.batch, one.batch.product, one.side, one.type, one.quantity, one.cumulative, one.leaves, one.average_price,
       one.fees, one.status, one.reason, one.venue_order, one.commanded_at, one.offset, std::move(cursor)}};
}

// Open orders come from the account mirror, which holds all of them, so this read never waits for the history index.
Keyed<OrderRow> open_venue_orders(QueryContext& query) {
  const std::vector<OrderFold::Known> orders = query.account.orders().known();
  const HistoryQuery filter = HistoryRequest(query).filter;
  const RowPosition end = filter.cursor.empty() ? RowPosition{filter.upto + 1, 0} : RowPosition::of_cursor(filter.cursor);
  Keyed<OrderRow> rows;
  for (const OrderFold::Known& one : std::views::reverse(orders)) {
    const OrderView& order = one.view;
    const RowPosition position{order.offset, static_cast<std::uint32_t>(one.number % RowPosition::rows_max)};
    if (!is_open(order) || position >= end || (filter.product && *filter.product != order.batch.product.text()) ||
        (filter.from && order.commanded_at < *filter.from) || (filter.to && order.commanded_at >= *filter.to))
      continue;
    if (rows.size() == filter.limit) {
      if (!rows.empty()) query.next = rows.back().second.cursor;
      break;
    }
    rows.push_back(keyed_order(order, position.cursor()));
  }
  return rows;
}

Keyed<OrderRow> venue_orders(QueryContext& query) {
  if (query.parameters.flag("open")) return open_venue_orders(query);
  Keyed<OrderRow> rows;
  for (const IndexedOrder& order : HistoryRequest(query).rows<IndexedOrder>())
    rows.push_back(keyed_order(order.view, order.cursor));
  return rows;
}

Keyed<FillRow> fills(QueryContext& query) {
  Keyed<FillRow> rows;
  for (const FillRow& fill : HistoryRequest(query).rows<FillRow>()) rows.emplace_back(event_key(fill.offset, fill.number), fill);
  return rows;
}

Keyed<IntentRow> intents(QueryContext& query) {
  Keyed<IntentRow> rows;
  for (const IntentRow& intent : HistoryRequest(query).rows<IntentRow>())
    rows.emplace_back(text_of(intent.intent), redacted_for(query.who, intent));
  return rows;
}

Keyed<SignalRow> signals(QueryContext& query) {
  Keyed<SignalRow> rows;
  for (SignalRow& signal : HistoryRequest(query).rows<SignalRow>()) {
    signal.cause = cause_of_rule(signal.rule);
    rows.emplace_back(std::to_string(signal.offset) + '.' + std::string(signal.product.text()), signal);
  }
  return rows;
}

IntentCreated intent_creation_event(const HistoryRequest& request, const IntentRow& intent) {
  const EntryPtr entry = request.context.node.read(request.account, intent.offset, 1).at(0);
  for (const Event& event : entry->events)
    if (const auto* created = get_if<IntentCreated>(&event.body); created && created->intent == intent.intent) return *created;
  return {};
}

// Collects the investor's deposits up to journal entry `offset`, newest first, until it finds the deposit that `intent` invests.
TracedDeposits deposits_before(const HistoryRequest& request, const IntentCreated& intent, Offset offset) {
  TracedDeposits deposits;
  if (!may_invest_deposit(intent)) return deposits;
  const HistoryQuery payments{
      .upto = offset, .limit = 50, .investor = std::string(intent.investor.text()), .name = PaymentRow::external};
  for (const PaymentRow& payment : request.index->page<PaymentRow>(payments).rows)
    if (!deposits.contains({intent.investor, intent.signal}))
      add_traced_deposits(*request.context.node.read(request.account, payment.offset, 1).at(0), deposits);
  return deposits;
}

// Builds the trace that an investor may see: the intent and its fills. The netting batch and the broker order are omitted,
// because they include other investors.
IntentTrace investor_visible_trace(const IntentRow& intent, const std::string& cause, const std::vector<FillRow>& newest_fills,
                                   Money unit) {
  IntentTrace trace;
  trace.intent = intent.intent;
  trace.investor = intent.investor;
  trace.source = intent.source;
  trace.product = intent.product;
  trace.desired_position = intent.target;
  trace.wanted = intent.wanted;
  trace.filled = intent.filled;
  trace.residual = intent.wanted - intent.filled;
  trace.confirmed_position = intent.target - intent.wanted + intent.filled;
  trace.operator_flag = std::string(shape::enumerator_name(intent.state));
  const std::string wanted =
      (intent.wanted < Quantity{} ? "sell " : "buy ") + abs(intent.wanted).text() + ' ' + std::string(intent.product.text());
  trace.stages.push_back(
      {"S01",
       "execution intent",
       {{intent.offset, intent.at, "IntentCreated", wanted + ", sized at " + intent.price.text() + ", " + cause, "", {}}}});
  TraceStage fill_stage{"S05", "provider event", {}};
  for (const FillRow& fill : std::views::reverse(newest_fills)) {
    std::string text = fill.quantity < Quantity{} ? "sold " : "bought ";
    text.append(abs(fill.quantity).text())
        .append(" at ")
        .append(fill.price.text())
        .append(", fee ")
        .append(money_text(fill.fee, unit));
    trace.fees += fill.fee;
    trace.cash += fill.cash;
    fill_stage.records.push_back({fill.offset, fill.at, "FillSplit", std::move(text), "", {}});
  }
  trace.stages.push_back(std::move(fill_stage));
  if (!intent.rule.empty())
    trace.stages.push_back({"S06",
                            "reconciliation",
                            {{intent.offset,
                              intent.at,
                              "IntentReleased",
                              abs(intent.released).text() + " not traded, because " + intent.cause,
                              "",
                              {}}}});
  return trace;
}

// Whether the trace has been reconciled, and every drift (reconciliation break) in it is resolved.
bool is_settled(const IntentTrace& trace) {
  std::map<std::string, int> count;
  for (const TraceStage& stage : trace.stages)
    for (const TraceRecord& record : stage.records) ++count[record.what];
  return trace.operator_flag != "working" && count["ReconciliationCompleted"] > 0 &&
         count["DriftResolved"] >= count["DriftDetected"];
}

// Builds the trace from the journal. Reads at least up to the subscription's next intent and the last fill of `intent`, then
// continues until the trace is settled.
std::vector<IntentTrace> full_trace(const HistoryRequest& request, const IntentRow& intent, Offset last_fill,
                                    const TracedDeposits& deposits) {
  HistoryQuery successor = request.filter;
  successor.name = std::to_string(intent.intent.number + 1);
  successor.limit = 1;
  const std::vector<IntentRow> next = request.index->page<IntentRow>(successor).rows;
  const Offset last = std::min(successor.upto, intent.offset + trace_entries_max);
  for (Offset length = std::max(last_fill, next.empty() ? last : next.front().offset) - intent.offset + trace_entries_min;;
       length *= 8) {
    const Offset to = std::min(last, intent.offset + length);
    auto found = traces(request.context.node, request.account, intent.intent, intent.offset, to, deposits);
    if (to == last || found.empty()) return found;
    if (!is_settled(found.front())) continue;
    TraceRecord& summary = found.front().stages.back().records.back();  // the summary is still valid at the last entry
    summary.offset = last;
    summary.at = request.context.node.read(request.account, last, 1).at(0)->at;
    return found;
  }
}

// OpenAPI has published the trace under this name.
namespace published {
struct IntentTrace : tally::IntentTrace {
  std::string trigger;  // see investment_trigger()
};
BOOST_DESCRIBE_STRUCT(IntentTrace, (tally::IntentTrace), (trigger))
}  // namespace published

Keyed<published::IntentTrace> trace(QueryContext& query) {
  const AccountConfigured account = query.account.books().account;
  HistoryRequest request(query);
  HistoryQuery& filter = request.filter;
  filter.subscription = query.parameters.text("subscription");
  filter.name = query.parameters.text("number");
  filter.limit = 1;
  const auto not_found_error = [&] {
    return NotFound("intent (requested position change) '" + *filter.subscription + '#' + *filter.name +
                    "' not found. Choose one from the list of intents");
  };
  const std::vector<IntentRow> intents = request.index->page<IntentRow>(filter).rows;
  if (intents.empty()) throw not_found_error();
  const IntentRow intent = redacted_for(query.who, intents.front());
  filter.limit = trace_entries_max;
  const std::vector<FillRow> own_fills = request.index->page<FillRow>(filter).rows;
  const IntentCreated created = intent_creation_event(request, intent);
  const TracedDeposits deposits = deposits_before(request, created, intent.offset);
  const std::string trigger = investment_trigger(created, deposits);
  if (!query.sees_all())
    return {
        {"", {investor_visible_trace(intent, intent_cause(created, deposits).text(), own_fills, account.minimum_unit), trigger}}};
  auto found = full_trace(request, intent, own_fills.empty() ? intent.offset : own_fills.front().offset, deposits);
  if (found.empty()) throw not_found_error();
  found.front().venue = account.venue;
  return {{"", {std::move(found.front()), trigger}}};
}

}  // namespace

std::vector<Read> trade_reads() {
  const Parameter investor{"investor", "Filter by investor"}, source{"source", "Filter by signal source"};
  const Parameter subscription{"subscription", "Filter by subscription"}, product{"product", "Filter by product"};
  return {
      read_of<SignalRow>("signals", "Signals and whether they traded, newest first", Visibility::by_providers, true, signals,
                         history_parameters({source, product}))
          .paged(),
      read_of<IntentRow>("intents", "Intents and their outcomes, newest first", Visibility::by_investors, true, intents,
                         history_parameters({investor, source, subscription, product}))
          .paged(),
      read_of<published::IntentTrace>("intents/{subscription}/{number}", "Trace of an intent from its signal to its last fill",
                                      Visibility::by_investors, false, trace),
      read_of<OrderRow>("orders", "Orders sent to the broker, newest first", Visibility::operators_and_auditors, true,
                        venue_orders, history_parameters({{"open", "If true, return only open orders"}, product}))
          .paged(),
      read_of<FillRow>("fills", "Fill allocations by subscription, newest first", Visibility::by_investors, true, fills,
                       history_parameters({investor, source, subscription, product}))
          .paged(),
  };
}

}  // namespace tally
