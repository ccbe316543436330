// The halt and flatten operations. Each submits its command, and waits until the orders have ended or the positions are closed.
// Each told_of() overload converts the command's response to the initial result.
#include "node/client/stopping.hpp"

#include "actors/netting_book/netting_book.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/risk_authority/scopes.hpp"
#include "actors/subscription/subscription.hpp"
#include "messages/codes.hpp"
#include "node/client/command_result.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/failure.hpp"

namespace tally {

Stopped told_of(const HaltTrading& halt, const CommandAnswer& answer) {
  Stopped stopped;
  stopped.remarks = remarks_on(answer);
  stopped.waits = !waits_in(answer).empty();
  const auto denied = denial_in(answer.cascade, halt.key);
  if (!denied) return stopped;
  if (denied->rule != Code::ALREADY_HALTED) throw Denied("denied " + std::string(denied->rule.text()) + ": " + denied->reason);
  stopped.note = denied->reason;
  return stopped;
}

void find_orders(Stopped& stopped, ShardReading& reading, Symbol account, const CommandAnswer& answer) {
  if (reading.core().stopped.contains({RiskAuthority::kind, account}))
    stopped.note =
        "The risk authority is stopped, so it approves no orders. It will apply this halt when it is resumed (see tally tree).";
  stopped.orders = orders_to_cancel(reading, account, answer.cascade);
}

Stopped stop_trading(NodeAccess& node, const HaltTrading& halt, const std::string& producer, std::chrono::milliseconds timeout) {
  const CommandAnswer answer = node.submit(halt, producer);
  Stopped stopped = told_of(halt, answer);
  const auto journal = [&node] { return node.journal(); };
  const Offset from = answer.cascade.back()->offset;
  try {
    await_offset(journal, node.account(), from, timeout);
    const auto snapshot = journal();
    ShardReading reading(*snapshot, node.account());
    find_orders(stopped, reading, node.account(), answer);
    stopped.all = StopWatch(journal, node.account(), from).wait(stopped.orders, timeout);
  } catch (const Unreachable& unreachable) {
    throw OutcomeUnknown("entry orders are halted, but the state of open orders is unknown: " + std::string(unreachable.what()));
  }
  return stopped;
}

ClosedPositions positions_held(NodeAccess& node, const TradingScope& scope) {
  const auto journal = node.journal();
  ShardReading reading(*journal, node.account());
  return positions_held(reading, node.account(), scope);
}

ClosedPositions positions_held(ShardReading& reading, Symbol account, const TradingScope& scope) {
  const auto subscriptions = subscriptions_in(reading.state<RiskAuthority>(account), scope);
  if (subscriptions.empty() && scope.kind != ScopeKind::account) throw NotFound("no subscription matches " + text_of(scope));
  ClosedPositions held;
  for (const SubscriptionId id : subscriptions) {
    const Subscription::State& state = reading.state<Subscription>(id.symbol());
    if (state.position == Quantity{}) continue;
    const Quantity lot = reading.state<NettingBook>(state.product.symbol()).lot;
    held[id] = {
        state.product, state.position, state.position, lot, state.dust, held_flat(state), state.source == holding_source()};
  }
  return held;
}

Flattened told_of(ClosedPositions held, const CommandAnswer& answer) {
  Flattened flattened{std::move(held), remarks_on(answer), !waits_in(answer).empty()};
  for (const Event& event : answer.cascade.front()->events) {
    const auto* command = get_if<FlattenPositions>(&event.body);
    if (!command || !command->subscriptions.empty()) continue;
    // A retry reaches no subscription. It reports on the positions that are still closing, not on those opened since.
    if (std::erase_if(flattened.positions, [](const auto& position) { return !position.second.closing; }) > 0)
      flattened.remarks.emplace_back("This key was already processed, so positions that were opened since then stay open.");
  }
  for (const EntryPtr& entry : answer.cascade)  // use the positions at the time when the command was processed
    for (const Event& event : entry->events)
      if (const auto* handled = get_if<SignalForcedFlatHandled>(&event.body); handled && handled->position != Quantity{}) {
        ClosedPosition& position = flattened.positions[handled->subscription];
        position.held = position.left = handled->position;
      }
  if (std::ranges::any_of(flattened.positions, [](const auto& position) { return position.second.is_held_part; }))
    flattened.remarks.emplace_back(
        "A held part gets no next signal, so only a rebalance or a late entry buys it again. Use `tally investor rebalance` or "
        "`tally subscription enter`.");
  return flattened;
}

Flattened flatten_positions(NodeAccess& node, const FlattenPositions& command, ClosedPositions held, const std::string& producer,
                            std::chrono::milliseconds timeout) {
  const CommandAnswer answer = node.submit(command, producer);
  Flattened flattened = told_of(std::move(held), answer);
  const auto journal = [&node] { return node.journal(); };
  try {
    flattened.all = StopWatch(journal, node.account(), answer.cascade.front()->offset).wait(flattened.positions, timeout);
  } catch (const Unreachable& unreachable) {
    throw OutcomeUnknown("the flatten command was recorded, but the remaining positions are unknown: " +
                         std::string(unreachable.what()));
  }
  return flattened;
}

}  // namespace tally
