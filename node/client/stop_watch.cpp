// Follows the journal after a halt or a flatten, until the cancelled orders have ended or the positions are closed. Dust is a
// remainder that is too small to trade.
#include "node/client/stop_watch.hpp"

#include <algorithm>
#include <set>
#include <thread>

#include "actors/broker_session/broker_session.hpp"
#include "actors/rules/given_back.hpp"
#include "actors/netting_book/netting_book.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/risk_authority/scopes.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds stop_watch_poll_interval{50};

template <class Modify>
void update_watched_order(StoppedOrders& orders, const ClientOrderId& id, Modify&& modify) {
  if (const auto order = orders.find(id); order != orders.end()) modify(order->second);
}

void apply_to_watched(StoppedOrders& orders, const Message& message) {
  if (const auto* fill = get_if<OrderFilled>(&message))
    update_watched_order(orders, fill->order, [&](StoppedOrder& order) {
      order.filled = fill->cumulative_quantity;
      if (fill->leaves_quantity == Quantity{}) order.outcome = "filled";
    });
  else if (const auto* canceled = get_if<OrderCanceled>(&message))
    update_watched_order(orders, canceled->order, [](StoppedOrder& order) { order.outcome = "cancelled"; });
  else if (const auto* rejected = get_if<OrderRejected>(&message))
    update_watched_order(orders, rejected->order, [](StoppedOrder& order) { order.outcome = "never worked"; });
}

void apply_allocated_fills(ClosedPositions& positions, const std::vector<SplitRow>& rows) {
  for (const SplitRow& row : rows)
    if (const auto position = positions.find(row.intent.subscription); position != positions.end())
      position->second.left += row.quantity;
}

// The remainder is dust if the order that was too small for the venue would have closed it.
void note_dust(ClosedPositions& positions, const IntentReleased& released) {
  const auto found = positions.find(released.intent.subscription);
  if (found == positions.end()) return;
  ClosedPosition& position = found->second;
  const Quantity rest = position.left + released.quantity;
  if (rest == Quantity{} || abs(rest) < position.lot) position.dust = position.left;
}

void apply_to_watched(ClosedPositions& positions, const Message& message) {
  if (const auto* split = get_if<FillSplit>(&message))
    apply_allocated_fills(positions, split->rows);
  else if (const auto* cross = get_if<InternalNettingSettled>(&message))
    apply_allocated_fills(positions, cross->rows);
  else if (const auto* released = get_if<IntentReleased>(&message); released && given_back::is_dust(released->rule))
    note_dust(positions, *released);
}

bool all_watched_finished(const StoppedOrders& orders) {
  return std::ranges::none_of(orders, [](const auto& order) { return order.second.outcome.empty(); });
}
bool all_watched_finished(const ClosedPositions& positions) {
  return std::ranges::all_of(positions, [](const auto& position) { return is_closed(position.second); });
}

// Whether one of the entities that turn a halt into cancels is stopped. If so, the broker session may not know which orders to
// cancel.
bool is_halt_processing_stopped(const ShardReading& reading, Symbol account, ProductId product) {
  const auto& stopped = reading.core().stopped;
  return stopped.contains({BrokerSession::kind, account}) || stopped.contains({RiskAuthority::kind, account}) ||
         stopped.contains({NettingBook::kind, product.symbol()});
}

bool is_entry_order_in_scope(ShardReading& reading, Symbol account, const TradingScope& scope, const Order& order) {
  if (!order.opens || scope.kind == ScopeKind::account) return order.opens;
  const std::vector<Batch>& open = reading.state<NettingBook>(order.batch.product.symbol()).open;
  const auto batch = std::ranges::find(open, order.batch, &Batch::id);
  if (batch == open.end()) return false;
  const std::vector<SubscriptionId> in_scope = subscriptions_in(reading.state<RiskAuthority>(account), scope);
  return std::ranges::any_of(batch->members, [&](const Member& member) {
    return member.wish.open != Quantity{} && std::ranges::find(in_scope, member.wish.intent.subscription) != in_scope.end();
  });
}

}  // namespace

bool is_closed(const ClosedPosition& position) {
  return position.left == Quantity{} || abs(position.left) < position.lot || position.left == position.dust;
}

StoppedOrders orders_to_cancel(ShardReading& reading, Symbol account, const std::vector<EntryPtr>& cascade) {
  std::set<BatchId> batches;
  std::set<ClientOrderId> cancels_sent;
  std::optional<TradingScope> halted;
  for (const EntryPtr& entry : cascade)
    for (const Event& event : entry->events) {
      if (const auto* halt = get_if<HaltTrading>(&event.body)) halted = halt->scope;
      if (const auto* request = get_if<CancelRequested>(&event.body)) batches.insert(request->batch);
      if (const auto* command = get_if<OrderCancelCommanded>(&event.body)) cancels_sent.insert(command->order);
    }
  StoppedOrders found;
  const auto add_order = [&](const ClientOrderId& id, const Order& order) {
    found[id] = {order.batch.product, order.side, order.quantity, order.cumulative, {}};
  };
  const BrokerSessionState& session = reading.state<BrokerSession>(account);
  for (const auto& [id, order] : session.open)
    if (order.cancel_wanted || (halted && is_halt_processing_stopped(reading, account, order.batch.product) &&
                                is_entry_order_in_scope(reading, account, *halted, order)))
      add_order(id, order);
  for (const auto& [id, order] : session.closed)  // orders that have ended since the command
    if (batches.contains(order.batch) || cancels_sent.contains(id)) add_order(id, order);
  return found;
}

bool await_offset(const JournalNow& journal, Symbol account, Offset offset, std::chrono::milliseconds timeout) {
  const auto until = std::chrono::steady_clock::now() + timeout;
  while (journal()->committed(account) < offset) {
    if (std::chrono::steady_clock::now() >= until) return false;
    std::this_thread::sleep_for(stop_watch_poll_interval);
  }
  return true;
}

template <class Watched>
bool StopWatch::follow(Watched& watched, std::chrono::milliseconds timeout) {
  const auto until = std::chrono::steady_clock::now() + timeout;
  for (;;) {
    const auto journal = journal_();
    const Offset committed = journal->committed(account_);
    while (next_ <= committed) {
      const auto entries = journal->read(account_, next_, std::min<Offset>(256, committed - next_ + 1));
      if (entries.empty()) break;
      for (const EntryPtr& entry : entries)
        for (const Event& event : entry->events) apply_to_watched(watched, event.body);
      next_ = entries.back()->offset + 1;
    }
    if (all_watched_finished(watched)) return true;
    if (std::chrono::steady_clock::now() >= until) return false;
    std::this_thread::sleep_for(stop_watch_poll_interval);
  }
}

bool StopWatch::wait(StoppedOrders& orders, std::chrono::milliseconds timeout) { return follow(orders, timeout); }
bool StopWatch::wait(ClosedPositions& positions, std::chrono::milliseconds timeout) { return follow(positions, timeout); }

}  // namespace tally
