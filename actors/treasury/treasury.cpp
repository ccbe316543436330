// The treasury's decisions on payouts and shortfalls (negative equity). Its state updates are in evolve.cpp.
#include "actors/treasury/treasury.hpp"

#include <algorithm>

#include "actors/rules/denial.hpp"
#include "actors/treasury/order_conditions.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/payouts/cash_doubt.hpp"
#include "actors/treasury/payouts/cash_proof.hpp"
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/protection/close_out.hpp"
#include "actors/treasury/protection/shortfall_cover.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "actors/treasury/payouts/fractions.hpp"
#include "actors/treasury/payouts/leavers.hpp"
#include "actors/treasury/legacy/legacy_cash_holds.hpp"
#include "actors/treasury/facts/restatement.hpp"
#include "actors/treasury/fees/fee_assessment.hpp"
#include "actors/treasury/fees/price_doubt.hpp"
#include "actors/treasury/bookings/reversal.hpp"
#include "actors/treasury/payouts/solvency.hpp"
#include "actors/rules/wording.hpp"

namespace tally {
namespace {

constexpr std::int64_t rate_retry_ns = 300 * ns_per_s;
constexpr std::int64_t payout_alert_delay_ns = 60 * ns_per_s;

// Emits an event and an alert if the investor's equity has crossed zero, or if a negligible debt has become significant.
void review_equity(const TreasuryState& state, InvestorIndex investor, const Moment& moment, TreasuryDraft& out) {
  const Money shortfall = std::max(-equity_of(state, investor), Money{});
  const InvestorAccount& account = state.accounts[investor];
  const auto is_small = [&] { return is_small_debt(state, investor, shortfall); };
  if ((shortfall > Money{}) == state.insolvent.contains(investor) &&
      (!state.shortfalls.small.contains(account.investor) || is_small()))
    return;
  const std::string name(account.investor.text());
  out(ShortfallUpdated{account.investor, shortfall, account.subscriptions, moment.now});
  if (shortfall == Money{})
    return out(AlertTriggered{Code::SHORTFALL_COVERED, Severity::info, name, "The equity of " + name + " is no longer negative.",
                              moment.now});
  out(AlertTriggered{Code::NEGATIVE_EQUITY, is_small() ? Severity::info : Severity::critical, name,
                     "The equity of " + name + " is " + recorded_money_text(-shortfall) +
                         ". Until a deposit covers it, the shortfall is held back from other investors' withdrawals." +
                         (state.instructions.in_force.close_out.enabled ? "" : " Open positions are not closed automatically."),
                     moment.now});
}

// Denies the withdrawal or makes it wait. `may_query` is false if the broker may still be answering an earlier query for this
// hold.
void hold_payout(const OpenPayout& payout, const PayoutHold& hold, bool may_query, const Moment& moment, TreasuryDraft& out) {
  const PayoutRequested& request = payout.request;
  if (request.deniable && !hold.doubt)
    return out(PayoutHeld{request.key, request.investor, hold.rule, hold.reason, PayoutHoldAction::deny});
  // A new FX rate creates no journal entry, so a deadline polls for it. Deadlines with the same time are merged.
  if (hold.rule == payout_rule::rate_stale) out.set_deadline("rates", Time{(moment.now.ns / rate_retry_ns + 1) * rate_retry_ns});
  const bool is_new = hold.rule != payout.hold;
  const bool needs_broker_query = hold.doubt && hold.doubt->request == 0;
  if (!is_new && !(needs_broker_query && may_query)) return;
  out(PayoutHeld{request.key, request.investor, hold.rule, hold.reason,
                 needs_broker_query ? PayoutHoldAction::query_broker : PayoutHoldAction::wait});
  if (is_new && hold.rule == payout_rule::reconciliation_pending && request.raised)
    out.set_deadline(std::string(payout_deadline_prefix) + std::string(request.investor.text()),
                     moment.now + payout_alert_delay_ns);
  if (is_new && hold.rule != payout_rule::reconciliation_pending && hold.rule != Code::FEES_PENDING &&
      hold.rule != Code::RESTORE_INCOMPLETE)
    out(AlertTriggered{Code::WITHDRAWAL_WAITING, Severity::warning, std::string(request.investor.text()),
                       "A withdrawal of " + recorded_money_text(request.amount) + " is waiting: " + hold.reason + ".",
                       moment.now});
}

// Brings the investor's accrued fees up to date. Returns false if the payout is denied because the fees leave too little cash.
bool accrue_fees_before(const TreasuryState& state, const PayoutRequested& request, TreasuryDraft& out) {
  if (state.fees.terms.empty()) return true;
  FeeAssessment fees(state, {FeeOccasion::valuation, out.now()});
  fees.add(request.investor);
  fees.emit(out);
  const InvestorAccount& account = state.accounts[state.account_index.at(request.investor)];
  const Money new_fees = fees.unallotted_payable_change(request.investor);
  const Money free_cash = whole_units(unallotted_cash(state, account) + account.buffer - new_fees, request.minimum_unit).whole;
  if (!request.deniable || request.immediate || new_fees <= Money{} || free_cash >= request.amount) return true;
  out(PayoutHeld{request.key, request.investor, payout_rule::fees_accrued,
                 recorded_money_text(request.amount) + " was requested, but after the fees that have accrued only " +
                     recorded_money_text(std::max(free_cash, Money{})) + " can be withdrawn from free cash",
                 PayoutHoldAction::deny});
  return false;
}

const char* held_back_cause(const InvestorSolvency& solvency) {
  if (solvency.pending_deposits > Money{}) return "a deposit that the broker has not shown yet";
  if (solvency.suspense > Money{}) return "a difference in the broker's cash that is not explained yet";
  if (solvency.unconfirmed > Money{}) return "income that the broker has not confirmed yet";
  if (solvency.reserve > Money{}) return "borrow fees and interest that the broker has not posted yet";
  return "unassigned costs, deposits in transit or another investor's shortfall";
}

void authorize_payout(const TreasuryState& state, const OpenPayout& payout, const InvestorSolvency& solvency, bool defers_payment,
                      TreasuryDraft& out) {
  const PayoutRequested& request = payout.request;
  const Money available = whole_units(solvency.available, request.minimum_unit).whole;
  const Money required = request.immediate && !funds_paper_deposit(state, request) ? request.minimum_unit : request.amount;
  if (request.deniable && solvency.held_back() > Money{} && available < required)
    return out(PayoutHeld{request.key, request.investor, payout_rule::funds_held_back,
                          recorded_money_text(request.amount) + " was requested, but at most " + recorded_money_text(available) +
                              " can be withdrawn. The rest is held back for " + held_back_cause(solvency) +
                              " (see `tally statement`)",
                          PayoutHoldAction::deny});
  if (!accrue_fees_before(state, request, out)) return;
  PayoutCleared cleared{request.key, request.investor, solvency.held_back(), {}};
  cleared.sales_only = defers_payment || awaited_cash_check(state, payout.requested_after).has_value();
  const InvestorAccount& account = state.accounts[state.account_index.at(request.investor)];
  for (const auto& [product, market] : state.markets) {
    const auto holds = [&state, &held = market](SubscriptionId subscription) {
      return held.holders.contains(subscription) ||
             (!held.terms.currency.empty() && state.book_of(subscription).product == held.terms.product);
    };
    if (market.price && market.terms.base_currency.empty() && std::ranges::any_of(account.subscriptions, holds))
      cleared.marks.push_back({product, *market.price, rate_of(state, market.terms.currency)});
  }
  if (request.immediate) cleared.lots = subscribed_lot_terms(state, request.investor);
  for (const LotTerms& lot : cleared.lots) add_fixed_costs(state, lot.product, cleared.costs);
  if (const InvestmentPlan* plan = plan_of(state, request.investor); plan && request.immediate) {
    cleared.plan = *plan;
    cleared.sources = open_sources(state, *plan);
    cleared.pending_deposits = solvency.pending_deposits;
  }
  if (const Money hidden = hidden_deficit(state); hidden > Money{} && !cleared.sales_only)
    out(AlertTriggered{Code::CASH_MISSING, Severity::warning, state.currency,
                       "The transfers in transit do not match the broker's balance, so " + recorded_money_text(hidden) +
                           " is held back from every investor. See `tally status`.",
                       out.now()});
  out(std::move(cleared));
}

// Whether the payout needs cash from a deposit that has not arrived. Followers of an investment plan keep little free cash, so
// the other investors would finance the payout in the meantime.
bool spends_pending_deposit(const TreasuryState& state, InvestorIndex investor, const InvestorSolvency& solvency, Money payout) {
  const InvestorAccount& account = state.accounts[investor];
  return payout > Money{} && solvency.pending_deposits > Money{} && state.plans.followers.contains(account.investor) &&
         payout > unallotted_cash(state, account) + account.buffer - solvency.pending_deposits;
}

// A withdrawal changes the high-water mark and the fees of later days, so all earlier days must be accrued before it is paid.
bool awaits_daily_fees(const TreasuryState& state, InvestorId investor, Time now) {
  return state.waiting.has_day_before(now) && state.fees.balances.contains(investor);
}

// Selects the investors whose equity review_account() checks.
enum class ReviewScope : std::uint8_t {
  debtors,     // investors without positions who may be in debt, and those already insolvent
  everybody,   // all investors, because prices or balances may have changed
  reconciled,  // like `debtors`, and no broker query is outstanding
};

// Checks for negative equity, and then authorizes or holds each withdrawal that is due.
void review_account(const TreasuryState& state, ReviewScope scope, const Moment& moment, TreasuryDraft& out) {
  if (scope == ReviewScope::everybody) {
    for (InvestorIndex investor = 0; investor < state.accounts.size(); ++investor) review_equity(state, investor, moment, out);
  } else {
    for (const InvestorIndex investor : state.insolvent) review_equity(state, investor, moment, out);
    for (const InvestorIndex investor : state.flat_debtors)
      if (!state.insolvent.contains(investor)) review_equity(state, investor, moment, out);
  }
  if (moment.since < moment.now) return;  // this input was queued and more may follow, so payouts wait for EntityResumed

  std::vector<InvestorSolvency> solvency;
  Money cleared;
  for (const auto& [investor, payout] : state.payouts) {
    if (!payout.due) continue;
    const InvestorIndex index = state.account_index.at(investor);
    if (const auto hold = payout_hold(state, index, moment.now)) {
      hold_payout(payout, *hold, scope == ReviewScope::reconciled, moment, out);
      continue;
    }
    if (solvency.empty()) solvency = solvency_of(state, moment.now);
    const Money amount = std::min(payout.request.amount, whole_units(solvency[index].available, state.minimum_unit).whole);
    const bool takes_cash = !funds_paper_deposit(state, payout.request);  // or it would wait for the deposit that it pays
    const bool lacks_cash = (takes_cash && exceeds_broker_cash(state, cleared + amount)) ||
                            spends_pending_deposit(state, index, solvency[index], amount);
    const bool defers_payment = lacks_cash || awaits_daily_fees(state, investor, moment.now);
    if (defers_payment && payout.request.raised) {
      hold_payout(
          payout,
          lacks_cash ? broker_cash_hold() : PayoutHold{Code::FEES_PENDING, "the previous day's fees wait for its closing prices"},
          false, moment, out);
      continue;
    }
    if (!settle_fractions_for_payout(state, payout, out)) continue;
    if (takes_cash && !defers_payment) cleared += amount;
    authorize_payout(state, payout, solvency[index], defers_payment, out);
  }
  if (scope != ReviewScope::debtors) start_supplementary_payouts(state, out);
}

void review_after_input(const TreasuryState& state, ReviewScope scope, const Moment& moment, Out<Treasury::Events>& out) {
  const bool can_skip_review =
      scope == ReviewScope::debtors || (scope == ReviewScope::reconciled && state.supplements.awaited.empty());
  if (can_skip_review && state.insolvent.empty() && state.flat_debtors.empty() && state.payouts.empty()) return;
  TreasuryDraft draft(state, moment, out);
  review_account(state, scope, moment, draft);
}

// Restates later bookings if the input is backdated, then reviews the account. `at` is the input's effective time, or zero.
template <class Input>
void review_after_change(const TreasuryState& state, const Input& input, ProductId product, Time at, const Moment& moment,
                         Out<Treasury::Events>& out) {
  if (!precedes_a_booking(state, product, at)) return review_after_input(state, ReviewScope::debtors, moment, out);
  TreasuryDraft draft(state, moment, out);
  draft.note(input);
  restate_dependents(draft);
  review_account(draft.state(), draft.may_cause_shortfall ? ReviewScope::everybody : ReviewScope::debtors, moment, draft);
}

}  // namespace

void TreasuryDraft::review() {
  restate_dependents(*this);
  if (may_cause_shortfall || !base_.insolvent.empty() || !base_.payouts.empty())
    review_account(state(), ReviewScope::everybody, moment_, *this);
  else if (!base_.supplements.awaited.empty())
    start_supplementary_payouts(state(), *this);
}

// Returns the state for display, without its histories and key fingerprints.
Treasury::State Treasury::shown(State state) {
  for (KeyFingerprints* keys :
       {&state.confirmed, &state.facts.keys, &state.facts.reports, &state.facts.reversed, &state.fees.keys, &state.periods.keys})
    *keys = keys->counted();
  state.fees.history.kept.clear();
  state.facts.accrued.days.clear();
  state.reserves.spans.clear();
  state.imports = state.imports.counted();
  state.bookings.keys = state.bookings.keys.counted();
  return state;
}

// Specifies the price moves that must wake the treasury. To wake on any change, it watches a synthetic portfolio whose upper and
// lower bounds both equal its current value.
void Treasury::watches(const State& state, PriceWatch& out) {
  const MarginWatch margins = margin_watch(state);
  if (state.payouts.empty() && !margins.room) return;
  Money sum;
  for (const ProductId product : products_to_mark(state)) {
    const auto market = state.markets.find(product);
    if (market == state.markets.end() || !market->second.price) continue;
    // The quantities only make the sum change with each price and rate. They differ so that opposite moves do not cancel out.
    const Quantity weight = Quantity::from_units(1'000'003 + 7'919 * static_cast<Int128>(out.held.size()));
    const Price rate = rate_of(state, market->second.terms.currency);
    out.held.push_back({product, weight, 1, *market->second.price, rate});
    const Money value = notional(*market->second.price, weight);
    sum += rate == Price{} ? value : in_account_currency(value, rate);
  }
  if (out.held.empty()) return;
  if (state.payouts.empty() && !margins.due) return void(out.move_most = margins.room);
  out.worth_most = sum;
  out.worth_least = sum + Money::from_units(margins.due ? 1 : 0);  // no price satisfies both, so the host reports at once
}

void Treasury::decide(const State& state, const ShardStarted& started, const Moment& moment, Out<Events>& out) {
  if (started.set_back_ns > 0 && state.day_end) {
    TreasuryDraft draft(state, moment, out);
    reverse_future_accruals(draft);
    return review_account(draft.state(), draft.may_cause_shortfall ? ReviewScope::everybody : ReviewScope::debtors, moment,
                          draft);
  }
  review_after_input(state, ReviewScope::debtors, moment, out);
}

// An investor's price watch fires when their equity crosses zero. The treasury's own watch drives payouts and the close-out.
void Treasury::decide(const State& state, const PriceReached& reached, const Moment& moment, Out<Events>& out) {
  if (reached.target.kind == kind) return review_margins(state, moment, out);
  if (reached.target.kind != EntityKind::investor) return;
  if (const auto index = state.account_index.find(InvestorId(reached.target.key)); index != state.account_index.end()) {
    TreasuryDraft draft(state, moment, out);
    review_equity(state, index->second, moment, draft);
  }
}

void Treasury::decide(const State& state, const SubscriptionUpdated& updated, const Moment&, Out<Events>& out) {
  const LoanKinds uncovered = state.instructions.uncovered;
  if (updated.version != 1 || (state.allows_short && state.allows_credit && !uncovered.any())) return;
  out(VenuePermissionsApplied{
      state.permissions_applied + 1, state.allows_short, state.allows_credit, {updated.subscription}, uncovered});
}

void Treasury::decide(const State& state, const InvestorLedgerUpdated& update, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  draft.note(update);
  if (update.reverses) return correct_after_reversal(update, draft);
  restate_dependents(draft);
  assess_fees_after_flow(update.investor, update.reason == LedgerReason::withdrawal, draft);
  if (update.value_at) return review_account(draft.state(), ReviewScope::everybody, moment, draft);
  if (update.reason != LedgerReason::deposit) return;
  // Only a payout depends on the fees that were just assessed.
  review_account(state.payouts.empty() ? state : draft.state(),
                 update.amount < Money{} ? ReviewScope::everybody : ReviewScope::debtors, moment, draft);
}

void Treasury::decide(const State& state, const FillSplit& fill, const Moment& moment, Out<Events>& out) {
  const bool has_fee_asset = fill.fee_quantity != Quantity{} && !fill.fee_product.empty();
  if (!has_fee_asset) return review_after_change(state, fill, fill.batch.product, fill.at, moment, out);
  TreasuryDraft draft(state, moment, out);
  draft.note(fill);
  std::vector<FactHolder> owners;
  for (const SplitRow& row : fill.rows) owners.push_back({row.investor, row.intent.subscription, row.quantity});
  book_fee_asset(fill, std::move(owners), draft);
  draft.may_cause_shortfall = draft.may_cause_shortfall || !state.flat_debtors.empty();
  draft.review();
}

void Treasury::decide(const State& state, const InternalNettingSettled& cross, const Moment& moment, Out<Events>& out) {
  review_after_change(state, cross, {}, moment.since, moment, out);
}

void Treasury::decide(const State& state, const FillCorrected& corrected, const Moment& moment, Out<Events>& out) {
  review_after_change(state, corrected, corrected.product, corrected.filled_at, moment, out);
}

void Treasury::decide(const State& state, const DriftResolved& drift, const Moment& moment, Out<Events>& out) {
  if (drift.reverses == 0) return review_after_change(state, drift, drift.product, {}, moment, out);
  TreasuryDraft draft(state, moment, out);
  draft.note(drift);
  correct_after_reversal(drift, draft);
}

void Treasury::decide(const State& state, const ReconciliationCompleted& completed, const Moment& moment, Out<Events>& out) {
  if (state.proof.doubt && state.proof.doubt->is_worse) out(missing_cash_alert(state, moment.now));
  if (completed.remainders.empty()) return review_after_input(state, ReviewScope::reconciled, moment, out);
  TreasuryDraft draft(state, moment, out);
  for (const Remainder& remainder : completed.remainders) book_remainder(remainder, draft);
  restate_dependents(draft);
  review_account(draft.state(), ReviewScope::reconciled, moment, draft);
}

void Treasury::decide(const State& state, const EntityResumed&, const Moment& moment, Out<Events>& out) {
  review_after_input(state, ReviewScope::reconciled, moment, out);
}

void Treasury::decide(const State& state, const FindingsAccepted&, const Moment& moment, Out<Events>& out) {
  review_after_input(state, ReviewScope::reconciled, moment, out);
}

void Treasury::decide(const State& state, const PayoutRequested&, const Moment& moment, Out<Events>& out) {
  review_after_input(state, ReviewScope::everybody, moment, out);
}

void Treasury::decide(const State& state, const ConfirmPrice& command, const Moment& moment, Out<Events>& out) {
  TreasuryDraft draft(state, moment, out);
  const IdempotencyStatus standing = standing_in(state.confirmed, command.key, fingerprint_of(command.product.text()));
  if (!passes_command_checks(TreasuryCommand::setting, standing, command.key, command.by, draft,
                             "to confirm another product's price"))
    return;
  const bool delays_valuation =
      is_mark_stale(state, command.product, moment.now) || may_have_split(state, command.product, moment.now);
  const bool delays_close_out = state.instructions.in_force.close_out.enabled &&
                                std::ranges::count(investor_margins(state), command.product, &InvestorMargin::doubted) > 0;
  if (!state.jumps.contains(command.product) && !delays_valuation && !delays_close_out)
    return deny(command.key, Code::NO_PRICE_JUMP,
                "there is no unconfirmed jump in the price of '" + std::string(command.product.text()) + "'", out);

  draft(PriceConfirmed{command.key, command.by, command.product, state.markets.at(command.product).price.value_or(Price{}),
                       moment.now});
  review_account(draft.state(), ReviewScope::everybody, moment, draft);
}

void Treasury::decide(const State& state, const VenuePermissionsReported& venue, const Moment&, Out<Events>& out) {
  if (venue.allows_short == state.allows_short && venue.allows_credit == state.allows_credit) return;
  VenuePermissionsApplied applied = permissions_for_all(state);
  applied.allows_short = venue.allows_short;
  applied.allows_credit = venue.allows_credit;
  out(std::move(applied));
}

}  // namespace tally
