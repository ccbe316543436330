// Tracks how long each subscription has been trying to exit or to enter, by applying journal events in order. One attempt spans
// all retries of the same trade.
#include "node/operations/trade_attempts.hpp"

#include <utility>

#include "actors/rules/given_back.hpp"
#include "actors/subscription/completed_lot.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

Direction attempt_side(Quantity quantity) { return {static_cast<std::int8_t>(sign(quantity))}; }

void begin_attempt(TradeAttempt& attempt, const IntentCreated& intent, Time at) {
  if (intent.reason == IntentReason::conversion) return;
  const Direction exit = attempt_side(intent.close), entry = attempt_side(intent.open);
  const bool reduces_only = intent.reason == IntentReason::rebalance || (exit.value != 0 && sign(intent.target) == -exit.value);
  if (!attempt.exit_continues || exit != attempt.exit_side || reduces_only != attempt.reduces_only) attempt.exit_since = at;
  if (!attempt.entry_continues || entry.value * attempt.entry_side.value < 0) attempt.entry_since = at;
  const bool halted_by_limit = attempt.halted_by_limit;  // a reversal's exit is retried after its entry has ended
  attempt = {attempt.exit_since, attempt.entry_since, at, {}, exit, entry.value != 0 ? entry : attempt.entry_side, reduces_only};
  attempt.halted_by_limit = halted_by_limit;
}

// For an entry that waits for a quote, EntryDeferred is the only event that gives its side.
void defer_attempt(TradeAttempt& attempt, const EntryDeferred& deferred) {
  attempt.entry_continues = deferred.obstacle != Code::DAILY_LOSS_PAUSE;
  const Direction side = attempt_side(deferred.target);
  if (side.value * std::exchange(attempt.entry_side, side).value < 0) attempt.entry_since = deferred.at;
}

}  // namespace

void TradeAttempts::fold(const Message& event, Time at) {
  if (const auto* intent = get_if<IntentCreated>(&event)) {
    begin_attempt(subscriptions[intent->intent.subscription], *intent, at);
  } else if (const auto* released = get_if<IntentReleased>(&event)) {
    TradeAttempt& attempt = subscriptions[released->intent.subscription];
    attempt.exit_continues = true;
    attempt.entry_continues = attempt.entry_continues || released->rule == given_back::ask_again;
    attempt.dry_run = released->reason.find("DRY_RUN: ") != std::string::npos;
    attempt.halted_by_limit = halted_by_limit;
  } else if (const auto* denied = get_if<RiskRejected>(&event)) {
    for (const IntentId& id : denied->intents) subscriptions[id.subscription].denial = denied->reason;
  } else if (const auto* cancel = get_if<IntentCancelRequested>(&event)) {
    subscriptions[cancel->intent.subscription].cancelled_at = at;
  } else if (const auto* deferred = get_if<EntryDeferred>(&event); deferred && !deferred->signal.empty()) {
    defer_attempt(subscriptions[deferred->subscription], *deferred);
  } else if (const auto* cancelled = get_if<PendingEntryCancelled>(&event)) {
    subscriptions[cancelled->subscription].entry_continues = false;
    subscriptions[cancelled->subscription].halted_by_limit = halted_by_limit;
  } else if (const auto* expired = get_if<EntryExpired>(&event)) {
    subscriptions[expired->subscription].entry_continues = false;
  } else if (const auto* flat = get_if<SignalForcedFlatHandled>(&event)) {
    subscriptions[flat->subscription].entry_continues = false;
  } else if (const auto* paid = get_if<CapitalReleased>(&event); paid && paid->last && of(paid->subscription).reduces_only) {
    subscriptions[paid->subscription].exit_continues = false;
  } else if (const auto* resized = get_if<ResizeEnded>(&event); resized && of(resized->subscription).reduces_only) {
    subscriptions[resized->subscription].exit_continues = false;
  } else if (const auto* drift = get_if<DriftResolved>(&event); drift && drift->subscription && drift->quantity != Quantity{}) {
    subscriptions[*drift->subscription].exit_continues = false;
  } else if (const auto* timer = get_if<DeadlineSet>(&event); timer && timer->name == wishes::completed_lot_deadline) {
    TradeAttempt& attempt = subscriptions[SubscriptionId(timer->target.key)];  // the lot's sale is a new exit
    attempt.exit_since = attempt.last_intent_at = at;
    attempt.exit_continues = false;
  } else if (const auto* halt = get_if<TradingHalted>(&event); halt && !halt->until) {
    halted_by_limit = halt->by.empty();
    limit_halt_stands = limit_halt_stands || halted_by_limit;
  } else if (const auto* resumed = get_if<TradingRearmed>(&event)) {  // cancels entries signalled during the halt
    halted_by_limit = resumed->scope.kind == ScopeKind::account && std::exchange(limit_halt_stands, false);
  } else if (std::holds_alternative<FlattenPositions>(event) || std::holds_alternative<StrategySwitched>(event)) {
    halted_by_limit = false;
  }
}

TradeAttempt TradeAttempts::of(SubscriptionId subscription) const {
  const auto found = subscriptions.find(subscription);
  return found == subscriptions.end() ? TradeAttempt{} : found->second;
}

}  // namespace tally
