// What was signalled, wished, ordered and filled.
#include "gateway/reads/read.hpp"
#include "gateway/reads/reader_text.hpp"
#include "messages/money_text.hpp"
#include "node/views/trace.hpp"

namespace tally {
namespace {

constexpr Offset traced_max = 100'000;  // entries after the wish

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
};
BOOST_DESCRIBE_STRUCT(OrderRow, (),
                      (order, batch, product, side, type, quantity, cumulative, leaves, average_price, fees, status, reason,
                       venue_order, commanded_at, offset))

Keyed<OrderRow> venue_orders(QueryContext& query) {
  Keyed<OrderRow> rows;
  const bool open_only = query.named.flag("open");
  const auto product = query.named.given("product");
  const std::size_t limit = query.limit();
  std::vector<const OrderView*> newest;
  query.account.orders().for_each([&](const OrderView& order) {
    if ((!open_only || is_open(order)) && (!product || *product == order.batch.product.text())) newest.push_back(&order);
  });
  for (auto order = newest.rbegin(); order != newest.rend() && rows.size() < limit; ++order) {
    const OrderView& one = **order;
    rows.push_back({std::string(one.order.text()),
                    {one.order, one.batch, one.batch.product, one.side, one.type, one.quantity, one.cumulative, one.leaves,
                     one.average_price, one.fees, one.status, one.reason, one.venue_order, one.commanded_at, one.offset}});
  }
  return rows;
}

Keyed<FillRow> fills(QueryContext& query) {
  Keyed<FillRow> rows;
  const auto investor = query.investor();
  const auto source = query.source();
  const auto subscription = query.named.given("subscription"), product = query.named.given("product");
  const std::size_t limit = query.limit();
  query.account.happenings().fills().for_each([&](const FillRow& fill) {
    const bool wanted = (!investor || *investor == fill.investor.text()) && (!source || *source == fill.source.text()) &&
                        (!subscription || *subscription == fill.subscription.text()) &&
                        (!product || *product == fill.product.text());
    if (wanted) rows.emplace_back(std::to_string(fill.offset) + '.' + std::to_string(fill.number), fill);
    return rows.size() < limit;
  });
  return rows;
}

Keyed<IntentRow> intents(QueryContext& query) {
  Keyed<IntentRow> rows;
  const auto investor = query.investor();
  const auto source = query.source();
  const auto subscription = query.named.given("subscription");
  const std::size_t limit = query.limit();
  query.account.happenings().intents().for_each([&](const IntentRow& intent) {
    const bool wanted = (!investor || *investor == intent.investor.text()) && (!source || *source == intent.source.text()) &&
                        (!subscription || *subscription == intent.subscription.text());
    if (wanted) rows.emplace_back(text_of(intent.intent), for_reader(query.who, intent));
    return rows.size() < limit;
  });
  return rows;
}

Keyed<SignalRow> signals(QueryContext& query) {
  Keyed<SignalRow> rows;
  const auto source = query.source();
  const auto product = query.named.given("product");
  const std::size_t limit = query.limit();
  query.account.happenings().signals().for_each([&](const SignalRow& signal) {
    if ((!source || *source == signal.source.text()) && (!product || *product == signal.product.text()))
      rows.emplace_back(std::to_string(signal.offset) + '.' + std::string(signal.product.text()), signal);
    return rows.size() < limit;
  });
  return rows;
}

// One of the wishes that are known by heart; else it is looked for in the journal.
const IntentRow* known(const QueryContext& query, const std::string& name) {
  const IntentRow* found = nullptr;
  query.account.happenings().intents().for_each([&](const IntentRow& intent) {
    if (text_of(intent.intent) == name) found = &intent;
    return !found;
  });
  return found;
}

// What an investor is told of a wish: what it wanted and what it got, without the batch, the order and the fill, which are
// others', too.
IntentTrace own_trace(const QueryContext& query, const IntentRow& intent) {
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
  trace.stages.push_back({"S01",
                          "execution intent",
                          {{intent.offset, intent.at, "IntentCreated", wanted + ", sized at " + intent.price.text(), "", {}}}});
  TraceStage got{"S05", "provider event", {}};
  query.account.happenings().fills().for_each([&](const FillRow& fill) {
    if (fill.intent == intent.intent)
      got.records.insert(got.records.begin(),
                         {fill.offset,
                          fill.at,
                          "FillSplit",
                          (fill.quantity < Quantity{} ? "sold " : "bought ") + abs(fill.quantity).text() + " at " +
                              fill.price.text() + ", fee " + money_text(fill.fee, query.account.books().account.minimum_unit),
                          "",
                          {}});
    return fill.offset > intent.offset;
  });
  trace.stages.push_back(std::move(got));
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

Keyed<IntentTrace> trace(QueryContext& query) {
  const std::string name = query.named.text("subscription") + '#' + query.named.text("number");
  const IntentRow* intent = known(query, name);
  const auto missing = [&] {
    return NotFound("intent (requested position change) '" + name + "' not found. Choose one from the list of intents");
  };
  if (!query.sees_all()) {
    if (!intent || !may_see(query.who, {Role::investor, intent->investor.text()})) throw missing();
    return {{"", own_trace(query, *intent)}};
  }
  IntentId id;
  try {
    id = intent ? intent->intent : intent_of(name);
  } catch (const NameError&) {
    throw missing();
  }
  const Offset from = intent ? intent->offset : 1;
  auto found = traces(query.node, query.account.account(), id, from, std::min(query.account.offset(), from + traced_max));
  if (found.empty()) throw missing();
  found.front().venue = query.account.books().account.venue;
  return {{"", std::move(found.front())}};
}

}  // namespace

std::vector<Read> trade_reads() {
  const Parameter investor{"investor", "Filter by investor"}, source{"source", "Filter by signal source"};
  const Parameter subscription{"subscription", "Filter by subscription"}, product{"product", "Filter by product"};
  return {
      read_of<SignalRow>("signals", "Signals, newest first", Visibility::by_providers, true, signals, {source, product}),
      read_of<IntentRow>("intents", "Intents and their outcomes, newest first", Visibility::by_investors, true, intents,
                         {investor, source, subscription}),
      read_of<IntentTrace>("intents/{subscription}/{number}", "Trace of an intent from its signal to its last fill",
                           Visibility::by_investors, false, trace),
      read_of<OrderRow>("orders", "Orders sent to the broker, newest first", Visibility::by_nobody_else, true, venue_orders,
                        {{"open", "If true, return only open orders"}, product}),
      read_of<FillRow>("fills", "Fill allocations by subscription, newest first", Visibility::by_investors, true, fills,
                       {investor, source, subscription, product}),
  };
}

}  // namespace tally
