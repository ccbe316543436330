// Final payouts to leavers, meaning investors whose accounts are closed or being closed.
//
// A fraction of a cent cannot be paid, so the last leaver gets those of the others.
// Money that becomes available after the closure is paid in a supplementary payout.
#include "actors/treasury/payouts/leavers.hpp"

#include <algorithm>

#include "actors/rules/old_journals.hpp"
#include "actors/rules/payments/small_balance.hpp"
#include "actors/treasury/payouts/cash_proof.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/payouts/reserves.hpp"
#include "actors/treasury/payouts/solvency.hpp"
#include "actors/rules/payments/unattended_withdrawals.hpp"
#include "actors/rules/wording.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

// The investor's cash, plus the foreign cash that can be converted in whole lots of the currency pair.
Money payable_cash_balance(const TreasuryState& state, const InvestorAccount& account) {
  Money cash = account.cash;
  if (!pays_leavers(state.rules) || account.foreign.empty()) return cash;
  for (const SubscriptionId subscription : account.subscriptions) {
    const SubscriptionBook& book = state.book_of(subscription);
    if (book.foreign.cash <= Money{} || !state.markets.contains(book.product)) continue;
    const std::string& currency = state.markets.at(book.product).terms.currency;
    const auto pair =
        std::ranges::find(state.markets, currency, [](const auto& market) { return market.second.terms.base_currency; });
    if (currency.empty() || pair == state.markets.end()) continue;
    const Money lot = notional(Price::whole(1), pair->second.terms.lot, pair->second.multiplier);
    cash += in_account_currency(whole_units(book.foreign.cash, lot).whole, rate_of(state, currency));
  }
  return cash;
}

}  // namespace

// `state.leavers` maps to true once the payout has ended. A payout is `due` once its sales are complete.
bool is_leaver_without_orders(const TreasuryState& state, InvestorId investor) {
  const auto leaver = state.leavers.find(investor);
  const auto payout = state.payouts.find(investor);
  return leaver != state.leavers.end() && (payout == state.payouts.end() ? leaver->second : payout->second.due);
}

// Each leaver is left with less than one minimum unit of cash. The last investor receives these remainders if they add a whole
// unit to the payout, which empties the account.
void pool_cash_fractions(const TreasuryState& state, InvestorId departing, TreasuryDraft& draft) {
  if (state.payouts.size() > 1) return;
  std::vector<CashRow> rows;
  Money sum;
  for (const auto& [investor, index] : state.account_index) {
    if (investor == departing) continue;
    const Money equity = equity_of(state, index);
    if (equity < Money{} || equity >= state.minimum_unit) return;
    if (!is_leaver_without_orders(state, investor) || unallotted_cash(state, state.accounts[index]) != equity) continue;
    rows.emplace_back(CashRow{investor, {}}).cash = -equity;
    sum += equity;
  }
  if (whole_units(equity_of(state, state.account_index.at(departing)), state.minimum_unit).residual + sum < state.minimum_unit)
    return;
  rows.insert(std::ranges::lower_bound(rows, departing, {}, &CashRow::investor), CashRow{departing, {}})->cash = sum;
  emit_cash(state, 0, {FactKind::account_charge, draft.now()}, accounting::row_differences({}, rows, state.minimum_unit), draft);
}

bool is_leaving(const TreasuryState& state, InvestorId investor, Time now) {
  if (state.leavers.contains(investor)) return true;
  const InvestorIndex index = state.account_index.at(investor);
  if (!state.accounts[index].positions.empty()) return false;
  return solvency_of(state, now)[index].available - std::max(state.accounts[index].unpaid, Money{}) < state.minimum_unit;
}

Money payable_to_leaver(const TreasuryState& state, InvestorIndex investor, Money held_back) {
  const InvestorAccount& account = state.accounts[investor];
  const Money cash = std::min(payable_cash_balance(state, account) + std::min(account.unpaid, Money{}),
                              equity_of(state, investor) - std::max(account.unpaid, Money{}) - held_back);
  return whole_units(std::max(cash, Money{}), state.minimum_unit).whole;
}

bool is_small_debt(const TreasuryState& state, InvestorIndex investor, Money shortfall) {
  return shortfall < small_balance_limit(state.minimum_unit) && state.accounts[investor].positions.empty();
}

// Pays closed investors who have received income, or whose held-back money was released. The held-back amount changes a little
// every day, so the conditions below avoid a stream of small payouts.
void start_supplementary_payouts(const TreasuryState& state, TreasuryDraft& draft) {
  if (draft.moment().since < draft.now() || awaited_cash_check(state, 0)) return;
  const Money payout_min = small_balance_limit(state.minimum_unit);
  std::uint64_t count = state.supplements.count;
  Solvencies solvency;
  for (const auto& [investor, last_payout] : state.supplements.awaited) {
    const InvestorIndex index = state.account_index.at(investor);
    if (!state.leavers.contains(investor) || state.payouts.contains(investor) ||
        payable_to_leaver(state, index, {}) < payout_min || payout_hold(state, index, draft.now()))
      continue;
    if (solvency.empty()) solvency = solvency_of(state, draft.now());
    const InvestorSolvency& funds = solvency[index];
    const Money amount = payable_to_leaver(state, index, funds.held_back());
    const bool has_income = payable_cash_balance(state, state.accounts[index]) - last_payout.cash >= payout_min;
    const bool may_repeat = !last_payout.paid_nothing || draft.now() - last_payout.at >= ns_per_day;
    const bool is_released = funds.reserve == Money{} && (last_payout.had_reserve || (may_repeat && amount > funds.held_back()));
    if (amount >= payout_min && (has_income || is_released))
      draft(LeaverPayoutDue{IdempotencyKey(std::string(supplement_key_prefix) + std::to_string(++count)), investor,
                            state.minimum_unit});
  }
}

// Alerts if a withdrawal still awaits the broker's confirmation, and marks it as unattended.
void handle_payout_deadline(std::string_view name, TreasuryDraft& draft) {
  if (!name.starts_with(payout_deadline_prefix) && !name.starts_with(reserve_deadline_prefix)) return;
  const TreasuryState& state = draft.state();
  const std::string subject(name.substr(name.find(':') + 1));
  const InvestorId investor(subject);
  const auto payout = state.payouts.find(investor);
  if (payout == state.payouts.end()) return;
  if (payout->second.hold == payout_rule::reconciliation_pending)
    draft.alert(Code::WITHDRAWAL_WAITING, Severity::warning, subject,
                "A withdrawal of " + recorded_money_text(payout->second.request.amount) +
                    " is waiting, because the broker has not confirmed the account's cash. Check the connection, and run "
                    "`tally reconcile`. It is then booked automatically, and you must send the money.");
  const PayoutRequested& request = payout->second.request;  // the requesting client may have disconnected
  const WithdrawFunds withdrawal =
      as_unattended_withdrawal({request.key, investor, request.amount, request.immediate, request.minimum_unit});
  draft(ApprovalRequested{withdrawal.key, withdrawal.by, {.withdrawal = withdrawal}, draft.now()});
}

void Treasury::evolve(State& state, const InvestorClosingStarted& started) {
  state.leavers[started.investor] = false;
  if (!started.by.empty()) leave_plan(state.plans, started.investor);
  state.payouts.erase(started.investor);  // pooling fractional lots may have restarted the closure
  state.supplements.awaited.erase(started.investor);
}

void Treasury::evolve(State& state, const InvestorClosed& closed) {
  state.supplements.awaited[closed.investor] = {
      closed.at, payable_cash_balance(state, state.accounts[state.account_index.at(closed.investor)]),
      reserves_of(state, closed.at).contains(closed.investor), closed.paid == Money{} && is_supplementary_payout(closed.key)};
}

void Treasury::evolve(State& state, const LeaverPayoutDue& due) {
  ++state.supplements.count;
  state.supplements.awaited.erase(due.investor);
}

}  // namespace tally
