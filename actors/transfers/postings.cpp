// Creates transfers for deposits and withdrawals that were booked without an announcement or request. Confirms (posts) transfers
// once the broker's balance shows them.
#include "actors/rules/keys/transfer_keys.hpp"
#include "actors/transfers/duplicates.hpp"
#include "actors/transfers/transfer_steps.hpp"

namespace tally {
namespace {

TransferKind transfer_kind_of(const PendingTransfer& pending) {
  return pending.kind == PendingKind::payout ? TransferKind::withdrawal : TransferKind::deposit;
}

void open_booked_transfer(const PendingTransfer& booked, TransferStatus status, TransferSteps& steps) {
  Transfer transfer = steps.create(transfer_kind_of(booked), booked.investor, /*is_automatic=*/true);
  transfer.key = booked.key;
  transfer.amount = booked.amount;
  transfer.requested_at = booked.at;
  transfer.status = status;
  steps.record(transfer);
}

// Handles a withdrawal that is recorded after it was paid. If an open transfer has the same key, marks it as sent and returns
// true. Otherwise cancels a request for the same amount, if any, and returns false.
bool complete_waiting_transfer(const TransfersState& state, const PendingTransfer& paid, TransferSteps& steps) {
  if (const Transfer* waiting = state.open_under(paid.investor, paid.key, TransferKind::withdrawal)) {
    steps.close(*waiting, TransferStatus::sent, "recorded after its payment");
    return true;
  }
  for (const auto& [number, request] : state.open)
    if (request.kind == TransferKind::withdrawal && request.status == TransferStatus::requested &&
        request.investor == paid.investor && request.amount == paid.amount) {
      steps.close(request, TransferStatus::cancelled, "replaced by the record of its payment");
      break;
    }
  return false;
}

}  // namespace

// Handles deposits and backdated withdrawals. The transfer of an ordinary withdrawal is created on WithdrawalSettled.
void Transfers::decide(const State& state, const InvestorLedgerUpdated& moved, const Moment& moment, Out<Events>& out) {
  if (moved.reverses) return;
  const bool is_deposit = moved.reason == LedgerReason::deposit;
  if (is_deposit ? transfer_of_deposit_key(moved.key) != 0 || moved.key == state.import_key : !moved.value_at || moved.rebooked)
    return;
  const PendingTransfer booked{moved.investor, moved.key, is_deposit ? PendingKind::deposit : PendingKind::payout,
                               abs(moved.amount), moved.value_at.value_or(moved.at)};
  TransferSteps steps(state, moment, out);
  if (!is_deposit && complete_waiting_transfer(state, booked, steps)) return;
  if (!moved.rebooked) warn_of_resemblance(state, moved, out);
  if (state.has_balance) open_booked_transfer(booked, TransferStatus::sent, steps);
}

// A pending transfer has no number if it was booked before the upgrade to rules version 9, or before the broker's first balance.
void Transfers::decide(const State& state, const ReconciliationCompleted& completed, const Moment& moment, Out<Events>& out) {
  if (!completed.range) return;
  const auto transfer_of = [&](const PendingTransfer& pending) {
    return pending.number != 0 ? state.find(pending.number)
                               : state.open_under(pending.investor, pending.key, transfer_kind_of(pending));
  };
  TransferSteps steps(state, moment, out);
  for (const PendingTransfer& pending : completed.range->pending)
    if (pending.number == 0 && !transfer_of(pending))
      open_booked_transfer(pending, pending.kind == PendingKind::payout ? TransferStatus::collected : TransferStatus::sent,
                           steps);
  for (const PendingTransfer& posted : completed.range->posted) {
    const Transfer* transfer = transfer_of(posted);
    if (!transfer || !transfer->is_open()) continue;
    steps.close(*transfer, TransferStatus::confirmed, transfer->note.empty() ? "shown by the broker's balance" : transfer->note);
    if (transfer->awaits_approval())
      steps.alert(Code::PAID_WITHOUT_APPROVAL, Severity::critical, *transfer,
                  "has left the broker without approval. Check the payee in the broker's statement");
  }
}

}  // namespace tally
