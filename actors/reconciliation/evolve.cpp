// What reconciliation records of what happened. Nothing here judges.
#include <algorithm>

#include "actors/reconciliation/restore.hpp"
#include "actors/rules/old_journals.hpp"
#include "market/boundary/possible.hpp"
#include "actors/reconciliation/fact.hpp"
#include "actors/reconciliation/legacy_transfers.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/reconciliation/remainders.hpp"
#include "actors/reconciliation/requests.hpp"
#include "actors/reconciliation/selftest_fills.hpp"
#include "messages/codes.hpp"

namespace tally {

namespace {

Quantity signed_by(Side side, Quantity quantity) { return side == Side::buy ? quantity : -quantity; }

TrackedOrder* find(ReconciliationState& state, const ClientOrderId& id) {
  const auto order = state.orders.find(id);
  return order == state.orders.end() ? nullptr : &order->second;
}

// An order is done: forgotten, or kept for what it left unfilled.
void close(ReconciliationState& state, const ClientOrderId& id, Quantity unfilled) {
  const auto order = state.orders.find(id);
  if (order == state.orders.end()) return;
  order->second.in_doubt = false;
  order->second.residual = signed_by(order->second.side, unfilled);
  if (unfilled == Quantity{} || order->second.is_stop) state.orders.erase(order);
}

// A fill of an order that is already closed takes from its residual.
void fill_order(ReconciliationState& state, const OrderFilled& fill) {
  const auto order = state.orders.find(fill.order);
  if (order == state.orders.end()) return;
  order->second.filled = true;
  order->second.in_doubt = false;
  const Quantity left = abs(order->second.residual);
  if (left > Quantity{}) close(state, fill.order, std::max(Quantity{}, left - fill.last_quantity));
  else if (fill.leaves_quantity == Quantity{}) state.orders.erase(order);
}

// The balance in a response that is still awaited may or may not include the movement, so it is not compared.
void note_cash_moved(ReconciliationState& state) {
  if (detects_missing_cash(state.rules) && state.balance && state.request && state.request->asked)
    state.positions[ProductId{}].moved = true;
}

Money& cash_in(ReconciliationState& state, const std::string& currency) {
  return currency.empty() ? state.cash : state.foreign[currency].ours;
}

// A position in a currency pair is cash in its base currency.
void change_position(ReconciliationState& state, ComparedPosition& position, Quantity change) {
  position.ours += change;
  if (!position.base_currency.empty())
    cash_in(state, position.base_currency) += notional(Price::whole(1), change, position.multiplier);
}

void adjust_position(ReconciliationState& state, ProductId product, Quantity change) {
  if (change == Quantity{}) return;
  ComparedPosition& position = state.positions[product];
  position.ours += change;
  position.adjusted = position.adjusted.value_or(Quantity{}) + change;
  position.moved = true;
}

// The amount may be one that is carried as a reward.
void note_credit(ReconciliationState& state, Money amount) {
  if (state.remainder.reward > Money{} && amount > Money{}) state.remainder.credited += amount;
}

void book_broker_cash(ReconciliationState& state, const std::string& currency, Money amount) {
  if (amount == Money{}) return;
  cash_in(state, currency) += amount;
  if (currency.empty()) {
    note_credit(state, amount);
    state.pending.note_booked_cash(amount);
  }
  note_cash_moved(state);
}

// A broker that keeps balances by currency lists no position in a pair.
void note_balances(ReconciliationState& state, const VenueStateFolded& report) {
  for (auto& [currency, balance] : state.foreign) balance.reported.reset();
  for (const VenueBalance& balance : report.foreign_cash)
    if (const auto held = state.foreign.find(balance.currency); held != state.foreign.end()) held->second.reported = balance.amount;
  for (auto& [product, position] : state.positions) {
    position.reference.reset();
    if (!position.base_currency.empty() && !report.foreign_cash.empty()) position.reported = position.ours;
  }
  for (const ReferencePrice& reference : report.reference_prices)
    if (const auto held = state.positions.find(reference.product); held != state.positions.end())
      held->second.reference = reference.price;
}

bool awaits(const ReconciliationState& state, const VenueStateFolded& report) {
  return report.complete && state.request && state.request->asked && state.request->number == report.request;
}

}  // namespace

// ---- inputs ----
void Reconciliation::evolve(State& state, const AccountConfigured& account) {
  state.every_ms = account.reconcile_every_ms;
  state.overlap_ms = account.reconcile_overlap_ms;
  state.currency = account.currency;
  state.minimum_unit = account.minimum_unit;
  state.transit_ms = account.cash_transit_ms;
}

void Reconciliation::evolve(State& state, const ProductDefined& defined) {
  ComparedPosition& position = state.positions[defined.product];
  position.multiplier = multiplier_of(defined);
  position.lot = defined.lot;
  position.negative_prices = defined.negative_prices;
  position.currency = defined.currency;
  position.base_currency = defined.base_currency;
  position.margined = defined.margin.has_value();
  if (!defined.currency.empty()) state.foreign[defined.currency].minimum_unit = defined.minimum_unit;
  if (!defined.base_currency.empty()) state.foreign.try_emplace(defined.base_currency);
}

void Reconciliation::evolve(State& state, const SubscriptionUpdated& updated) {
  const auto taker = state.subscriptions.try_emplace(updated.subscription, DriftTaker{updated.product, updated.investor}).first;
  if (taker->second.investor == updated.investor) taker->second.current_product = updated.product;
}

void Reconciliation::evolve(State& state, const InvestorLedgerUpdated& moved) {
  state.investors.insert(moved.investor);
  if (moved.reason != LedgerReason::deposit && moved.reason != LedgerReason::withdrawal) return;
  state.cash += moved.amount;
  if (CashRemainder& carried = state.remainder;
      lists_pending_transfers(state.rules) && !moved.reverses && moved.amount > Money{} && moved.amount <= carried.reward) {
    carried.reward -= moved.amount;  // it arrived before it was recorded
    carried.older_reward = std::min(carried.older_reward, carried.reward);
  } else {
    note_credit(state, moved.amount);
  }
  if (moved.amount < Money{}) state.remainder.withdrawal = std::min(state.remainder.withdrawal.value_or(-moved.amount), -moved.amount);
  // A payout that has left already explains the missing cash too if a deposit has offset exactly the rest of it.
  const auto offsets_rest = [&](const auto& open) {
    return open.second.kind == PendingKind::deposit && moved.amount + open.second.amount == state.pending.unbooked;
  };
  const bool has_left = moved.reason == LedgerReason::withdrawal && moved.value_at && !moved.reverses && !moved.rebooked;
  if (offsets_missing_cash(state.rules) && has_left && std::ranges::any_of(state.pending.open, offsets_rest))
    state.pending.unbooked = std::max(state.pending.unbooked, Money{});
  state.pending.note_flow(moved);
  if (!lists_pending_transfers(state.rules)) reconciling::note_legacy_flow(state, moved);
  note_cash_moved(state);
}

// An opening balance is at the broker already.
void Reconciliation::evolve(State& state, const InvestorOpened& opened) { state.pending.open.erase({opened.investor, opened.key}); }

// The question died with the host that asked it.
void Reconciliation::evolve(State& state, const ShardStarted& started) {
  state.request.reset();
  state.rules = started.rules;
  reconciling::note_in_restore(state, started);
  if (started.set_back_ns > 0) {
    state.schedule_at = started.corrected(state.schedule_at);
    state.asked_at = std::min(state.asked_at, started.at);
    for (Time* const covered : {&state.folded_to, &state.clean_to})  // the clock may have been ahead then, too
      *covered = std::max(
          Time{}, *covered + -(*covered > started.at ? started.set_back_ns : std::min(started.set_back_ns, ns_per_day)));
  }
  if (!boundary::is_future(state.asked_at, started.at)) return;
  state.asked_at = started.at;  // a time that had not come was believed once
  state.folded_to = state.clean_to = {};
  if (state.schedule_at != Time{}) state.schedule_at = boundary::woken_instead(started.at);
}

void Reconciliation::evolve(State& state, const DeadlineReached& reached) {
  if (reached.name == "schedule" && reached.at == state.schedule_at) state.schedule_at = {};
}

void Reconciliation::evolve(State& state, const VenueStateFolded& report) {
  if (!awaits(state, report) || !state.selftest.empty()) return;
  state.folded_to = state.asked_at;
  state.balance = report.cash;
  // No evidence will come for the transfers of a broker that reports no cash.
  if (!state.pending.has_balance)
    std::erase_if(state.pending.open, [&](const auto& line) {
      return line.second.number == 0 && (state.asked_at - line.second.at) / ns_per_ms >= state.transit_ms;
    });
  if (!report.unverified) state.sends_booked = false;
  for (auto& [product, position] : state.positions) position.reported = {};
  for (const VenuePosition& position : report.positions) state.positions[position.product].reported += position.quantity;
  reconciling::deduct_selftest_dust(state);
  note_balances(state, report);
  reconciling::carry_remainders(state, report);
}

void Reconciliation::evolve(State& state, const BrokerTermsReported& terms) {
  state.balance_rounding = terms.balance_rounding;
  if (state.record_began == Time{}) state.record_began = terms.record_began;
}

void Reconciliation::evolve(State& state, const OrderCommanded& order) {
  if (order.batch.kind == BatchKind::shared)  // restates what is wanted of the product
    for (auto tracked = state.orders.begin(); tracked != state.orders.end();) {
      const bool restated = tracked->second.product == order.batch.product && tracked->second.residual != Quantity{};
      tracked = restated ? state.orders.erase(tracked) : tracked + 1;
    }
  state.orders[order.order] = TrackedOrder{order.batch.product, order.side, false, false, false, {}, order.batch.kind == BatchKind::stop};
}

void Reconciliation::evolve(State& state, const OrderInDoubt& doubt) {
  if (TrackedOrder* order = find(state, doubt.order)) order->in_doubt = true;
}

void Reconciliation::evolve(State& state, const OrderAccepted& accepted) {
  if (TrackedOrder* order = find(state, accepted.order)) order->in_doubt = false;
}

void Reconciliation::evolve(State& state, const OrderCancelCommanded& cancel) {
  if (TrackedOrder* order = find(state, cancel.order)) order->cancelled_by_us = true;
}

// It works on, so a later shortness is the venue's.
void Reconciliation::evolve(State& state, const OrderCancelRejected& rejected) {
  if (TrackedOrder* order = find(state, rejected.order)) order->cancelled_by_us = false;
}

void Reconciliation::evolve(State& state, const OrderFilled& fill) {
  ComparedPosition& position = state.positions[fill.batch.product];
  change_position(state, position, fill.change());
  const Money cash = -notional(fill.last_price, fill.change(), position.multiplier) - fill.fee;
  cash_in(state, position.currency) += cash;
  reconciling::count_fill(state, position, fill, cash);
  position.last_fill = abs(notional(fill.last_price, fill.last_quantity, position.multiplier));
  position.moved = true;
  fill_order(state, fill);
}

// A rejection of the whole order leaves nothing in doubt: the venue said so and the intents are released.
void Reconciliation::evolve(State& state, const OrderRejected& rejected) {
  const auto order = state.orders.find(rejected.order);
  const bool in_part = order != state.orders.end() && order->second.filled;
  close(state, rejected.order, in_part ? rejected.unfilled : Quantity{});
}

void Reconciliation::evolve(State& state, const OrderCanceled& canceled) {
  const auto order = state.orders.find(canceled.order);
  const bool wanted = order != state.orders.end() && order->second.cancelled_by_us;
  close(state, canceled.order, wanted ? Quantity{} : canceled.unfilled);
}

void Reconciliation::evolve(State& state, const FillCorrected& corrected) {
  ComparedPosition& position = state.positions[corrected.product];
  change_position(state, position, corrected.change_of(corrected.quantity));
  position.moved = true;
  cash_in(state, position.currency) += corrected.cash;
}

// A venue that is asked just now may or may not have counted it. What names no product moves the line of none.
void Reconciliation::evolve(State& state, const ReportMismatched& report) {
  reconciling::note_in_restore(state, report);
  const bool in_part = rechecks_partial_reports(state.rules) && told_in_part(report);
  if (report.quantity != Quantity{} || in_part) state.positions[in_part ? ProductId{} : report.product].moved = true;
  if (reconciling::is_outside_books(state, report.currency)) state.outside_fees[report.currency].total += report.fee;
  if (!tracks_unassigned_trades(state.rules) || report.quantity == Quantity{} || report.product.empty()) return;
  if (const auto cash = reconciling::trade_fact(state, report.product, report.quantity, report.price, report.at).cash) {
    state.positions[report.product].unassigned += report.quantity;
    state.positions[report.product].unassigned_cash += *cash;
  }
}

void Reconciliation::evolve(State& state, const VenueFactReported& fact) {
  if (reconciling::is_selftest_fill(state, fact)) return reconciling::add_selftest_fill(state, fact);
  const bool repeated = ignores_repeated_facts(state.rules) && state.facts.find({{}, fact_key(fact)});
  if (fact.quantity != Quantity{} && !repeated) state.positions[fact.product].moved = true;
  if (fact.amount != Money{} && !repeated) note_cash_moved(state);
  if (!repeated) reconciling::note_in_restore(state, fact);
}

void Reconciliation::evolve(State& state, const CashAttributed& attributed) {
  book_broker_cash(state, attributed.currency, attributed.broker_cash);
  const bool is_charge = attributed.kind == FactKind::account_charge || attributed.kind == FactKind::broker_fee;
  if (is_charge && attributed.currency.empty())
    state.remainder.fees -= std::clamp(-attributed.broker_cash, Money{}, state.remainder.fees);
}

void Reconciliation::evolve(State& state, const PositionsConverted& converted) {
  Quantity change;
  Quantity delivered;
  for (const ConvertedRow& row : converted.rows) {
    change += row.after - row.before;
    delivered += row.delivered;
  }
  adjust_position(state, converted.product, change);
  adjust_position(state, converted.into, delivered);
  book_broker_cash(state, converted.currency, converted.broker_cash);
}

void Reconciliation::evolve(State& state, const PositionsSettled& settled) {
  Quantity change;
  for (const SettledRow& row : settled.rows) change += row.quantity;
  adjust_position(state, settled.product, change);
  book_broker_cash(state, settled.currency, settled.broker_cash);
}

// The broker's position differs from the booked one by this much, so a venue that only sums trades must show it too.
void Reconciliation::evolve(State& state, const FactMismatched& mismatch) {
  if (mismatch.amount != Money{}) note_cash_moved(state);
  if (mismatch.quantity == Quantity{} || mismatch.product.empty()) return;
  ComparedPosition& position = state.positions[mismatch.product];
  position.adjusted = position.adjusted.value_or(Quantity{}) + mismatch.quantity;
  position.moved = true;
}

void Reconciliation::evolve(State& state, const TransferUpdated& updated) {
  const std::size_t pending = state.pending.open.size();
  state.pending.note_step(updated);
  if (!lists_pending_transfers(state.rules)) return reconciling::note_open_transfer(state, updated.transfer);
  if (state.pending.open.size() >= pending) return;
  note_cash_moved(state);
  // A pending deposit was not part of the missing cash. This offsets the booking that follows `tally transfer reverse`, which
  // would otherwise seem to explain some of it. An undo has no key here, and note_flow() handles it.
  const Transfer& transfer = updated.transfer;
  const bool is_reversed_deposit =
      transfer.kind == TransferKind::deposit && transfer.status == TransferStatus::reversed && !updated.key.empty();
  if (offsets_missing_cash(state.rules) && is_reversed_deposit && state.pending.unbooked < Money{})
    state.pending.unbooked -= transfer.amount;
}

void Reconciliation::evolve(State& state, const TransferPolicyApplied& applied) {
  state.second_approval = applied.policy.control() == TransferControl::second_approval;
}

// ---- own events ----
void Reconciliation::evolve(State& state, const VenueStateRequested& requested) {
  const std::uint32_t attempt = reconciling::next_attempt(state);
  state.request = VenueRequest{requested.request, requested.cause, attempt, true};
  state.request_count = requested.request;
  state.sends_booked = requested.booked.has_value();
  for (auto& [product, position] : state.positions) position.moved = false;
}

void Reconciliation::evolve(State& state, const DriftDetected& drift) {
  state.drifts[drift.drift] =
      OpenDrift{drift.kind, drift.product, drift.difference, drift.at, drift.amount, drift.currency, drift.origin};
  state.drift_count = std::max(state.drift_count, drift.drift);
}

void Reconciliation::evolve(State& state, const DriftResolved& resolved) {
  state.drifts.erase(resolved.drift);
  reconciling::note_in_restore(state, resolved);
  if (!resolved.key.empty()) state.answered.remember({{}, resolved.key}, resolved.at, resolved.drift);
  if (tracks_unassigned_trades(state.rules) && resolved.kind == DriftKind::position &&
      resolved.resolution != DriftResolution::superseded) {
    state.positions[resolved.product].unassigned = {};
    state.positions[resolved.product].unassigned_cash = {};
  }
  if (resolved.resolution != DriftResolution::assigned) return;
  if (resolved.kind == DriftKind::cash) cash_in(state, resolved.cash_currency) += resolved.amount;
  if (assigns_account_cash(resolved)) {
    state.transit.surplus = {};
    // An inexact surplus assumes that no payout has left. If one has, its amount is the rest of that surplus.
    if (resolved.amount > Money{} && state.pending.residual > Money{} && state.pending.residual != state.pending.known)
      for (auto& [id, transfer] : state.pending.open) transfer.moved = transfer.kind == PendingKind::payout;
    state.pending.note_booked_cash(resolved.amount);
  }
  if (resolved.kind != DriftKind::position) return;
  change_position(state, state.positions[resolved.product], resolved.quantity);
  cash_in(state, resolved.cash_currency) -= notional(resolved.price, resolved.quantity, multiplier_of(resolved));
}

void Reconciliation::evolve(State& state, const ReconciliationCompleted& completed) {
  reconciling::note_in_restore(state, completed);
  state.request.reset();
  state.clean = completed.clean;
  if (completed.clean) state.clean_to = state.folded_to;
  if (completed.cash) state.missing = completed.cash->missing;
  if (completed.cash && !completed.range) reconciling::note_legacy_check(state, *completed.cash);
  if (completed.cash && completed.range) {
    state.pending.note_comparison(*completed.cash, *completed.range);
    state.transit = {};
    state.open_transfers = {};
  }
  for (const Remainder& booked : completed.remainders) reconciling::drop_remainder(state, booked);
}

void Reconciliation::evolve(State&, const CommandDenied&) {}

void Reconciliation::evolve(State& state, const AlertTriggered& alert) {
  if (alert.rule == Code::VENUE_UNREACHABLE) state.request.reset();
  if (alert.rule == reconciling::fee_outside_books) state.outside_fees[alert.subject].notified_at = alert.at;
  if (alert.rule == venue_fact) state.facts.remember({{}, IdempotencyKey(alert.subject)}, alert.at, {});
}

void Reconciliation::evolve(State& state, const DeadlineSet& set) {
  if (set.name == "schedule") state.schedule_at = set.at;
  else if (set.name.starts_with("retry:") && state.request) state.request->asked = false;
  else if (set.name.starts_with("answer:"))
    state.asked_at = set.at + -reconciling::response_timeout_ms(state, state.request ? state.request->attempt : 1) * ns_per_ms;
}

}  // namespace tally
