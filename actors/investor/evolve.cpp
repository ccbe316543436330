// How an investor records what happened. Nothing here judges.
#include "actors/investor/groups.hpp"
#include "actors/investor/portfolio.hpp"
#include "actors/rules/keys/plan_keys.hpp"
#include "actors/rules/stake_changes.hpp"
#include "actors/rules/keys/transfer_keys.hpp"
#include "messages/assert.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

using State = Investor::State;

Investor::Holding& holding_of(State& state, SubscriptionId subscription) {
  const auto it = state.holdings.find(subscription);
  TALLY_ASSERT(it != state.holdings.end());
  return it->second;
}

void remember(State& state, const IdempotencyKey& key, Time at, Investor::Content content) {
  if (is_plan_step(key)) return;
  const Symbol scope = content.subscription.symbol();   // empty for deposits and withdrawals
  state.answered.remember({scope, key}, at, std::move(content));
}

void add_to_buffer(State& state, Investor::Holding& holding, Money residual) {
  TALLY_ASSERT(residual >= Money{});
  holding.buffer += residual;
  state.buffer += residual;
}

// A fill, a cross or an assigned drift. In a currency pair, the quantity is foreign cash.
template <class Trade>
void add_traded(Investor::Holding& holding, const Trade& trade, Quantity quantity) {
  if (!trade.base_currency.empty()) return add_pair_quantity(holding.stake, quantity);
  holding.stake.position += quantity;
  holding.stake.multiplier = multiplier_of(trade);
}

template <class Trade>
void settle(State& state, const Trade& trade, const SplitRow& row, Price price) {
  Investor::Holding& holding = holding_of(state, row.intent.subscription);
  if (price != Price{} && trade.base_currency.empty()) state.marks[holding.product] = price;
  add_to_buffer(state, holding, add_cash(holding.stake, trade.currency, row.cash, row.residual));
  add_traded(holding, trade, row.quantity);
  if (sign(row.quantity) == sign(holding.stake.position) && trade.base_currency.empty()) holding.income = {};
  if (state.withdrawal) state.withdrawal->traded = true;
}

void add_income(Money& income, Money change) { income = std::max(income + change, Money{}); }

bool is_closing_payout(const State& state, const IdempotencyKey& key) { return state.closing && state.closing->key == key; }

void see_mark(State& state, ProductId product, Price price, Price rate) {
  state.marks[product] = price;
  if (rate == Price{}) return;
  for (auto& [subscription, holding] : state.holdings)
    if (holding.product == product && !holding.currency_differs) see_rate(holding.stake, rate);
}

}  // namespace

void Investor::evolve(State& state, const MarkCaptured& mark) {
  see_mark(state, mark.product, mark.price, rate_or_zero(mark.rate));
  if (!state.groups.empty()) state.priced_at[mark.product] = mark.at;
}

void Investor::evolve(State& state, const FillSplit& split, Row row) {
  settle(state, split, split.rows.at(row.index), split.price);
}

void Investor::evolve(State& state, const InternalNettingSettled& cross, Row row) {
  settle(state, cross, cross.rows.at(row.index), cross.mid);
}

void Investor::evolve(State& state, const FillCorrected& corrected, Row row) {
  const CorrectedRow& mine = corrected.rows.at(row.index);
  Stake& stake = holding_of(state, mine.intent.subscription).stake;
  add_cash(stake, corrected.currency, mine.cash);
  if (!corrected.base_currency.empty()) return add_pair_quantity(stake, corrected.change_of(mine.quantity));
  stake.position += corrected.change_of(mine.quantity);
}

void Investor::evolve(State& state, const ProductTermsApplied& terms, Row row) {
  Holding& holding = holding_of(state, terms.rows.at(row.index).subscription);
  if (holding.product == terms.product) holding.currency_differs = !apply_terms(holding.stake, holding.currency, terms);
}

void Investor::evolve(State& state, const CashAttributed& event, Row row) {
  const CashRow& mine = event.rows.at(row.index);
  if (state.progress && mine.cash > Money{}) state.progress->settled_distance = {};
  const Money income = is_reinvestable(event.kind) ? mine.cash : Money{};
  if (!mine.subscription.empty()) {
    Holding& holding = holding_of(state, mine.subscription);
    add_income(holding.income, event.currency.empty() ? income : converted(holding.stake, income));
    return add_to_buffer(state, holding, add_cash_row(holding.stake, event, mine));
  }
  add_income(state.income, income);
  state.unallotted += mine.cash + mine.residual;
  state.receivable += mine.receivable;
  state.payable += mine.payable;
  fit_pools(state);
}

// A new receiver has version 0 until its SubscriptionUpdated, which follows in the same step.
void Investor::evolve(State& state, const PositionsConverted& event, Row row) {
  const ConvertedRow& mine = event.rows.at(row.index);
  if (Holding& holding = holding_of(state, mine.subscription); holding.product == event.product) holding.stake.position = mine.after;
  const Price mark = event.mark == Price{} && event.kind == FactKind::split ? event.price : event.mark;
  if (mark != Price{}) state.marks[event.product] = mark;
  if (event.kind == FactKind::cash_in_lieu && state.withdrawal && !state.closing)  // its fraction of a lot has been settled
    state.withdrawal->exhausted.erase(mine.subscription);
  Holding& paid = state.holdings[mine.receiver.empty() ? mine.subscription : mine.receiver];
  add_to_buffer(state, paid, add_cash(paid.stake, event.currency, mine.cash, mine.residual));
  if (mine.receiver.empty()) return;
  if (paid.source == delivery_source() && !paid.group) paid.plan.reset();  // its earlier lots may have moved into a plan
  paid.product = event.into;
  paid.stake.position += mine.delivered;
  if (event.price != Price{}) state.marks[event.into] = event.price;
  if (const auto& foreign = holding_of(state, mine.subscription).stake.foreign) see_rate(paid.stake, foreign->rate);
}

void Investor::evolve(State& state, const PositionsSettled& event, Row row) {
  const SettledRow& mine = event.rows.at(row.index);
  Holding& holding = holding_of(state, mine.subscription);
  add_to_buffer(state, holding, add_cash(holding.stake, event.currency, mine.cash, mine.residual));
  holding.stake.position += mine.quantity;
  state.marks[event.product] = event.price;
}

void Investor::evolve(State& state, const CapitalReleased& released) {
  Holding& holding = holding_of(state, released.subscription);
  holding.allotted -= released.amount;
  holding.stake.cash -= released.amount;
  state.unallotted += released.amount;
  if (!holding.group) add_income(holding.income, -released.amount);  // a group's pool still funds its members
  if (!state.withdrawal || state.withdrawal->key != released.key) {
    if (holding.group) state.groups.at(*holding.group).pool += released.amount;
    else if (!is_plan_step(released.key))
      state.released.add(fingerprint_of(ScopedKey{released.subscription.symbol(), released.key}), 0);
    if (state.progress && state.progress->gather_step == released.key) state.progress->gathered += released.amount;
    if (!holding.group) note_denied_addition(state, released);
    fit_pools(state);
    return;
  }
  Withdrawal& due = *state.withdrawal;
  due.traded = due.traded || released.at != due.requested_at;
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
    return fit_pools(state);
  }
  Holding& holding = holding_of(state, *drift.subscription);
  if (drift.kind == DriftKind::cash) {
    add_cash(holding.stake, drift.cash_currency, drift.amount);
    return;
  }
  add_cash(holding.stake, drift.cash_currency, -notional(drift.price, drift.quantity, multiplier_of(drift)));
  add_traded(holding, drift, drift.quantity);
  if (drift.is_lost_trade()) state.lost_traders.insert(*drift.subscription);
  if (drift.base_currency.empty()) state.marks[holding.product] = drift.price;
}

void Investor::evolve(State& state, const PayoutCleared& cleared) {
  for (const ProductMark& mark : cleared.marks) see_mark(state, mark.product, mark.price, mark.rate);
  if (state.withdrawal && is_closing_payout(state, state.withdrawal->key))  // everything, at the present rates and fees
    state.withdrawal->asked = whole_units(std::max(virtual_capital(state), Money{}), state.withdrawal->minimum_unit).whole;
}

void Investor::evolve(State& state, const PayoutHeld& held) {
  if (!state.withdrawal || state.withdrawal->key != held.key) return;
  if (held.action == PayoutHoldAction::deny) return state.withdrawal.reset();
  if (held.rule == Code::MARKET_CLOSED) return void(state.withdrawal->awaits_open = true);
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
  if (is_closing_payout(state, cancelled.withdrawal)) state.closing.reset();
  remember(state, cancelled.key, cancelled.at, {Asked::cancellation, {}, {}, {}, {}, false, {}});
}

void Investor::evolve(State& state, const PayoutRequested& request) {
  if (!state.withdrawal)
    state.withdrawal = Withdrawal{request.key, request.amount, request.minimum_unit, {}, {}, 0, request.immediate};
  state.withdrawal->clearing = true;
  state.withdrawal->awaits_open = false;
  if (state.queued && state.queued->key == request.key) state.queued.reset();
}

void Investor::evolve(State& state, const InvestorLedgerUpdated& updated) {
  state.unallotted += updated.amount;
  if (updated.reason == LedgerReason::withdrawal && updated.amount < Money{}) add_income(state.income, updated.amount);
  if (state.progress) state.progress->settled_distance = {};
  TALLY_ASSERT(state.unallotted >= Money{} || updated.reason == LedgerReason::deposit || updated.reverses || updated.value_at ||
               updated.rebooked);  // corrections may overdraw
  fit_pools(state);
  if (updated.reason != LedgerReason::deposit) return;
  if (updated.reverses || transfer_of_deposit_key(updated.key) != 0) note_recent_deposit(state.confirmed, updated);
  if (updated.reverses) return;
  Content content;
  content.what = Asked::deposit;
  content.amount = updated.amount;
  remember(state, updated.key, updated.at, content);
}

void Investor::evolve(State& state, const SubscriptionUpdated& updated) {
  Holding& holding = state.holdings[updated.subscription];
  note_in_link(holding, updated);
  const bool moved = updated.version > 1 && holding.product != updated.product;
  if (moved) {
    forget_terms(holding.stake);
    holding.currency_differs = !holding.currency.empty();  // until the terms of the new contract arrive
  }
  holding.source = updated.source;
  holding.product = updated.product;
  holding.terms = updated.terms;
  holding.version = updated.version;
  holding.ceiling = updated.ceiling.value_or(updated.terms);
  holding.entry = updated.entry;
  holding.loss_limit = updated.loss_limit;
  holding.auto_convert = updated.auto_convert;
  holding.group = updated.group;
  if (updated.group && updated.version == 1) return;  // GroupUpdated records the command
  // As it was asked: a change names no source, and a product only where that is another one; an addition's capital follows with CapitalAllotted.
  if (updated.version == 1)
    remember(state, updated.key, updated.at,
             {Asked::subscription, updated.subscription, updated.source, updated.product, {}, false, updated.terms, updated.entry,
              digest_of_addition(updated.loss_limit ? std::optional(updated.loss_limit->level) : std::nullopt, updated.auto_convert)});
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
  if (allotted.amount < Money{} && state.unallotted <= Money{}) return;  // an undone write-off restores a debt, and frees nothing
  TALLY_ASSERT(state.unallotted >= Money{});
  Money* const pool = holding.group ? &state.groups.at(*holding.group).pool : nullptr;
  if (pool) *pool -= std::min(*pool, allotted.amount);  // a write-off repays a member's debt from free cash
  else if (is_plan_step(allotted.key)) return;
  else if (Content* addition = state.answered.find({allotted.subscription.symbol(), allotted.key})) addition->amount = allotted.amount;
  else remember(state, allotted.key, allotted.at, {Asked::allotment, allotted.subscription, {}, {}, allotted.amount, false, {}});
}

void Investor::evolve(State& state, const WithdrawalRequested& requested) {
  if (!state.withdrawal) state.withdrawal = Withdrawal{requested.key, requested.amount, requested.minimum_unit, {}, {}, 0};
  if (state.withdrawal->requests++ == 0) state.withdrawal->requested_at = requested.at;
  state.withdrawal->clearing = false;
  for (const WithdrawalRow& row : requested.rows) state.withdrawal->awaited.emplace(row.subscription, row.amount);
  if (is_closing_payout(state, requested.key)) return;
  remember(state, requested.key, requested.at, {Asked::withdrawal, {}, {}, {}, requested.amount, true, {}});
}

void Investor::evolve(State& state, const WithdrawalSettled& settled) {
  state.withdrawal.reset();
  if (is_closing_payout(state, settled.key)) return void(state.closing->paid = settled.paid);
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
