// Closing an investor's account. It continues across restarts and closed markets, because each step follows from the state.
//
//   CloseInvestor --> InvestorClosingStarted --every SubscriptionExited--> immediate withdrawal of everything --> InvestorClosed
//
// The investor's books remain, so later income is still theirs. The treasury then restarts the process to pay it out.
#include "actors/investor/closing.hpp"

#include <algorithm>

#include "actors/investor/checks.hpp"
#include "actors/rules/payments/small_balance.hpp"
#include "actors/rules/payments/unattended_withdrawals.hpp"
#include "actors/rules/wording.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

Investor::Content closing_content() { return {Investor::Asked::closing, {}, {}, {}, {}, false, {}}; }

// Repays the subscriptions' debts from the free cash that a payout or a write-off has left for this purpose.
void repay_subscription_debts(const Investor::State& state, const IdempotencyKey& cause, const auto& debt_in,
                              const Moment& moment, Out<Investor::Events>& out) {
  Money free = investor_checks::allottable(state);
  const IdempotencyKey key("closing-" + std::to_string(fingerprint_of(cause.text())));
  for (const auto& [subscription, holding] : state.holdings) {
    const Money amount = std::min(free, debt_in(holding));
    if (amount <= Money{}) continue;
    out(CapitalAllotted{key, InvestorId(moment.self), subscription, amount, moment.now});
    free -= amount;
  }
}

// The reversal of a write-off has overdrawn the free cash. The debt returns to the subscriptions, the largest loss first.
void restore_subscription_debts(const Investor::State& state, const ShortfallWrittenOff& reversal, const Moment& moment,
                                Out<Investor::Events>& out) {
  std::vector<std::pair<Money, SubscriptionId>> pnl_by_subscription;
  for (const auto& [subscription, holding] : state.holdings)
    pnl_by_subscription.emplace_back(equity(holding.stake, mark_of(state, holding.product)) - holding.allotted, subscription);
  std::ranges::sort(pnl_by_subscription);
  const IdempotencyKey key("closing-" + std::to_string(fingerprint_of(reversal.key.text())));
  Money overdraft = std::max(state.unallotted, reversal.amount);
  for (const auto& [pnl, subscription] : pnl_by_subscription) {
    const Money amount = std::max(overdraft, pnl);
    if (amount >= Money{}) return;
    out(CapitalAllotted{key, InvestorId(moment.self), subscription, amount, moment.now});
    overdraft -= amount;
  }
}

void finish_closing(const Investor::State& state, const Moment& moment, Out<Investor::Events>& out) {
  const Investor::Closing& closing = *state.closing;
  const Money remaining = virtual_capital(state);
  const auto overdraft = [](const Investor::Holding& holding) { return holding.group ? Money{} : -holding.stake.cash; };
  repay_subscription_debts(state, closing.key, overdraft, moment, out);
  out(InvestorClosed{closing.key, InvestorId(moment.self), *closing.paid, remaining, moment.now});
  const std::string name(moment.self.text());
  if (is_supplementary_payout(closing.key)) return;  // the payout's transfer raises the alert
  const bool is_routine = -remaining < small_balance_limit(closing.minimum_unit);
  const bool settled = abs(remaining) < closing.minimum_unit;
  out(AlertTriggered{Code::INVESTOR_CLOSED, settled || is_routine ? Severity::info : Severity::warning, name,
                     "Investor " + name + " is closed, with a payout of " + recorded_money_text(*closing.paid) + '.' +
                         (settled ? "" : " An equity of " + recorded_money_text(remaining) + " remains (see `tally statement`)."),
                     moment.now});
}

void restart_closing(const Investor::State& state, const IdempotencyKey& key, Money unit, const Moment& moment,
                     Out<Investor::Events>& out) {
  InvestorClosingStarted restarted{key, {}, InvestorId(moment.self), {}, unit, moment.now};
  for (const auto& [subscription, holding] : state.holdings) restarted.subscriptions.push_back(subscription);
  out(std::move(restarted));
}

}  // namespace

void exit_pooled_fractions(const Investor::State& state, const Moment& moment, Out<Investor::Events>& out) {
  if (!state.closing || !state.withdrawal || state.withdrawal->key != state.closing->key || !state.withdrawal->clearing) return;
  restart_closing(state, state.closing->key, state.closing->minimum_unit, moment, out);
}

void Investor::decide(const State& state, const CloseInvestor& command, const Moment& moment, Out<Events>& out) {
  const auto refuse = [&](Code rule, std::string reason) { out(CommandDenied{command.key, RuleId(rule), std::move(reason)}); };
  if (investor_checks::repeats(state, command.key, closing_content(), out)) return;
  if (command.by.empty()) return refuse(Code::OPERATOR_MISSING, "the command names no operator");
  if (state.holdings.empty() && state.unallotted == Money{} && state.receivable == Money{})
    return refuse(Code::UNKNOWN_INVESTOR,
                  "the account holds nothing for investor '" + std::string(command.investor.text()) + "'. Check the name");
  if (state.withdrawal)
    return refuse(Code::WITHDRAWAL_IN_PROGRESS,
                  "a withdrawal is under way. Wait for it, or cancel it with `tally investor cancel-withdrawal`");

  InvestorClosingStarted started{command.key, command.by, command.investor, {}, command.minimum_unit, moment.now};
  for (const auto& [subscription, held] : state.holdings) {
    started.subscriptions.push_back(subscription);
    if (!held.ceiling.active && !held.loss_limit) continue;
    SubscriptionTerms terms = held.terms, ceiling = held.ceiling;
    terms.active = ceiling.active = false;
    SubscriptionUpdated updated = investor_checks::next_version(command.key, subscription, held, terms, ceiling, moment);
    updated.loss_limit.reset();
    out(std::move(updated));
  }
  out(std::move(started));
}

void Investor::decide(const State& state, const LeaverPayoutDue& due, const Moment& moment, Out<Events>& out) {
  if (!state.withdrawal && !state.closing) restart_closing(state, due.key, due.minimum_unit, moment, out);
}

// Moves a write-off's credit into the indebted subscriptions. The risk limits ignore free cash, so they count the debt until
// then. `state` already includes the credit, because it is in the same journal entry.
void Investor::decide(const State& state, const ShortfallWrittenOff& written, const Moment& moment, Out<Events>& out) {
  const auto negative_equity = [&](const Holding& holding) { return -equity(holding.stake, mark_of(state, holding.product)); };
  if (written.amount < Money{}) return restore_subscription_debts(state, written, moment, out);
  repay_subscription_debts(state, written.key, negative_equity, moment, out);
}

void Investor::follow_up(const State& state, const Moment& moment, Out<Events>& out) {
  if (!state.closing) return;
  const Closing& closing = *state.closing;
  if (closing.paid) return finish_closing(state, moment, out);
  if (!closing.exiting.empty() || state.withdrawal) return;
  const Money equity = whole_units(std::max(virtual_capital(state), Money{}), closing.minimum_unit).whole;
  out(PayoutRequested{closing.key, InvestorId(moment.self), equity, closing.minimum_unit, true, false});
}

void Investor::evolve(State& state, const InvestorClosingStarted& started) {
  state.closing = Closing{started.key, started.minimum_unit, {started.subscriptions.begin(), started.subscriptions.end()}};
  for (auto& [subscription, holding] : state.holdings)
    if (holding.plan) holding.plan = PlanLink{.retired = true};
  if (state.withdrawal) return state.withdrawal.reset();  // a restart, whose key is already recorded
  state.answered.remember({{}, started.key}, started.at, closing_content());
}

void Investor::evolve(State& state, const SubscriptionExited& exited) {
  if (state.closing && state.closing->key == exited.key) state.closing->exiting.erase(exited.subscription);
}

}  // namespace tally
