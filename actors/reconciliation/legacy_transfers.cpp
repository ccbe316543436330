// The folding of deposits, withdrawals and cash reconciliations that were recorded under rules versions 8 and earlier.
#include "actors/reconciliation/legacy_transfers.hpp"

#include <algorithm>

#include "actors/rules/old_journals.hpp"
#include "actors/rules/keys/transfer_keys.hpp"

namespace tally::reconciling {
namespace {

constexpr std::size_t recent_flows_max = 8;  // older deposits and withdrawals offset each other only as totals

Money pending_sum(const std::map<std::uint64_t, Money>& amounts) {
  Money sum;
  for (const auto& [number, amount] : amounts) sum += std::max(amount, Money{});
  return sum;
}

Money pending_sum(const TransfersInTransit& open) { return pending_sum(open.deposits) + pending_sum(open.withdrawals); }

Money untracked_withdrawals(const ReconciliationState& state, Time now) {
  return (now - state.transit.withdrawn_at) / ns_per_ms < state.transit_ms ? state.transit.withdrawals : Money{};
}

// Reversals and backdated withdrawals are skipped, because no payment is outstanding for them.
void record_recent_transfer(ReconciliationState& state, const InvestorLedgerUpdated& booking) {
  if (!matches_transfers_to_cash(state.rules) || !state.balance || booking.reverses || booking.rebooked ||
      (booking.value_at && booking.amount < Money{}))
    return;
  if (booking.amount > Money{} && transfer_of_deposit_key(booking.key) != 0) return;  // an operator has confirmed its arrival
  std::vector<DepositInTransit>& recent = state.transit.recent;
  if (recent.size() == recent_flows_max) recent.erase(recent.begin());
  recent.push_back({booking.investor, booking.amount, booking.at});
}

// Marks each withdrawal that the balance shows to have left the broker, by negating its amount.
void mark_sent_withdrawals(ReconciliationState& state) {
  const std::optional<CashDifference> difference = cash_difference(state);
  if (!difference) return;
  const Money at_broker = difference->new_part + difference->transfers;
  const bool withdrawal_was_returned = at_broker - pending_sum(state.open_transfers) >= cash_tolerance(state);
  for (auto& [number, amount] : state.open_transfers.withdrawals) {
    if (withdrawal_was_returned) amount = abs(amount);
    if (amount - at_broker >= cash_tolerance(state)) amount = -amount;
  }
}

}  // namespace

TransfersInTransit open_transfers_of(const ReconciliationState& state) {
  TransfersInTransit open = state.open_transfers;
  for (auto& [number, amount] : open.withdrawals) amount = abs(amount);
  return open;
}

// Records a tracked transfer. A withdrawal is then removed from the CashTransit totals, or it would explain a surplus twice.
void note_open_transfer(ReconciliationState& state, const Transfer& transfer) {
  const auto previous = state.open_transfers.withdrawals.extract(transfer.number);
  state.open_transfers.take(transfer);
  const auto open = state.open_transfers.withdrawals.find(transfer.number);
  if (!matches_transfers_to_cash(state.rules) || open == state.open_transfers.withdrawals.end()) return;
  if (previous)
    open->second = previous.mapped();
  else
    state.transit.withdrawals -= std::min(state.transit.withdrawals, transfer.amount);
}

void note_legacy_flow(ReconciliationState& state, const InvestorLedgerUpdated& booking) {
  const Money unsent = untracked_withdrawals(state, booking.at);
  const Time withdrawn_at = state.transit.withdrawn_at;
  // An operator confirms a deposit when the broker shows it, so it is not in transit.
  if (matches_transfers_to_cash(state.rules) && booking.amount > Money{} && transfer_of_deposit_key(booking.key) != 0)
    state.transit.surplus -= std::min(state.transit.surplus, booking.amount);
  else
    note_transfer(state.transit, booking, state.transit_ms);
  // A correction is not an outstanding payment, so it must not cast doubt on a deposit of the same amount.
  if (const Money added = untracked_withdrawals(state, booking.at) - unsent;
      matches_transfers_to_cash(state.rules) && added > Money{}) {
    if (booking.reverses) state.transit.surplus += added;
    if (booking.reverses || (booking.value_at && added == state.transit.deposits)) {
      state.transit.withdrawals = unsent;
      state.transit.withdrawn_at = withdrawn_at;
    }
  }
  record_recent_transfer(state, booking);
}

// Also maintains the pending list that rules version 9 takes over. A transfer stays in it while it may be in transit, or may be
// part of the missing cash or the surplus.
void note_legacy_check(ReconciliationState& state, const CashCheck& check) {
  note_check(state.transit, check);
  if (matches_transfers_to_cash(state.rules)) mark_sent_withdrawals(state);
  PendingTransfers& pending = state.pending;
  std::erase_if(pending.open, [&](const auto& line) {
    const PendingTransfer& flow = line.second;
    const bool is_young = (state.asked_at - flow.at) / ns_per_ms < state.transit_ms;
    const bool is_payout = flow.kind == PendingKind::payout;
    const bool in_transit = is_payout ? check.withdrawals > Money{} : state.transit.depositors.contains(flow.investor);
    return flow.number == 0 && (is_young ? !in_transit : check.missing + check.surplus == Money{} && !in_transit);
  });
  pending.confirmed.clear();
  pending.has_balance = true;
  if (pending.open.empty()) pending.known = pending.unbooked = check.surplus - check.missing;
}

}  // namespace tally::reconciling
