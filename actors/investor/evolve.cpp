// How an investor records what happened. Nothing here judges.
#include "actors/investor/investor.hpp"
#include "messages/assert.hpp"

namespace tally {
namespace {

using State = Investor::State;

Investor::Holding& holding_of(State& state, SubscriptionId subscription) {
  const auto it = state.holdings.find(subscription);
  TALLY_ASSERT(it != state.holdings.end());
  return it->second;
}

void remember(State& state, const IdempotencyKey& key, Time at, Investor::Content content) {
  const Symbol scope = content.subscription.symbol();   // empty for deposits and withdrawals
  state.answered.remember({scope, key}, at, std::move(content));
}

void settle(State& state, const SplitRow& row, Price price, std::int64_t multiplier) {
  Investor::Holding& holding = holding_of(state, row.intent.subscription);
  if (price != Price{}) state.marks[holding.product] = price;
  TALLY_ASSERT(row.residual >= Money{});
  holding.buffer += row.residual;
  state.buffer += row.residual;
  holding.stake.cash += row.cash;
  holding.stake.position += row.quantity;
  holding.stake.multiplier = multiplier;
}

}  // namespace

void Investor::evolve(State& state, const MarkCaptured& mark) { state.marks[mark.product] = mark.price; }

void Investor::evolve(State& state, const FillSplit& split, Row row) {
  settle(state, split.rows.at(row.index), split.price, split.multiplier);
}

void Investor::evolve(State& state, const InternalNettingSettled& cross, Row row) {
  settle(state, cross.rows.at(row.index), cross.mid, cross.multiplier);
}

void Investor::evolve(State& state, const FillCorrected& corrected, Row row) {
  const CorrectedRow& mine = corrected.rows.at(row.index);
  Stake& stake = holding_of(state, mine.intent.subscription).stake;
  stake.cash += mine.cash;
  stake.position += corrected.change_of(mine.quantity);
}

void Investor::evolve(State& state, const CapitalReleased& released) {
  Holding& holding = holding_of(state, released.subscription);
  holding.allotted -= released.amount;
  holding.stake.cash -= released.amount;
  state.unallotted += released.amount;
  if (!state.withdrawal || state.withdrawal->key != released.key) {
    state.released.add(fingerprint_of(ScopedKey{released.subscription.symbol(), released.key}), 0);
    return;
  }
  Withdrawal& due = *state.withdrawal;
  const auto asked = due.awaited.find(released.subscription);
  if (asked == due.awaited.end()) return;
  asked->second -= released.amount;
  if (!released.last) return;
  if (asked->second > Money{}) due.exhausted.insert(released.subscription);
  due.awaited.erase(asked);
}

void Investor::evolve(State& state, const DriftResolved& drift) {
  if (drift.resolution != DriftResolution::assigned) return;
  if (!drift.subscription) {
    state.unallotted += drift.amount;
    return;
  }
  Holding& holding = holding_of(state, *drift.subscription);
  if (drift.kind == DriftKind::cash) {
    holding.stake.cash += drift.amount;
    return;
  }
  holding.stake.cash -= notional(drift.price, drift.quantity, drift.multiplier);
  holding.stake.position += drift.quantity;
  holding.stake.multiplier = drift.multiplier;
  state.marks[holding.product] = drift.price;
}

void Investor::evolve(State& state, const PayoutCleared& cleared) {
  for (const ProductMark& mark : cleared.marks) state.marks[mark.product] = mark.price;
}

void Investor::evolve(State& state, const PayoutHeld& held) {
  if (!state.withdrawal || state.withdrawal->key != held.key) return;
  if (held.action == PayoutHoldAction::deny) return state.withdrawal.reset();
  state.withdrawal->waited = true;
  state.withdrawal->exhausted.clear();  // the cause of the hold may be why they could not release more
}

void Investor::evolve(State& state, const ShortfallUpdated& updated) { state.insolvent = updated.amount > Money{}; }

// Amounts that are queued together are paid as one withdrawal, under the first key.
void Investor::evolve(State& state, const LossLimitClosed& closed) {
  if (closed.amount == Money{}) return;
  if (!state.queued) state.queued = Withdrawal{closed.key, {}, closed.minimum_unit, {}, {}, 0, false};
  state.queued->asked += closed.amount;
}

void Investor::evolve(State& state, const InvestorCeilingSet& set) {
  if (set.leverage_max) state.leverage_ceiling = set.leverage_max;
  if (set.risk_fraction) state.risk_ceiling = set.risk_fraction;
  remember(state, set.key, set.at,
           {Asked::ceiling, {}, {}, {}, {}, false, {}, {}, digest_of_ceiling(set.leverage_max, set.risk_fraction)});
}

void Investor::evolve(State& state, const WithdrawalCancelled& cancelled) {
  remember(state, cancelled.key, cancelled.at, {Asked::cancellation, {}, {}, {}, {}, false, {}});
}

void Investor::evolve(State& state, const PayoutRequested& request) {
  if (!state.withdrawal)
    state.withdrawal = Withdrawal{request.key, request.amount, request.minimum_unit, {}, {}, 0, request.immediate};
  state.withdrawal->clearing = true;
  if (state.queued && state.queued->key == request.key) state.queued.reset();
}

void Investor::evolve(State& state, const InvestorLedgerUpdated& updated) {
  state.unallotted += updated.amount;
  TALLY_ASSERT(state.unallotted >= Money{} || updated.amount > Money{});
  if (updated.reason != LedgerReason::deposit) return;
  Content content;
  content.what = Asked::deposit;
  content.amount = updated.amount;
  remember(state, updated.key, updated.at, content);
}

void Investor::evolve(State& state, const SubscriptionUpdated& updated) {
  Holding& holding = state.holdings[updated.subscription];
  const bool moved = updated.version > 1 && holding.product != updated.product;
  holding.source = updated.source;
  holding.product = updated.product;
  holding.terms = updated.terms;
  holding.version = updated.version;
  holding.ceiling = updated.ceiling.value_or(updated.terms);
  holding.entry = updated.entry;
  holding.loss_limit = updated.loss_limit;
  // As it was asked: a change names no source, and a product only where that is another one; an addition's capital follows with CapitalAllotted.
  if (updated.version == 1)
    remember(state, updated.key, updated.at,
             {Asked::subscription, updated.subscription, updated.source, updated.product, {}, false, updated.terms, updated.entry,
              digest_of_loss_limit(updated.loss_limit ? std::optional(updated.loss_limit->level) : std::nullopt)});
  else if (updated.change_digest != 0)
    remember(state, updated.key, updated.at,
             {Asked::terms, updated.subscription, {}, {}, {}, false, {}, {}, updated.change_digest});
  else
    remember(state, updated.key, updated.at, {Asked::terms, updated.subscription, {}, moved ? updated.product : ProductId{}, {}, false, updated.terms, updated.entry});
}

void Investor::evolve(State& state, const CapitalAllotted& allotted) {
  Holding& holding = holding_of(state, allotted.subscription);
  holding.allotted += allotted.amount;
  holding.stake.cash += allotted.amount;
  state.unallotted -= allotted.amount;
  TALLY_ASSERT(state.unallotted >= Money{});
  if (Content* addition = state.answered.find({allotted.subscription.symbol(), allotted.key})) addition->amount = allotted.amount;
  else remember(state, allotted.key, allotted.at, {Asked::allotment, allotted.subscription, {}, {}, allotted.amount, false, {}});
}

void Investor::evolve(State& state, const WithdrawalRequested& requested) {
  if (!state.withdrawal) state.withdrawal = Withdrawal{requested.key, requested.amount, requested.minimum_unit, {}, {}, 0};
  ++state.withdrawal->requests;
  state.withdrawal->clearing = false;
  for (const WithdrawalRow& row : requested.rows) state.withdrawal->awaited.emplace(row.subscription, row.amount);
  remember(state, requested.key, requested.at, {Asked::withdrawal, {}, {}, {}, requested.amount, true, {}});
}

void Investor::evolve(State& state, const WithdrawalSettled& settled) {
  state.withdrawal.reset();
  remember(state, settled.key, settled.at, {Asked::withdrawal, {}, {}, {}, settled.asked, settled.immediate, {}});
}

// What leaves the buffer is cash in hand until it is paid.
void Investor::evolve(State& state, const BufferAdjusted& adjusted) {
  for (const BufferShare& share : adjusted.shares) {
    Holding& holding = holding_of(state, share.subscription);
    holding.buffer += share.amount;
    state.buffer += share.amount;
    state.unallotted -= share.amount;
    TALLY_ASSERT(holding.buffer >= Money{});
  }
  TALLY_ASSERT(state.buffer >= Money{});
}

}  // namespace tally
