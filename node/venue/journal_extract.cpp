// Extracts an account's recent orders, fills and positions from its journal, and splits them into pages. A broker process uses
// the extract to rebuild its own records if they are new or stale.
#include "node/venue/journal_extract.hpp"

#include <algorithm>
#include <ranges>

#include "actors/broker_session/broker_session.hpp"
#include "actors/reconciliation/requests.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

constexpr std::size_t extract_page_rows = 128;  // orders, placements and fills

// A broker may post a fill's fee days later, so some earlier orders are listed too.
constexpr std::size_t earlier_orders_max = 512;

ExtractedOrder extract_order_row(const ClientOrderId& id, const Order& order) {
  ExtractedOrder row{id,
                     order.batch,
                     order.side,
                     order.type,
                     order.quantity,
                     order.limit,
                     order.stop,
                     order.time_in_force,
                     order.commanded_at,
                     order.venue_order,
                     order.changes,
                     order.closed(),
                     order.placements};
  for (const auto& [execution, trade] : order.executions)
    if (trade.judged && sign(trade.quantity) == (order.side == Side::buy ? 1 : -1))
      row.fills.push_back({execution, abs(trade.quantity), trade.price, trade.fee});
  return row;
}

// The time of the last clean reconciliation, but no further back than the account can still recognize duplicate reports.
Time gap_start(const BrokerSessionState& session, const ReconciliationState& reconciliation) {
  if (reconciliation.folded_to == Time{}) return {};
  return std::max(
      {reconciliation.clean_to, reconciliation.folded_to + -teller_repeats_ns, session.forgotten_to + extract_overlap_ns});
}

// An account of an earlier release did not record when it first used its broker.
Time first_use_of_broker(const BrokerSessionState& session, const ReconciliationState& reconciliation, Time now) {
  Time began = reconciliation.record_began == Time{} ? now : reconciliation.record_began;
  for (const auto* orders : {&session.open, &session.closed})
    for (const auto& [id, order] : *orders)
      if (order.answered) began = std::min(began, order.commanded_at);
  return began;
}

}  // namespace

JournalExtract extract_journal(const BrokerSessionState& session, const ReconciliationState& reconciliation, AccountId account,
                               Time now) {
  JournalExtract extract{{account, now}};
  JournalExtracted& whole = extract.whole;
  whole.reconciled_at = gap_start(session, reconciliation);
  whole.began = first_use_of_broker(session, reconciliation, now);
  whole.positions = reconciling::booked_positions(reconciliation);
  for (const auto& [id, order] : session.open) {
    if (order.submitted || order.answered || order.standing.status == OrderStatus::unknown)
      whole.orders.push_back(extract_order_row(id, order));
    else
      extract.omits_orders = true;
  }
  std::size_t earlier = 0;
  for (const ClosedOrder& closed : session.closed_in_order | std::views::reverse) {
    const Order& order = session.closed.at(closed.order);
    if (order.executions.empty()) continue;
    const bool is_earlier = closed.since != Time{} && closed.since + extract_overlap_ns < whole.reconciled_at;
    if (is_earlier && ++earlier > earlier_orders_max) break;
    whole.orders.push_back(extract_order_row(closed.order, order));
  }
  return extract;
}

JournalExtract extract_journal(const Journal& journal, AccountId account, Time now) {
  ShardReading reading(journal, account.symbol());
  return extract_journal(reading.state<BrokerSession>(account.symbol()), reading.state<Reconciliation>(account.symbol()), account,
                         now);
}

std::vector<JournalExtracted> pages_of(JournalExtracted whole) {
  std::vector<JournalExtracted> pages;
  std::size_t rows = 0;
  const auto start_page_if_full = [&] {
    if (rows < extract_page_rows) return false;
    pages.push_back({whole.account, whole.at, std::exchange(whole.orders, {}), false});
    rows = 0;
    return true;
  };
  for (ExtractedOrder& order : std::exchange(whole.orders, {})) {
    const std::vector<ExtractedFill> fills = std::exchange(order.fills, {});
    start_page_if_full();
    whole.orders.push_back(order);
    rows += 1 + order.placements.size();
    for (const ExtractedFill& fill : fills) {
      if (start_page_if_full()) whole.orders.push_back(order);
      whole.orders.back().fills.push_back(fill);
      ++rows;
    }
  }
  pages.push_back(std::move(whole));
  return pages;
}

void append_page(JournalExtracted& whole, JournalExtracted page) {
  std::vector<ExtractedOrder> orders;
  if (!whole.last && whole.at == page.at) orders.swap(whole.orders);
  for (ExtractedOrder& order : page.orders) {
    if (orders.empty() || orders.back().order != order.order)
      orders.push_back(std::move(order));
    else
      orders.back().fills.insert(orders.back().fills.end(), order.fills.begin(), order.fills.end());
  }
  whole = std::move(page);
  whole.orders = std::move(orders);
}

}  // namespace tally
