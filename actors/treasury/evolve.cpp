// The treasury's state updates (`evolve`). Those for its own fact and fee events are in evolve_facts.cpp.
//
// A "fact" is a corporate action or a payment that is not a trade. A "drift" is a reconciliation break. A BrokerDoubt marks a
// price or the books as unverified until the reconciliation with its request number completes.
#include <algorithm>

#include "actors/rules/epoch.hpp"
#include "actors/rules/keys/plan_keys.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/rules/payments/small_balance.hpp"
#include "actors/treasury/payouts/cash_doubt.hpp"
#include "actors/treasury/payouts/cash_proof.hpp"
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/protection/close_out.hpp"
#include "actors/treasury/payouts/leavers.hpp"
#include "actors/treasury/paid_orders.hpp"
#include "actors/treasury/plans/held_currencies.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/fees/price_doubt.hpp"
#include "actors/rules/drift_facts.hpp"
#include "actors/rules/proportion.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/books.hpp"
#include "actors/treasury/payouts/reserves.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/treasury/valuation.hpp"
#include "market/boundary/possible.hpp"

namespace tally {
namespace {

// An internal cross records only the time of its mid price. The cross is assumed to happen at most this much later.
constexpr std::int64_t cross_delay_ns = 5 * ns_per_s;

void update_market_price(TreasuryState& state, ProductId product, HeldMarket& market, Price price, Time at) {
  record_ended_days(state, at);
  if (at < market.marked_at && market.marked_at != Time{}) return;  // a backtest may begin before 1970
  track_price_for_margin(state, product, market, price, at);
  const bool can_split = market.open > 0 && !market.terms.contract;
  if (can_split && market.price && is_price_jump(*market.price, price, state.price_jump_factor)) {
    BrokerDoubt& jump = state.jumps.try_emplace(product, BrokerDoubt{at, 0}).first->second;
    Quantity net;
    for (const auto& [subscription, holder] : market.holders) net += holder.position;
    const bool broker_is_flat = net == Quantity{} && doubts_flat_broker(state.rules);
    jump.request = broker_is_flat || jump.request == needs_operator_confirmation ? needs_operator_confirmation : 0;
    market.last_jump = PriceJump{*market.price, price, at};
  }
  market.price = price;
  market.priced_at = at;
}

void update_exchange_rate(TreasuryState& state, const std::string& currency, const ExchangeRate& rate) {
  if (currency.empty() || rate.price <= Price{}) return;
  ExchangeRate& stored = state.rates[currency];
  if (newest_of(stored.at, rate.at) == rate.at) stored = rate;
}

void update_market_mark(TreasuryState& state, ProductId product, Price price, Time at, const std::optional<ExchangeRate>& rate) {
  if (price == Price{} && at == Time{}) return;
  HeldMarket& market = state.markets[product];
  update_market_price(state, product, market, price, at);
  market.marked_at = newest_of(market.marked_at, at);
  if (rate) update_exchange_rate(state, market.terms.currency, *rate);
}

// Saves the current holders for each scheduled fact that is effective but not booked yet, so that a later trade does not count
// for it.
void snapshot_holders_of_due_facts(TreasuryState& state, ProductId product, Time traded_at) {
  const auto listed = state.facts.by_product.find(product);
  if (listed == state.facts.by_product.end()) return;
  for (const auto& [effective_at, number] : listed->second.scheduled) {
    if (effective_at > traded_at) return;
    FactRecord& record = state.facts.records.at(number);
    if (record.holders) continue;
    record.holders = present_holders(state, product);
    state.facts.holder_count += record.holders->size();
  }
}

// `at` is the time of the price, and `traded_by` the latest time at which the trade can have happened.
template <class Trade>
void book_trade(TreasuryState& state, const Trade& trade, Price price, Time at, Time traded_by) {
  const ProductId product = trade.batch.product;
  snapshot_holders_of_due_facts(state, product, at);
  HeldMarket& market = state.markets[product];
  market.multiplier = multiplier_of(trade);
  if (trade.batch.kind == BatchKind::move)  // it repeats a price, which must not count as a current one
    record_ended_days(state, at);
  else
    update_market_price(state, product, market, price, at);
  if (!trade.base_currency.empty() && !state.rates.contains(trade.base_currency))
    update_exchange_rate(state, trade.base_currency, {price, "fill", at});
  HolderLedger ledger(state, product, traded_by, trade.currency);
  for (const SplitRow& row : trade.rows) ledger.book(row.intent.subscription, row.investor, row.quantity, row.cash, row.residual);
}

void move_capital(TreasuryState& state, InvestorId investor, SubscriptionId subscription, Money amount,
                  bool restores_debt = false) {
  SubscriptionBook& book = state.subscriptions[open_subscription(state, subscription, investor)];
  book.cash += amount;
  if (amount < Money{} && !book.in_group && !values_missed_days(state.rules)) state.waiting.note_revalued(investor);
  // While a day waits for its marks, a release charges no provider's share. It stays accrued, so that day's gain is unchanged.
  const bool waits = values_missed_days(state.rules) && !state.waiting.ends.empty();
  record_fee_flow(state.fees, {investor, FactKind::provider_share, book.source}, amount, book.in_group || restores_debt || waits);
}

// Adds to `drift.payable` the amount that each investor would pay if `amount` were allocated pro rata now.
void add_drift_payables(const HeldMarket& market, Money amount, ProRataBasis basis, UnassignedDrift& drift) {
  Quantity longs, shorts;
  for (const auto& [subscription, holder] : market.holders) (holder.position > Quantity{} ? longs : shorts) += holder.position;
  const Quantity net = longs + shorts;
  const Quantity total = basis == ProRataBasis::all_holders ? net : net > Quantity{} ? longs : shorts;
  if (basis == ProRataBasis::net_side && amount > Money{}) return;
  for (const auto& [subscription, holder] : market.holders) {
    if (sign(amount) * sign(holder.position) * sign(net) >= 0) continue;
    const auto share = [&, size = abs(holder.position)] { return proportion_of(abs(amount), size.units(), abs(total).units()); };
    Money& payable = drift.payable[holder.investor];
    payable = std::min(payable + (boundary::beyond_measure(share) ? boundary::amount_max : share()), boundary::amount_max);
  }
}

// If positions have changed since a payment that longs and shorts share, the allocation is unknown and unbounded. Each holder's
// payable is then set to the maximum.
void mark_payables_unknown(const HeldMarket& market, Time at, UnassignedDrift& drift) {
  if (market.holders.size() < 2) return;
  for (const auto& [subscription, holder] : market.holders)
    if (holder.held_since(at)) drift.payable[holder.investor] = boundary::amount_max;
}

// A late trade report changes who held the product at each later payment.
void invalidate_shares_after_late_trade(TreasuryState& state, ProductId product, Time traded_at) {
  if (!doubts_shares_after_late_fill(state.rules)) return;
  for (auto& [number, drift] : state.drifts)
    if (drift.shared_by_both_sides && drift.product == product && traded_at < drift.origin.last_at)
      mark_payables_unknown(state.markets.at(product), drift.origin.first_at, drift);
}

// The worst-case P&L (<= 0) of the trades behind a position drift that has no price. It becomes the drift's `amount`. The net
// quantity is not enough, because buys and sells cancel out while their losses remain.
Money worst_case_drift_pnl(const TreasuryState& state, const UnassignedDrift& before, UnassignedDrift change) {
  change.quantity -= before.quantity;
  const auto worst = [&] {
    Money earlier = before.origin.cash ? *before.origin.cash + value_of_drift(state, before) : before.amount;
    const bool is_unpriced_liquidation = !before.origin.cash && !before.origin.trade.empty() && before.origin.replaces == 0;
    if (is_unpriced_liquidation) earlier = -abs(value_of_drift(state, before));
    return std::min(earlier, -abs(value_of_drift(state, change)));
  };
  return boundary::beyond_measure(worst) ? -boundary::amount_max : worst();
}

// The cash drift inherits the worst-case P&L of the position drift that is about to close.
void inherit_worst_case_pnl(const TreasuryState& state, UnassignedDrift& cash) {
  for (const auto& [number, trades] : state.drifts) {
    if (trades.kind != DriftKind::position || trades.product != cash.product) continue;
    UnassignedDrift closed = trades;
    closed.quantity = {};
    cash.charges = std::min(cash.charges - worst_case_drift_pnl(state, trades, std::move(closed)), boundary::amount_max);
    cash.quantity = trades.quantity;
  }
}

// A former investor whose deposit only repays a debt, such as a wire fee, does not become active again.
bool only_covers_debt(const TreasuryState& state, const InvestorLedgerUpdated& deposit) {
  return pays_leavers(state.rules) && state.leavers.contains(deposit.investor) &&
         equity_of(state, state.account_index.at(deposit.investor)) + deposit.amount < small_balance_limit(state.minimum_unit);
}

}  // namespace

// ---- inputs ----
void Treasury::evolve(State& state, const AccountConfigured& account) {
  state.currency = account.currency;
  state.minimum_unit = account.minimum_unit;
  state.guarantor = account.guarantor;
  state.price_jump_factor = account.price_jump_factor;
  state.rate_age_ms_max = account.rate_age_ms_max;
  state.mark_age_ms_max = account.mark_age_ms_max;
  state.time_zone = account.time_zone;
  state.interest = account.interest;
  state.awaits_postings = account.awaits_postings;
  state.charges_to = account.charges_to;
  state.instructions.needs_cover = account.needs_cover;
}

void Treasury::evolve(State& state, const ProductDefined& product) {
  HeldMarket& market = state.markets[product.product];
  market.multiplier = multiplier_of(product);
  market.terms = product;
  convert_in_older_plans(state);
}

void Treasury::evolve(State& state, const ShardStarted& started) {
  if (!breaks_ties_by_date(state.rules))
    for (auto& [product, listed] : state.facts.by_product) listed.newest_under_rules_6 = listed.newest_booked;
  state.rules = started.rules;
  convert_in_older_plans(state);
  state.instructions.live_clock = started.live_clock;
  state.plans.timer_set = false;  // a wrong clock may have set it far ahead
  for (auto& [product, doubt] : state.instructions.doubts) doubt.at = std::min(doubt.at, started.at);
  if (started.set_back_ns > 0 || boundary::is_future(Time{state.reserves.today * ns_per_day}, started.at))
    forget_days_after(state.reserves, started.at);
  if (started.generation > 0) state.unverified = BrokerDoubt{started.at, 0};  // a restored journal may lack its last trades
  // Days that ended early because the clock was wrong are ended again, unless they were already accrued.
  if (const auto early = state.waiting.ends.upper_bound(started.at);
      started.set_back_ns > 0 && early != state.waiting.ends.end()) {
    state.day_end = *early;
    state.waiting.ends.erase(early, state.waiting.ends.end());
    if (state.waiting.ends.empty()) state.waiting = {};
  }
  track_next_day_end(state);
  // A mark with a future timestamp must not block newer prices forever.
  for (auto& [product, market] : state.markets)
    if (boundary::is_future(market.marked_at, started.at)) market.marked_at = market.priced_at = {};
}

void Treasury::evolve(State& state, const MarkCaptured& mark) {
  update_market_mark(state, mark.product, mark.price, mark.at, mark.rate);
}

void Treasury::evolve(State& state, const DeadlineReached& reached) {
  record_ended_days(state, reached.at);
  if (reached.name == investment_deadline) state.plans.timer_set = false;
}

void Treasury::evolve(State& state, const MarketHoursReported& hours) { state.markets[hours.product].closure = hours.closure; }

void Treasury::evolve(State& state, const PriceReached& reached) {
  update_market_mark(state, reached.product, reached.price, reached.at, reached.rate);
}

void Treasury::evolve(State& state, const SubscriptionUpdated& updated) {
  SubscriptionBook& book = state.subscriptions[open_subscription(state, updated.subscription, updated.investor)];
  if (state.accounts[book.investor].investor != updated.investor) return;
  if (!book.is_receiver) book.source = updated.source;
  if (updated.previous_product && !values_missed_days(state.rules)) state.waiting.note_revalued(updated.investor);
  if (updated.terms.active) state.leavers.erase(updated.investor);
  track_terms_for_margin(state, book, updated.terms);
  book.product = updated.product;
  book.leverage_max = updated.terms.leverage_max;
  book.in_group = updated.group.has_value();
  book.is_active = updated.terms.active;
  book.is_retired = !book.is_active && (book.is_retired || is_plan_step(updated.key));
  record_conversion_choice(state, book, updated.auto_convert);
  update_plan_register(state, updated);
}

void Treasury::evolve(State& state, const InvestorLedgerUpdated& moved) {
  record_ended_days(state, moved.at);
  if (moved.reason == LedgerReason::deposit || moved.reverses || moved.value_at) require_new_cash_check(state.proof);
  if (moved.reason == LedgerReason::deposit && moved.amount > Money{}) {
    if (!only_covers_debt(state, moved)) state.leavers.erase(moved.investor);
    state.shortfalls.recoverable.erase(moved.investor);
  }
  if (moved.value_at && state.cash_check.missing > Money{}) state.unverified = BrokerDoubt{moved.at, 0};
  if (moved.reverses && moved.reason == LedgerReason::withdrawal)
    state.supplements.awaited.erase(moved.investor);  // an operator is correcting the payout
  record_cash_flow_during_hold(state, moved);
  update_booking_register(state, moved);
  update_plan_register(state, moved);
  const InvestorIndex investor = open_account(state, moved.investor);
  // An uncovered reserve is shared like a shortfall, so a withdrawal must not shift its shares either.
  if (state.insolvent.empty() && uncovered_reserves(state, moved.at).empty())
    state.flows.clear();
  else
    state.flows[investor] += moved.amount;
  book_cash(state, investor, moved.amount);
  if (moved.reason != LedgerReason::deposit) state.waiting.note_revalued(moved.investor);
  if (values_missed_days(state.rules))
    state.waiting.note(
        {.at = moved.value_at.value_or(moved.reverses.value_or(moved.at)), .investor = moved.investor, .cash = moved.amount});
  else if (!state.waiting.ends.empty() && (moved.reason == LedgerReason::deposit || dates_flows_for_fees(state.rules)))
    state.waiting.note({.at = moved.value_at.value_or(
                            dates_flows_for_fees(state.rules) && moved.reverses ? *moved.reverses : *state.waiting.ends.rbegin()),
                        .investor = moved.investor,
                        .cash = moved.amount});
  record_fee_flow(state.fees, {moved.investor, FactKind::performance_fee, {}}, moved.amount,
                  moved.reason == LedgerReason::deposit || moved.value_at);
}

// A debt restored by undoing a write-off is not a withdrawal, so it lowers the high-water mark by its amount, not pro rata.
void Treasury::evolve(State& state, const CapitalAllotted& allotted) {
  const bool restores_debt = allotted.amount < Money{} && allotted.investor == state.shortfalls.debtor;
  move_capital(state, allotted.investor, allotted.subscription, allotted.amount, restores_debt);
}

void Treasury::evolve(State& state, const CapitalReleased& released) {
  move_capital(state, released.investor, released.subscription, -released.amount);
}

void Treasury::evolve(State& state, const BufferAdjusted& adjusted) {
  InvestorAccount& account = state.accounts[open_account(state, adjusted.investor)];
  for (const BufferShare& share : adjusted.shares) account.buffer += share.amount;
}

void Treasury::evolve(State& state, const TransferPolicyApplied& applied) {
  state.second_approval = applied.policy.control() == TransferControl::second_approval;
  state.bookings.approval_above = state.second_approval ? applied.policy.approval_above : std::nullopt;
}

void Treasury::evolve(State& state, const FillSplit& fill) {
  book_trade(state, fill, fill.price, fill.at, fill.at);
  record_paid_order(state.costs, fill);
  if (fill.batch.kind == BatchKind::withdrawal) update_plan_register(state, fill);
  invalidate_shares_after_late_trade(state, fill.batch.product, fill.at);
}

void Treasury::evolve(State& state, const InternalNettingSettled& cross) {
  if (cross.batch.kind != BatchKind::move)
    return book_trade(state, cross, cross.mid, cross.mid_at, cross.mid_at + cross_delay_ns);
  // Moved lots keep the leverage of their entry. A lower limit of the receiver must lead to a sale, and not to a close-out.
  auto& frozen = state.instructions.entry_leverage;
  const auto holds = [&](const SubscriptionBook& book) { return stake_of(state, book).position != Quantity{}; };
  Ratio leverage;
  for (const SplitRow& row : cross.rows)
    if (const SubscriptionBook& book = state.book_of(row.intent.subscription); holds(book) && cross.base_currency.empty())
      leverage = std::max(leverage, frozen.contains(book.subscription) ? frozen.at(book.subscription) : book.leverage_max);
  book_trade(state, cross, cross.mid, cross.mid_at, cross.mid_at);
  for (const SplitRow& row : cross.rows)
    if (const SubscriptionBook& book = state.book_of(row.intent.subscription);
        sign(stake_of(state, book).position) == sign(row.quantity) && leverage > book.leverage_max)
      frozen[book.subscription] = leverage;
}

void Treasury::evolve(State& state, const FillCorrected& corrected) {
  record_ended_days(state, corrected.at);
  require_new_cash_check(state.proof);
  HolderLedger ledger(state, corrected.product, corrected.at, corrected.currency);
  for (const CorrectedRow& row : corrected.rows)
    ledger.book(row.intent.subscription, row.investor, corrected.change_of(row.quantity), row.cash);
  if (corrected.change_of(corrected.quantity) != Quantity{})
    invalidate_shares_after_late_trade(state, corrected.product, Time{INT64_MIN});
}

void Treasury::evolve(State& state, const ReportMismatched& report) {
  // An unknown trade in the broker's records becomes a position drift only when a reconciliation completes.
  const bool trade_without_drift = report.quantity == Quantity{} && report.rule.text() == "ORPHAN";
  if (told_in_part(report) || trade_without_drift) state.unverified = BrokerDoubt{report.at, 0};
}

void Treasury::evolve(State& state, const DriftDetected& found) {
  update_booking_register(state, found);
  if (found.kind == DriftKind::target_residual) return;
  accounting::record_drift(state.facts.drift_dates, found);
  const DriftOrigin origin = found.origin.value_or(DriftOrigin{0, found.at, found.at, {}, {}, {}});
  UnassignedDrift drift{found.kind, found.product, found.difference, found.amount, found.currency, origin, {}};
  Money added = found.amount;
  if (auto before = state.replaced.extract(origin.replaces)) {
    added -= before.mapped().amount;
    drift.payable = std::move(before.mapped().payable);
    drift.charges = before.mapped().charges;
    drift.shared_by_both_sides = before.mapped().shared_by_both_sides;
    if (found.kind == DriftKind::cash) drift.quantity = before.mapped().quantity;
    if (tracks_unknown_results(state.rules) && found.kind == DriftKind::position && !origin.cash)
      drift.amount = worst_case_drift_pnl(state, before.mapped(), drift);
  }
  if (found.cause == unknown_pnl_cause) inherit_worst_case_pnl(state, drift);
  const auto market = state.markets.find(found.product);
  const bool by_position = found.kind == DriftKind::cash && found.currency.empty() && market != state.markets.end();
  if (by_position && added < Money{}) drift.charges -= added;
  const ProRataBasis basis = infer_pro_rata_basis(found.cause).value_or(ProRataBasis::net_side);
  if (by_position) add_drift_payables(market->second, added, basis, drift);
  if (by_position && basis == ProRataBasis::all_holders) {
    drift.shared_by_both_sides = true;
    const auto traded_since = [&](const auto& holder) { return holder.second.traded_at > origin.last_at; };
    if (std::ranges::any_of(market->second.holders, traded_since)) mark_payables_unknown(market->second, origin.last_at, drift);
  }
  state.drifts.insert_or_assign(found.drift, std::move(drift));
}

// The price that the operator specified belongs to a past trade, so it does not replace a known mark.
void Treasury::evolve(State& state, const DriftResolved& resolved) {
  update_booking_register(state, resolved);
  auto drift = state.drifts.extract(resolved.drift);
  state.replaced.clear();
  accounting::record_drift(state.facts.drift_dates, resolved);
  if (resolved.resolution == DriftResolution::superseded) state.replaced.insert(std::move(drift));
  // Only a new balance check can show whether resolving the drift also explains the broker's cash.
  const bool ends_position = resolved.kind == DriftKind::position && resolved.resolution != DriftResolution::superseded;
  const bool changes_check = assigns_account_cash(resolved) && state.cash_check.missing + state.cash_check.awaited > Money{};
  if (changes_check || (ends_position && state.balance_reported)) state.unverified = BrokerDoubt{resolved.at, 0};
  if (resolved.resolution != DriftResolution::assigned) return;
  record_ended_days(state, resolved.at);
  require_new_cash_check(state.proof);
  const InvestorId assignee = resolved.investor.value_or(InvestorId{});
  if (!resolved.subscription) return book_cash(state, open_account(state, assignee), resolved.amount);
  const SubscriptionIndex book = open_subscription(state, *resolved.subscription, assignee);
  if (resolved.kind == DriftKind::cash) return book_subscription_cash(state, book, resolved.cash_currency, resolved.amount, {});
  HeldMarket& market = state.markets[resolved.product];
  market.multiplier = multiplier_of(resolved);
  if (!market.price) {
    market.price = resolved.price;
    market.priced_at = resolved.at;
  }
  HolderLedger(state, resolved.product, resolved.trade_time(), resolved.cash_currency)
      .book(*resolved.subscription, assignee, resolved.quantity, -notional(resolved.price, resolved.quantity, market.multiplier));
  if (resolved.reverses != 0) restore_holder(state, resolved);
}

void Treasury::evolve(State& state, const VenueStateRequested& requested) {
  state.proof.requested = requested.request;
  for (auto& [product, jump] : state.jumps)
    if (jump.request == 0) jump.request = requested.request;
  if (state.unverified && state.unverified->request == 0) state.unverified->request = requested.request;
}

// A reconciliation with a difference that did not become a drift is inconclusive. It clears no earlier doubt, and marks the books
// as unverified.
void Treasury::evolve(State& state, const ReconciliationCompleted& completed) {
  for (const Remainder& remainder : completed.remainders) record_unheld_reward(state, remainder);
  const Money missing_before = missing_cash(state);
  update_cash_proof(state, completed);
  if (completed.cash) {
    state.balance_reported = true;
    state.bookings.compared = state.bookings.count;
    state.cash_check = *completed.cash;
  }
  update_payout_stop(state, missing_before);
  update_plan_register(state, completed);
  std::uint64_t explained_differences = state.cash_check.missing > Money{} ? 1 : 0;
  for (const auto& [number, drift] : state.drifts) explained_differences += drift.kind == DriftKind::position ? 1 : 0;
  if (completed.differences > explained_differences) {
    state.unverified = BrokerDoubt{};
    return;
  }
  const auto settled = [&](const BrokerDoubt& doubt) { return doubt.request != 0 && doubt.request <= completed.request; };
  std::erase_if(state.jumps, [&](const auto& jump) { return settled(jump.second); });
  if (state.unverified && settled(*state.unverified)) state.unverified.reset();
}

void Treasury::evolve(State& state, const EntityStopped& stopped) { state.stopped.insert(stopped.entity); }

// The resumed entity's queued reports take several steps to arrive, so the books count as unverified until then.
void Treasury::evolve(State& state, const EntityResumed& resumed) {
  state.plans.timer_set = false;  // its deadline may have been quarantined
  if (state.stopped.erase(resumed.entity) > 0 && must_wait_for(TreasuryCommand::payout, resumed.entity.kind))
    state.unverified = BrokerDoubt{};
}

void Treasury::evolve(State& state, const PayoutRequested& request) {
  open_account(state, request.investor);
  OpenPayout& payout = state.payouts[request.investor];
  const bool continues = payout.request.key == request.key;
  payout = {request, true, {}, continues ? payout.requested_after : state.proof.requested, continues ? payout.sold : Money{}};
}

void Treasury::evolve(State& state, const WithdrawalSettled& settled) {
  update_plan_register(state, settled);
  state.payouts.erase(settled.investor);
  if (const auto leaver = state.leavers.find(settled.investor); leaver != state.leavers.end()) leaver->second = true;
}

// ---- own events ----
void Treasury::evolve(State& state, const PayoutCleared& cleared) {
  OpenPayout& payout = state.payouts.at(cleared.investor);
  payout.due = false;
  payout.hold = {};
}

void Treasury::evolve(State& state, const PayoutHeld& held) {
  if (held.action == PayoutHoldAction::deny) return void(state.payouts.erase(held.investor));
  OpenPayout& payout = state.payouts.at(held.investor);
  payout.request.deniable = false;
  payout.hold = held.rule;
}

void Treasury::evolve(State& state, const ShortfallUpdated& updated) {
  const InvestorIndex investor = state.account_index.at(updated.investor);
  state.shortfalls.small.erase(updated.investor);
  if (updated.amount > Money{}) {
    if (pays_leavers(state.rules) && is_small_debt(state, investor, updated.amount))
      state.shortfalls.small.insert(updated.investor);
    if (state.insolvent.empty() && !is_reserved_shortfall(state, updated.investor, updated.at)) state.flows.clear();
    state.insolvent.insert(investor);
    state.shortfalls.since[updated.investor] = updated.at;
  } else {
    state.insolvent.erase(investor);
    state.shortfalls.since.erase(updated.investor);
  }
  drop_settled_flows(state, updated.at);
}

void Treasury::evolve(State& state, const PriceConfirmed& confirmed) {
  state.jumps.erase(confirmed.product);
  HeldMarket& market = state.markets[confirmed.product];
  market.last_jump.reset();
  market.confirmed_at = confirmed.at;
  state.confirmed.add(fingerprint_of(confirmed.key.text()), static_cast<std::uint32_t>(fingerprint_of(confirmed.product.text())));
}

void Treasury::evolve(State& state, const VenuePermissionsApplied& applied) {
  state.permissions_applied = applied.number;
  state.allows_short = applied.allows_short;
  state.allows_credit = applied.allows_credit;
  state.instructions.uncovered = applied.uncovered;
}

}  // namespace tally
