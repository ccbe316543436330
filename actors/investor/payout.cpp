// The investor entity's steps of a withdrawal. It requests a clearance from the treasury, makes subscriptions release any missing
// cash, and books the payment.
#include "actors/investor/payout.hpp"

#include <algorithm>

#include "actors/investor/plan_payout.hpp"
#include "actors/investor/checks.hpp"
#include "actors/investor/plan_step.hpp"
#include "actors/rules/lot_terms.hpp"
#include "actors/rules/payments/currency_debt.hpp"
#include "actors/investor/plan.hpp"
#include "actors/rules/payments/unattended_withdrawals.hpp"
#include "actors/rules/wording.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace payout {
namespace {

// Takes `amount` from the investor's rounding buffer, drawing on each subscription's share in order of name.
BufferAdjusted draw_from_rounding_buffer(const Investor::State& state, const IdempotencyKey& key, const Moment& moment,
                                         Money amount) {
  BufferAdjusted adjusted{key, InvestorId(moment.self), {}};
  for (const auto& [subscription, holding] : state.holdings) {
    const Money part = std::min(holding.buffer, amount);
    if (part == Money{}) continue;
    adjusted.shares.push_back({subscription, -part});
    amount -= part;
  }
  return adjusted;
}

// Plans how much cash each subscription must still release. `payable` is the cash that is already free. If `capped`, the total is
// limited to `equity`. A first request is normally not capped, because the positions may sell for more than their marks.
std::vector<WithdrawalRow> plan_cash_releases(const Investor::State& state, const Investor::Withdrawal& pending, Money payable,
                                              Money equity, bool capped) {
  const Money equity_cap = whole_units(std::max(equity, Money{}), pending.minimum_unit).whole;
  const Money missing = (capped ? std::min(pending.asked, equity_cap) : pending.asked) - payable;
  if (missing <= Money{} || pending.requests >= Investor::withdrawal_requests_max) return {};
  // A charge or a reversed deposit may have overdrawn the free cash, which the releases refill first.
  const Money overdraft = -withdrawable(state, pending.minimum_unit, equity, true);
  return plan_withdrawal(state, missing + whole_units(std::max(overdraft, Money{}), pending.minimum_unit).whole,
                         pending.minimum_unit);
}

// The same for an investor who follows a plan. Their pending deposits are not cash.
std::vector<WithdrawalRow> plan_follower_releases(const Investor::State& state, const PayoutCleared& cleared, Money equity,
                                                  bool capped, const Moment& moment, Out<Investor::Events>& out) {
  const Investor::Withdrawal& pending = *state.withdrawal;
  const auto whole = [&](Money amount) { return whole_units(amount, pending.minimum_unit).whole; };
  const Money amount = capped ? std::min(pending.asked, whole(std::max(equity, Money{}))) : pending.asked;
  const Money cash = whole(state.unallotted - state.payable + whole(state.buffer) - cleared.pending_deposits);
  if (amount == Money{} || (pending.requests > 0 && cash >= amount) || pending.requests >= Investor::withdrawal_requests_max)
    return {};
  const Money debts = investor_checks::total_debt(state);  // the free cash that covers them is no surplus over the weights
  if (auto rows = divide_payout(state, cleared, amount, cash - whole(debts), moment, out)) return *std::move(rows);
  return cash >= amount ? std::vector<WithdrawalRow>() : plan_withdrawal(state, amount - cash, pending.minimum_unit);
}

// Builds release requests that make subscriptions repay foreign currency debts. Before a subscription releases cash, it repays
// any such debt that its remaining equity would not cover.
std::vector<WithdrawalRow> plan_currency_repayments(const Investor::State& state, const Investor::Withdrawal& pending) {
  std::vector<WithdrawalRow> rows;
  if (pending.requests >= Investor::withdrawal_requests_max) return rows;
  for (const auto& [subscription, holding] : state.holdings) {
    const Price mark = mark_of(state, holding.product);
    Money amount = pending.minimum_unit;
    if (state.closing)  // it may have kept cash for another subscription's debt
      amount = std::max(amount, whole_units(equity(holding.stake, mark), pending.minimum_unit).whole);
    // Foreign cash that was bought on credit is a debt too. To release anything, the subscription has to sell some of it.
    const bool bought_on_credit = holding.stake.cash < Money{} && convertible_cash(holding.stake, mark) > Money{};
    if (!pending.exhausted.contains(subscription) && (bought_on_credit || must_repay_currency(holding.stake, mark, amount)))
      rows.push_back({subscription, amount, mark});
  }
  return rows;
}

// Closing an investor merges the rounding buffer into the free cash, because their fractions may add up to a whole unit.
bool empties_buffer(const Investor::State& state) { return state.closing && state.buffer > Money{}; }

Money payable_cash(const Investor::State& state, const Investor::Withdrawal& pending, Money equity, const Moment& moment) {
  std::optional<Investor::State> with_buffer_merged;
  if (empties_buffer(state))
    Investor::evolve(with_buffer_merged.emplace(state), draw_from_rounding_buffer(state, pending.key, moment, state.buffer));
  const Money cash =
      withdrawable(with_buffer_merged ? *with_buffer_merged : state, pending.minimum_unit, equity, pending.immediate);
  return whole_units(std::max(Money{}, cash), pending.minimum_unit).whole;
}

// Removes the prices from a repeated request. After a round of releases, each subscription has a newer price than the investor.
WithdrawalRequested without_marks(WithdrawalRequested request) {
  request.rates.clear();
  for (WithdrawalRow& row : request.rows) row.mark = {};
  request.at = {};
  return request;
}

std::vector<Price> rates_by_row(const Investor::State& state, const std::vector<WithdrawalRow>& rows) {
  std::vector<Price> rates;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const auto& foreign = state.holdings.at(rows[i].subscription).stake.foreign;
    if (!foreign) continue;
    rates.resize(rows.size());
    rates[i] = foreign->rate;
  }
  return rates;
}

PayoutRequested clearance_request(const Investor::Withdrawal& pending, const Moment& moment, bool raised = false) {
  return {pending.key, InvestorId(moment.self), pending.asked, pending.minimum_unit, pending.immediate, false, raised};
}

// Raises an alert when a delayed withdrawal is booked, because its command may have returned long ago. The Transfers entity does
// this for the withdrawals that it tracks.
void alert_untracked_withdrawal(const Investor::State& state, const Investor::Withdrawal& pending, Money paid,
                                const Moment& moment, Out<Investor::Events>& out) {
  const bool is_tracked =
      state.transfer_control != TransferControl::off || state.closing || is_loss_limit_withdrawal(pending.key);
  if (!pending.waited || is_tracked || paid == Money{}) return;
  const std::string name(moment.self.text());
  // A withdrawal that has funded a paper deposit must not be sent, and only its transfer shows that.
  out(AlertTriggered{Code::WITHDRAWAL_BOOKED, Severity::info, name,
                     "A withdrawal of " + recorded_money_text(paid) + " by " + name + " is booked (key " +
                         std::string(pending.key.text()) + "). Send the money only if `tally status` lists it as not sent.",
                     moment.now});
}

// Explains why a payout is less than requested although equity remains. Returns an empty string if no equity remains.
std::string shortage_cause(const Investor::State& state, const Investor::Withdrawal& pending, Money paid, Money held_back) {
  // The free cash, the buffer and each subscription may keep a fraction of the minimum unit.
  const Money fractions = Money::from_units(pending.minimum_unit.units() * static_cast<Int128>(state.holdings.size() + 2));
  Money rest = virtual_capital(state) - paid;
  std::string causes;
  const auto explain = [&](Money amount, const char* cause) {
    if (rest < fractions || amount <= Money{}) return;
    causes.append(" ").append(cause);
    rest -= amount;
  };
  explain(held_back, "A part of the equity is held back.");
  explain(receivables(state), "A part of the equity is income that has not been paid yet.");
  explain(currency_reserve(state), "A part of the equity must cover a debt in another currency.");
  const bool had_unsold = rest >= fractions;
  explain(rest, pending.immediate ? "A position could not be sold, or its proceeds could not be released."
                                  : "The free cash has fallen since the request.");
  if (had_unsold && pending.immediate) causes += " A fraction of a lot may need an operator's withdrawal.";
  return causes;
}

// Raises an alert if less was paid than requested. Account closures and loss limits are exempt, as they request no fixed amount.
void report_reduction(const Investor::State& state, const Investor::Withdrawal& pending, Money paid, Money held_back,
                      const Moment& moment, Out<Investor::Events>& out) {
  const bool closes = state.closing && state.closing->key == pending.key;
  if (paid == pending.asked || closes || is_loss_limit_withdrawal(pending.key)) return;
  const std::string name(moment.self.text());
  const std::string cause = shortage_cause(state, pending, paid, held_back);
  out(AlertTriggered{Code::WITHDRAWAL_REDUCED, cause.empty() ? Severity::info : Severity::warning, name,
                     "A withdrawal by " + name + " paid " + recorded_money_text(paid) + " of the " +
                         recorded_money_text(pending.asked) + " requested." +
                         (cause.empty() ? " No equity remains." : cause + " The rest needs a new withdrawal."),
                     moment.now});
}

void start_queued_withdrawal(const Investor::State& state, const Moment& moment, Out<Investor::Events>& out) {
  if (state.queued) out(clearance_request(*state.queued, moment));
}

}  // namespace

void settle(const Investor::State& state, Money paid, const Moment& moment, Out<Investor::Events>& out) {
  const Investor::Withdrawal& pending = *state.withdrawal;
  const InvestorId self(moment.self);
  const Money cash = state.unallotted - state.payable - (pending.immediate ? Money{} : pooled_cash(state));
  if (empties_buffer(state))
    out(draw_from_rounding_buffer(state, pending.key, moment, state.buffer));
  else if (paid > Money{} && paid > cash)
    out(draw_from_rounding_buffer(state, pending.key, moment, paid - cash));
  if (paid > Money{}) out(InvestorLedgerUpdated{pending.key, self, {}, LedgerReason::withdrawal, -paid, moment.now});
  const bool delayed = pending.traded || pending.waited;
  out(WithdrawalSettled{pending.key, self, pending.asked, paid, pending.immediate, moment.now, delayed});
  alert_untracked_withdrawal(state, pending, paid, moment, out);
  start_queued_withdrawal(state, moment, out);
}

}  // namespace payout

void Investor::decide(const State& state, const CapitalReleased& released, const Moment& moment, Out<Events>& out) {
  if (state.progress) allot_moved_capital(state, released, moment, out);
  if (!state.withdrawal || !state.withdrawal->awaited.empty() || state.withdrawal->clearing) return;
  out(payout::clearance_request(*state.withdrawal, moment));
}

void Investor::decide(const State& state, const PayoutCleared& cleared, const Moment& moment, Out<Events>& out) {
  if (!state.withdrawal || !state.withdrawal->clearing || state.withdrawal->key != cleared.key) return;
  const Withdrawal& pending = *state.withdrawal;
  if (moment.since < moment.now) return out(payout::clearance_request(pending, moment));  // a queued clearance may be stale

  const Money equity = virtual_capital(state) - cleared.held_back;
  const Money payable = payout::payable_cash(state, pending, equity, moment);
  const Money covered = payout::payable_cash(state, pending, equity - currency_reserve(state), moment);
  const bool first = pending.requests == 0;
  std::vector<WithdrawalRow> rows;
  const bool capped = !first || cleared.held_back > Money{};
  if (cleared.plan && investor_checks::unfunded_deliveries(state) == Money{})
    rows = payout::plan_follower_releases(state, cleared, equity - receivables(state), capped, moment, out);
  else if (pending.immediate)
    rows = payout::plan_cash_releases(state, pending, payable, equity - receivables(state), capped);
  // A departing investor must repay currency debts, or the others would bear the exchange rate risk. Held-back equity does not
  // count as cover.
  const bool lacks_cover = virtual_capital(state) < receivables(state) || (cleared.held_back > Money{} && payable == Money{});
  const bool leaves_debt = state.closing && lacks_cover;
  if (pending.immediate && rows.empty() && (leaves_debt || covered < std::min(pending.asked, payable)))
    rows = payout::plan_currency_repayments(state, pending);
  if (rows.empty() && cleared.sales_only) return out(payout::clearance_request(pending, moment, true));
  if (rows.empty()) {
    const Money paid = std::min(pending.asked, covered);
    payout::report_reduction(state, pending, paid, cleared.held_back, moment, out);
    return payout::settle(state, paid, moment, out);
  }
  WithdrawalRequested request{pending.key, cleared.investor, pending.asked, std::move(rows), pending.minimum_unit, moment.now};
  request.rates = payout::rates_by_row(state, request.rows);
  for (const WithdrawalRow& row : request.rows)
    request.lots.push_back(lot_terms_of(cleared.lots, state.holdings.at(row.subscription).product));
  request.costs = fixed_costs_for(cleared.costs, request.lots);
  out(first || pending.waited ? std::move(request) : payout::without_marks(std::move(request)));
}

void Investor::decide(const State& state, const PayoutHeld& held, const Moment& moment, Out<Events>& out) {
  if (held.rule == Code::MARKET_CLOSED && state.withdrawal && state.withdrawal->key == held.key) {
    const Withdrawal& due = *state.withdrawal;
    const WithdrawFunds open = as_unattended_withdrawal({due.key, held.investor, due.asked, due.immediate, due.minimum_unit});
    return out(ApprovalRequested{open.key, open.by, {.withdrawal = open}, moment.now});
  }
  if (held.action != PayoutHoldAction::deny) return;
  out(CommandDenied{held.key, held.rule, held.reason});
  if (!state.withdrawal) payout::start_queued_withdrawal(state, moment, out);
}

void Investor::decide(const State& state, const LossLimitClosed&, const Moment& moment, Out<Events>& out) {
  if (!state.withdrawal) payout::start_queued_withdrawal(state, moment, out);
}

}  // namespace tally
