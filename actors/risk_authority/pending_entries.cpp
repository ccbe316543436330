// The risk authority's handling of pending entries: positions whose opening waits for a retry after a temporary obstacle. It
// cancels them, and reports when their obstacle may have cleared.
#include "actors/risk_authority/pending_entries.hpp"

#include <algorithm>

#include "actors/rules/entry_obstacles.hpp"
#include "actors/risk_authority/scopes.hpp"
#include "actors/rules/old_journals.hpp"
#include "market/market_data/market_hours.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

void unblock_entries(const RiskState& state, bool RetriedProduct::*awaits, Out<RiskAuthority::Events>& out) {
  std::uint64_t number = state.unblocked;
  for (const auto& [product, retried] : state.retried)
    if (retried.*awaits) out(EntriesUnblocked{product, ++number});
}

RetriedProduct& note_retries(RiskState& state, ProductId product, Time until) {
  RetriedProduct& retried = state.retried.try_emplace(product, RetriedProduct{until}).first->second;
  retried.until = std::max(retried.until, until);
  return retried;
}

// A withdrawal of everything cancels entries only once, when the treasury accepts it, because the payout may then be held for a
// long time.
void cancel_for_withdrawal(const RiskState& state, InvestorId investor, Out<RiskAuthority::Events>& out) {
  if (const auto found = state.withdrawing.find(investor); found != state.withdrawing.end())
    cancel_pending_entries(state, found->second, Code::WITHDRAWAL, {ScopeKind::investor, investor.symbol()}, out);
}

// Notifies a withdrawing investor's subscriptions whose markets are closed. They would not otherwise learn of the delay, because
// a sale that is queued at the broker or behind a resting stop causes no rejection.
void note_closed_markets(const RiskState& state, const PayoutCleared& cleared, Time now, Out<RiskAuthority::Events>& out) {
  const auto is_market_closed = [&](ProductId product) {
    const auto found = state.products.find(product);
    return found != state.products.end() && is_closed(found->second.closure, now);
  };
  if (std::ranges::none_of(cleared.marks, is_market_closed, &ProductMark::product)) return;
  auto subscriptions = subscriptions_in(state, {ScopeKind::investor, cleared.investor.symbol()});
  std::erase_if(subscriptions, [&](SubscriptionId id) { return !is_market_closed(state.subscribers.at(id).product); });
  out(ClosedMarketsNoted{cleared.key, cleared.investor, std::move(subscriptions)});
}

}  // namespace

void cancel_pending_entries(const RiskState& state, const IdempotencyKey& key, const RuleId& rule, const TradingScope& scope,
                            Out<RiskAuthority::Events>& out) {
  if (auto subscriptions = subscriptions_in(state, scope); !subscriptions.empty())
    out(EntriesCancelled{key, rule, std::move(subscriptions)});
}

void unblock_entries_without_price(const RiskState& state, Out<RiskAuthority::Events>& out) {
  unblock_entries(state, &RetriedProduct::awaits_price, out);
}

void unblock_paused_entries(const RiskState& state, Out<RiskAuthority::Events>& out) {
  if (state.halt_count == 0) return;  // every pause counts as a halt. This saves a scan of all products for each mark
  unblock_entries(state, &RetriedProduct::awaits_pause_end, out);
}

bool is_retried(const RiskState& state, ProductId product, const RuleId& rule, std::string_view reason, OrderCause cause) {
  if (rule == Code::DAILY_LOSS_PAUSE || cause == OrderCause::dry_run) return true;
  const auto retried = state.retried.find(product);
  return retried != state.retried.end() && state.seen_at <= retried->second.until && temporary_obstacle(rule, reason, cause);
}

void RiskAuthority::decide(const State& state, const ReconciliationCompleted& completed, const Moment&, Out<Events>& out) {
  if (completed.clean || state.armed) unblock_entries(state, &RetriedProduct::awaits_reconciliation, out);
}

void RiskAuthority::decide(const State& state, const PayoutCleared& cleared, const Moment& moment, Out<Events>& out) {
  cancel_for_withdrawal(state, cleared.investor, out);
  note_closed_markets(state, cleared, moment.now, out);
}

void RiskAuthority::decide(const State& state, const PayoutHeld& held, const Moment&, Out<Events>& out) {
  if (held.action != PayoutHoldAction::deny) cancel_for_withdrawal(state, held.investor, out);
}

void RiskAuthority::evolve(State& state, const PayoutRequested& request) {
  state.withdrawing.erase(request.investor);
  if (keeps_entries_pending(state.rules) && request.immediate && request.deniable && !request.partial)
    state.withdrawing[request.investor] = request.key;
}

void RiskAuthority::evolve(State& state, const EntriesCancelled& cancelled) {
  if (cancelled.rule == Code::WITHDRAWAL) state.withdrawing.erase(state.subscribers.at(cancelled.subscriptions.front()).investor);
}

void RiskAuthority::evolve(State& state, const SignalReceived& signal) {
  if (!signal.window) return;
  note_retries(state, signal.product, signal.window->until);
  if (!state.previous_day) state.previous_day.emplace();  // signals have an entry window only on the live clock
}

void RiskAuthority::evolve(State& state, const ResizeDue& due) {
  note_retries(state, due.product, due.signal->received_at + ns_per_day);
}

void RiskAuthority::evolve(State& state, const ResizeDeferred& deferred) {
  if (deferred.obstacle == Code::DRY_RUN) note_retries(state, deferred.product, deferred.at).awaits_approval = true;
}

// A dry run ends only with a new broker process. The reconciliation after the login shows that this process is ready.
void RiskAuthority::evolve(State& state, const BrokerTermsReported&) {
  for (auto& [product, retried] : state.retried)
    if (std::exchange(retried.awaits_approval, false)) retried.awaits_reconciliation = true;
}

void RiskAuthority::evolve(State& state, const EntryDeferred& deferred) {
  RetriedProduct& retried = note_retries(state, deferred.product, deferred.expires_at);
  const EntryObstacle* obstacle = temporary_obstacle(deferred.obstacle);
  if (obstacle && obstacle->awaits == EntryObstacle::Awaits::price) retried.awaits_price = true;
  if (obstacle && obstacle->awaits == EntryObstacle::Awaits::reconciliation) retried.awaits_reconciliation = true;
  if (deferred.obstacle != Code::DAILY_LOSS_PAUSE) return;
  retried.awaits_pause_end = true;
  // If bars drive the clock, market hours are unknown. If no bar arrives before the retry, the market counts as closed, so the
  // price is not stale.
  if (ProductRisk& product = state.products[deferred.product]; !state.prices.live && product.closure.opens_at < deferred.retry_at)
    product.closure = {product.mark_at, deferred.retry_at};
}

void RiskAuthority::evolve(State& state, const EntriesUnblocked& unblocked) {
  state.unblocked = unblocked.number;
  RetriedProduct& retried = state.retried[unblocked.product];
  retried.awaits_price = retried.awaits_reconciliation = retried.awaits_pause_end = false;
}

}  // namespace tally
