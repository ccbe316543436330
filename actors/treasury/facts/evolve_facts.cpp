// The treasury's state updates for its own events: facts (corporate actions and non-trade payments) and fees.
#include "actors/rules/epoch.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/books.hpp"
#include "actors/treasury/payouts/cash_proof.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/payouts/reserves.hpp"
#include "actors/treasury/payouts/write_off.hpp"

namespace tally {
namespace {

// Also advances the timestamps, so that a mark from before the event cannot overwrite this price.
void set_price(HeldMarket& market, Price price, Time effective_at) {
  market.price = price;
  market.priced_at = newest_of(market.priced_at, effective_at + 1);
  market.marked_at = newest_of(market.marked_at, effective_at + 1);
}

// A price jump that the corporate action explains no longer blocks withdrawals.
void explain_jump(TreasuryState& state, const PositionsConverted& event, HeldMarket& market) {
  if (!market.last_jump) return;
  const bool is_split = event.kind == FactKind::split;
  const Int128 expected = is_split ? Int128{market.last_jump->from.units()} * event.old_shares / event.new_shares : 0;
  const bool fits =
      expected > 0 && expected == static_cast<std::int64_t>(expected) &&
      !is_price_jump(Price::from_units(static_cast<std::int64_t>(expected)), market.last_jump->to, state.price_jump_factor);
  if (!fits && !event.ended && event.kind != FactKind::spin_off) return;
  state.jumps.erase(event.product);
  market.last_jump.reset();
}

void book_delivery(TreasuryState& state, const PositionsConverted& event, const ConvertedRow& row) {
  const SignalSourceId source = state.book_of(row.subscription).source;
  SubscriptionBook& receiver = state.subscriptions[open_subscription(state, row.receiver, row.investor)];
  receiver.source = source;
  receiver.product = event.into;
  receiver.is_receiver = true;
  HolderLedger(state, event.into, event.effective_at, event.currency)
      .book(row.receiver, row.investor, row.delivered, row.cash, row.residual);
}

void price_delivery(TreasuryState& state, const PositionsConverted& event) {
  if (event.into.empty() || event.price == Price{}) return;
  if (HeldMarket& into = state.markets[event.into]; !into.price || into.priced_at <= event.effective_at) {
    into.price = event.price;
    into.priced_at = event.effective_at;
  }
}

// A booking must not count as borrowed on the days before it.
void record_days_before_fact(TreasuryState& state, Time now) {
  if (counts_order_costs(state.rules)) record_ended_days(state, now);
}

}  // namespace

void Treasury::evolve(State& state, const DeadlineSet& set) {
  if (set.name == treasury_deadline::day_end) {
    state.day_end = set.at;
    track_next_day_end(state);
  }
  if (set.name == investment_deadline) state.plans.timer_set = true;
  if (set.name.starts_with(treasury_deadline::expiry))
    state.markets[ProductId(set.name.substr(treasury_deadline::expiry.size()))].expiry_deadline = set.at;
}

void Treasury::evolve(State& state, const FactRecorded& recorded) {
  // Recording a posting ends its reserve, so this is the last chance to see whether the reserve had already expired.
  if (!state.facts.records.contains(recorded.number)) drop_settled_flows(state, recorded.at);
  update_booking_register(state, recorded);
  update_cash_proof(state.proof, recorded);
  record_fact(state.facts, recorded);
}

void Treasury::evolve(State& state, const FactAllocated& allocated) { record_allocation(state.facts, allocated); }

// Remembers the key of an unbooked report too, so that a duplicate report does not create a second drift.
void Treasury::evolve(State& state, const FactMismatched& mismatch) {
  const std::uint64_t key = fingerprint_of(mismatch.key.text());
  if (!state.facts.keys.find(key)) state.facts.keys.add(key, 0);
}

void Treasury::evolve(State& state, const CashAttributed& cash) {
  record_days_before_fact(state, cash.at);
  update_booking_register(state, cash);
  track_unconfirmed_income(state, cash);
  update_plan_register(state, cash);
  state.sequence = cash.sequence;
  const bool is_charge = cash.kind == FactKind::account_charge && cash.fact != 0 && values_missed_days(state.rules);
  for (const CashRow& row : cash.rows) {
    // A fee may be paid after the end of a day that still awaits its closing marks, for example when an investor leaves. The
    // payer still earns that day's interest on the amount.
    if (is_fee(cash.kind) && row.cash != Money{} && dates_fee_payments(state.rules))
      state.waiting.note({.at = cash.effective_at, .investor = row.investor, .cash = row.cash, .unpaid = -row.cash});
    if (row.subscription.empty()) {
      const InvestorIndex investor = open_account(state, row.investor);
      state.accounts[investor].unpaid += row.receivable - row.payable;
      state.accounts[investor].payable += row.payable;
      book_cash(state, investor, row.cash + row.residual);
      if (is_charge)
        state.waiting.note(
            {.at = cash.effective_at, .investor = row.investor, .cash = row.cash + row.residual, .is_charge = true});
      continue;
    }
    const SubscriptionIndex subscription = open_subscription(state, row.subscription, row.investor);
    book_unpaid(state, subscription, cash.currency, row.receivable, row.payable);
    if (is_charge || (cash.fact != 0 && !cash.product.empty()))
      state.waiting.note({cash.effective_at,
                          row.investor,
                          row.subscription,
                          {},
                          cash.currency,
                          {},
                          row.cash + row.residual,
                          row.receivable - row.payable});
    book_subscription_cash(state, subscription, cash.currency, row.cash, row.residual);
  }
  if (is_fee(cash.kind))
    record_fee_rows(state.fees, cash);
  else if (cash.kind == FactKind::write_off)
    record_write_off(state, cash);
  else if (cash.fact == 0 && cash.kind != FactKind::conversion && cash.kind != FactKind::account_charge)
    record_accrual(state.facts, cash);
}

void Treasury::evolve(State& state, const PositionsConverted& event) {
  record_days_before_fact(state, event.at);
  track_unconfirmed_income(state, event);
  update_booking_register(state, event);
  state.sequence = event.sequence;
  HolderLedger ledger(state, event.product, event.effective_at, event.currency);
  for (const ConvertedRow& row : event.rows) {
    if (row.receiver.empty()) {
      ledger.book(row.subscription, row.investor, row.after - row.before, row.cash, row.residual);
      continue;
    }
    ledger.book(row.subscription, row.investor, row.after - row.before, {});
    book_delivery(state, event, row);
  }
  if (event.reversal) return restore_market(state, event);
  HeldMarket& market = state.markets[event.product];
  if (event.mark != Price{} && event.mark != market.price) set_price(market, event.mark, event.effective_at);
  explain_jump(state, event, market);
  market.ended = market.ended || event.ended;
  price_delivery(state, event);
  record_prices_after_booking(state, event.fact);
}

void Treasury::evolve(State& state, const PositionsSettled& event) {
  record_days_before_fact(state, event.at);
  track_unconfirmed_income(state, event);
  update_booking_register(state, event);
  state.sequence = event.sequence;
  HolderLedger ledger(state, event.product, event.effective_at, event.currency);
  for (const SettledRow& row : event.rows) ledger.book(row.subscription, row.investor, row.quantity, row.cash, row.residual);
  HeldMarket& market = state.markets[event.product];
  set_price(market, event.price, event.effective_at);
  market.ended = true;
  state.jumps.erase(event.product);
  record_prices_after_booking(state, event.fact);
}

void Treasury::evolve(State& state, const FeeTermsSet& set) { record_fee_terms(state.fees, set); }

void Treasury::evolve(State& state, const FeesAssessed& assessed) {
  update_booking_register(state, assessed);
  state.sequence = assessed.sequence;
  record_assessment(state.fees, assessed);
}

}  // namespace tally
