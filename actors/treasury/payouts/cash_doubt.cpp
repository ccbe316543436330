// Decides how much of each investor's equity is held back from withdrawal after a cash reconciliation, and when payouts stop.
//
// Pending transfers give a range of expected broker balances. The suspense amount is the cash that the account may have lost,
// given the actual balance.
#include "actors/treasury/payouts/cash_doubt.hpp"

#include <algorithm>

#include "actors/rules/proportion.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/rules/payments/paper_funding.hpp"
#include "actors/rules/payments/transfer_match.hpp"
#include "actors/rules/payments/unattended_withdrawals.hpp"
#include "actors/treasury/payouts/cash_proof.hpp"
#include "actors/rules/wording.hpp"

namespace tally {
namespace {

constexpr Int128 equity_per_tolerated_loss = 100;        // payouts stop if more than 1 % of the equity is missing
constexpr std::int64_t fee_accrual_ns = 5 * ns_per_day;  // from a trade to the charge of its fee, across a long weekend

InvestorAmounts pending_deposits(const CashRange& range) {
  InvestorAmounts deposits;
  for (const PendingTransfer& transfer : range.pending)
    if (transfer.kind == PendingKind::deposit) deposits[transfer.investor] += transfer.amount;
  return deposits;
}

bool has_uncovered_deposit(const TreasuryState& state) {
  return std::ranges::any_of(pending_deposits(state.proof.doubt->range), [&](const auto& deposit) {
    return equity_of(state, state.account_index.at(deposit.first)) < deposit.second;
  });
}

// Whether some combination of pending transfers puts the balance `distance` below the upper bound of its expected range.
bool transfers_explain_gap(const std::vector<PendingTransfer>& transfers, Money distance, Money tolerance) {
  return match_transfers(transfers, high_end(transfers) - distance, tolerance).match != BalanceMatch::none;
}

// The new loss may affect money deposited since the hold began, so those deposits are no longer exempt from the suspense.
void end_deposit_exemptions(CashDoubt& doubt) {
  std::erase_if(doubt.flows, [](const auto& flow) { return flow.second > Money{}; });
}

}  // namespace

Money suspense_of(const TreasuryState& state) {
  return state.proof.doubt ? std::max(state.proof.doubt->range.suspense, state.proof.doubt->beside_drifts) : Money{};
}

bool missing_cash_stops_payouts(const TreasuryState& state) {
  return missing_cash(state) > Money{} && (!state.proof.doubt || state.proof.doubt->stops_payouts);
}

bool exceeds_broker_cash(const TreasuryState& state, Money payouts) {
  if (!state.proof.doubt || state.proof.doubt->range.absent == Money{} || payouts == Money{}) return false;
  Money cash;
  for (const InvestorAccount& account : state.accounts) {
    cash += account.cash;
    for (const auto& [product, position] : account.positions)  // the broker debits no notional for margined products
      if (const HeldMarket& market = state.markets.at(product); market.terms.margin && market.terms.currency.empty())
        cash += market_value(market, position);
  }
  const auto is_spent = [&](const auto& deposit) {
    const InvestorAccount& account = state.accounts[state.account_index.at(deposit.first)];
    return !account.positions.empty() && unallotted_cash(state, account) < deposit.second && account.cash < deposit.second;
  };
  if (payouts > cash && std::ranges::none_of(pending_deposits(state.proof.doubt->range), is_spent)) return false;
  return payouts > cash - state.proof.doubt->range.absent;
}

bool funds_paper_deposit(const TreasuryState& state, const PayoutRequested& payout) {
  return state.proof.doubt && state.proof.doubt->fundings.contains({payout.investor, payout.key});
}

PayoutHold broker_cash_hold() {
  return {Code::CASH_NOT_AT_BROKER,
          "the broker does not have enough cash for it until a pending deposit arrives, or a difference is resolved (see `tally "
          "status`)"};
}

Money hold_back_pending_deposits(const TreasuryState& state, Solvencies& solvencies) {
  Money uncovered;
  for (const auto& [investor, amount] : pending_deposits(state.proof.doubt->range)) {
    InvestorSolvency& solvency = solvencies[state.account_index.at(investor)];
    solvency.pending_deposits = hold_back(solvency, amount);
    uncovered += amount - solvency.pending_deposits;
  }
  return uncovered;
}

// The allocation is unknown until the broker posts the fees, so the full amount is held back from each recent trader.
void hold_back_accrued_fees(const TreasuryState& state, Solvencies& solvencies) {
  const CashRange& range = state.proof.doubt->range;
  if (range.accrued_fees == Money{}) return;
  std::set<InvestorIndex> traders;
  for (const auto& [product, market] : state.markets)
    for (const auto& [subscription, holder] : market.holders)
      if (range.at - holder.traded_at < fee_accrual_ns) traders.insert(holder.investor);
  for (const InvestorIndex trader : traders) hold_back(solvencies[trader], range.accrued_fees);
}

// Holds back the suspense amount from all investors pro rata. Unconfirmed income and pending deposits may be its cause, and are
// already held back from their owners, so their share is deducted first.
void hold_back_suspense(const TreasuryState& state, Money uncovered_deposits, Solvencies& solvencies) {
  const CashDoubt& doubt = *state.proof.doubt;
  Money suspense = suspense_of(state), already_held_back, total;
  Money uncovered = uncovered_deposits;
  const bool includes_deposits = doubt.range.match == BalanceMatch::none && suspense > missing_cash(state);
  // Unconfirmed income explains the missing cash, but its owner may no longer be able to cover it.
  if (suspense == Money{} && missing_cash(state) > Money{}) {
    Money held;
    for (const InvestorSolvency& investor : solvencies) held += investor.unconfirmed;
    uncovered += std::max(missing_cash(state) - held, Money{});
  }
  if (suspense + uncovered == Money{}) return;

  std::vector<Money> weights(solvencies.size());
  for (InvestorIndex i = 0; i < solvencies.size(); ++i) {
    const auto found = doubt.flows.find(state.accounts[i].investor);
    const Money flow = found == doubt.flows.end() ? Money{} : found->second;
    weights[i] = std::max(solvencies[i].available - flow + std::clamp(flow, Money{}, solvencies[i].pending_deposits), Money{});
    total += weights[i];
    already_held_back += solvencies[i].unconfirmed + (includes_deposits ? solvencies[i].pending_deposits : Money{});
  }
  if (already_held_back > Money{})
    suspense -=
        std::min(already_held_back, proportion_of(suspense, already_held_back.units(), (already_held_back + total).units()));
  hold_back_pro_rata(includes_deposits ? std::max(suspense, uncovered) : suspense + uncovered, std::move(weights),
                     &InvestorSolvency::suspense, solvencies);

  // The missing cash may be a deposit that an operator confirmed by mistake, or that the bank has reversed.
  InvestorAmounts confirmed;
  for (const auto* transfers : {&doubt.range.confirmed, &doubt.range.suspects})
    for (const PendingTransfer& transfer : *transfers)
      if (transfer.kind != PendingKind::payout) confirmed[transfer.investor] += transfer.amount;
  for (const auto& [investor, amount] : confirmed)
    if (const auto index = state.account_index.find(investor); index != state.account_index.end()) {
      InvestorSolvency& solvency = solvencies[index->second];
      solvency.suspense += hold_back(solvency, std::max(std::min(amount, missing_cash(state)) - solvency.suspense, Money{}));
    }
}

AlertTriggered missing_cash_alert(const TreasuryState& state, Time now) {
  const bool stops = missing_cash_stops_payouts(state);
  return {Code::CASH_MISSING, stops ? Severity::critical : Severity::warning, state.currency,
          "The broker's cash balance is " + recorded_money_text(missing_cash(state)) +
              " lower than the books and the pending transfers explain. " +
              (stops ? "No withdrawal is paid until that is resolved." : "That amount is held back, and withdrawals continue.") +
              " See `tally status`.",
          now};
}

void record_expected_cash_range(TreasuryState& state, const ReconciliationCompleted& completed) {
  if (!state.proof.doubt) state.proof.doubt = CashDoubt{.range = {.suspense = state.cash_check.missing}, .stops_payouts = true};
  CashDoubt& doubt = *state.proof.doubt;
  const Money before = doubt.range.suspense;
  doubt.range = *completed.range;
  CashRange& range = doubt.range;
  range.posted.clear();
  for (const auto& [investor, amount] : state.proof.new_income) doubt.income += amount;
  if (!completed.cash) return void(range.suspense = before);

  if (range.match != BalanceMatch::none)
    doubt.unexplained_since.reset();
  else if (!doubt.unexplained_since)
    doubt.unexplained_since = range.at;
  if (range.suspense == Money{}) doubt.income = {};
  const auto& transfers = range.match == BalanceMatch::none ? range.pending : std::vector<PendingTransfer>();
  if (doubt.income > Money{} && transfers_explain_gap(transfers, range.suspense - doubt.income, state.minimum_unit))
    range.suspense = {};
  if (range.suspense > before) end_deposit_exemptions(doubt);
}

// Updates the suspense amount while position drifts (reconciliation breaks) are open, and returns the missing cash. The cash
// effect of their trades is only an estimate, so only pending deposits may explain the rest of the gap. Those deposits stay held
// back.
Money update_suspense_during_drifts(TreasuryState& state, Money gap_min, Money proceeds, Money gap_max) {
  CashDoubt& doubt = *state.proof.doubt;
  std::vector<PendingTransfer> deposits = doubt.range.pending;
  std::erase_if(deposits, [](const PendingTransfer& transfer) { return transfer.kind == PendingKind::payout; });
  const Money radius = Money::from_units((gap_max - gap_min - proceeds).units() / 2);
  if (gap_min < state.minimum_unit || transfers_explain_gap(deposits, gap_max - radius, radius + state.minimum_unit))
    gap_min = {};
  if (gap_min > suspense_of(state)) end_deposit_exemptions(doubt);
  doubt.beside_drifts = gap_min;
  return gap_min - high_end(doubt.range.pending) + low_end(doubt.range.pending);
}

// Payouts stop only when the missing amount grows. Withdrawals and price moves alone never make a difference critical.
void update_payout_stop(TreasuryState& state, Money missing_before) {
  if (!state.proof.doubt) return;
  CashDoubt& doubt = *state.proof.doubt;
  const Money missing = missing_cash(state);
  const bool has_grown = missing - missing_before >= state.minimum_unit,
             stopped = doubt.stops_payouts && missing_before > Money{};
  Money equity;
  for (InvestorIndex i = 0; missing > Money{} && i < state.accounts.size(); ++i) equity += equity_of(state, i);
  doubt.stops_payouts = (has_grown || stopped) && missing.units() > equity.units() / equity_per_tolerated_loss;
  // A position drift or a price jump may be an unbooked stock split that overstates the equity, so payouts stay stopped.
  const auto is_position = [](const auto& drift) { return drift.second.kind == DriftKind::position; };
  if (stopped && missing == missing_before && std::ranges::any_of(state.drifts, is_position)) doubt.stops_payouts = true;
  if (keeps_payout_stop_during_jumps(state.rules) && stopped && missing > Money{} && !state.jumps.empty())
    doubt.stops_payouts = true;
  // While a position drift is open, the missing amount moves with prices. That does not count as getting worse.
  doubt.is_worse = (has_grown && missing == state.cash_check.missing) || (doubt.stops_payouts && !stopped);
  if (!doubt.flows.empty() && suspense_of(state) + missing == Money{} && !has_uncovered_deposit(state)) doubt.flows.clear();
}

// Records a deposit or withdrawal during a hold, so that it does not change the investor's share of the suspense amount.
void record_cash_flow_during_hold(TreasuryState& state, const InvestorLedgerUpdated& moved) {
  const bool is_withdrawal = moved.reason == LedgerReason::withdrawal;
  if (!state.proof.doubt) return;
  if (suspense_of(state) + missing_cash(state) == Money{} && !(is_withdrawal && has_uncovered_deposit(state))) return;
  Money& flow = state.proof.doubt->flows[moved.investor];
  // Reversing an earlier deposit does not count as a withdrawal.
  flow = is_withdrawal ? flow + moved.amount : std::max(flow + moved.amount, std::min(flow, Money{}));
}

// An operator's action on a transfer shows on statements at once. A payout still needs a new reconciliation.
void update_pending_transfer(TreasuryState& state, const TransferUpdated& updated) {
  const Transfer& transfer = updated.transfer;
  if (!state.proof.doubt || transfer.kind > TransferKind::withdrawal) return;
  const auto& withdrawal = transfer.command.withdrawal;
  if (transfer.status == TransferStatus::approved && withdrawal && funds_paper_deposits(state.rules) &&
      is_paper_funding(*withdrawal) && !is_left_unattended(*withdrawal))
    state.proof.doubt->fundings.emplace(transfer.investor, transfer.key);
  else
    state.proof.doubt->fundings.erase({transfer.investor, transfer.key});
  CashRange& range = state.proof.doubt->range;
  const auto found = std::ranges::find_if(range.pending, [&](const PendingTransfer& pending) {
    return pending.number == 0 ? pending.investor == transfer.investor && pending.key == transfer.key
                               : pending.number == transfer.number;
  });
  if (found == range.pending.end()) return;
  found->number = transfer.number;
  if (transfer.is_open()) return;
  require_new_cash_check(state.proof);
  const bool lowers_high_end = (found->kind == PendingKind::payout) == (transfer.status == TransferStatus::confirmed);
  if (lowers_high_end)
    range.suspense = std::max(range.suspense - found->amount, std::min(range.suspense, state.cash_check.missing));
  range.pending.erase(found);
}

}  // namespace tally
