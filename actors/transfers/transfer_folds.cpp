// The folds of the transfers entity. Its decisions are in transfers.cpp.
#include <algorithm>

#include "actors/transfer_keys.hpp"
#include "actors/transfers/transfers.hpp"

namespace tally {
namespace {

void note_transfer_party(TransfersState& state, InvestorId investor) {
  if (state.investors.insert(investor).second && state.policy.enabled) state.uninformed.insert(investor);
}

void note_withdrawal_history(TransferHistory& history, const Transfer& transfer, bool is_new) {
  if (is_new) {
    std::erase_if(history.recent, [&](const auto& recent) { return transfer.requested_at - recent.second.at >= ns_per_day; });
    if (history.recent.size() < Transfers::recent_max) history.recent[transfer.number] = {transfer.amount, transfer.requested_at};
  }
  if (transfer.status >= TransferStatus::cancelled) history.recent.erase(transfer.number);
  if (transfer.approved_by.empty() || transfer.payee.empty()) return;
  std::erase(history.payees, transfer.payee);
  history.payees.push_back(transfer.payee);
  if (history.payees.size() > Transfers::payees_max) history.payees.erase(history.payees.begin());
}

}  // namespace

const Transfer* TransfersState::find(std::uint64_t number) const {
  if (const auto found = open.find(number); found != open.end()) return &found->second;
  const auto found = closed.find(number);
  return found == closed.end() ? nullptr : &found->second;
}

// Without a policy, operators record deposits as they arrive, so the investor's announcement may come second.
const RecentDeposit* TransfersState::recorded_as(const Transfer& announced) const {
  const auto deposits = recorded.find(announced.investor);
  if (deposits == recorded.end()) return nullptr;
  for (const RecentDeposit& deposit : deposits->second)
    if (deposit.resembles(announced.amount) &&
        (deposit.transfers >= announced.number || (!policy.enabled && deposit.is_recent(announced.requested_at))))
      return &deposit;
  return nullptr;
}

std::uint64_t transfer_key_fingerprint(InvestorId scope, const IdempotencyKey& key) {
  return fingerprint_of(std::string(scope.text()) + ' ' + std::string(key.text()));
}

Transfers::State Transfers::shown(State state) {
  state.answered = state.answered.counted();
  return state;
}

void Transfers::evolve(State& state, const InvestorLedgerUpdated& moved) {
  note_transfer_party(state, moved.investor);
  if (moved.reason == LedgerReason::deposit && transfer_of_deposit_key(moved.key) == 0)
    note_recent_deposit(state.recorded[moved.investor], moved, state.transfers);
}

void Transfers::evolve(State& state, const SubscriptionUpdated& updated) { note_transfer_party(state, updated.investor); }

// A manager or a signal provider may own nothing but fees.
void Transfers::evolve(State& state, const CashAttributed& attributed) {
  for (const CashRow& row : attributed.rows)
    if (row.amount() > Money{}) note_transfer_party(state, row.investor);
}

void Transfers::evolve(State& state, const DriftResolved& resolved) {
  if (resolved.investor) note_transfer_party(state, *resolved.investor);
}

void Transfers::evolve(State& state, const InvestorClosingStarted& closing) {
  if (!closing.by.empty()) state.closings[closing.investor] = {closing.key, closing.by};
}

void Transfers::evolve(State& state, const TransferUpdated& updated) {
  const Transfer& transfer = updated.transfer;
  const bool is_new = transfer.number > state.transfers;
  state.transfers = std::max(state.transfers, transfer.number);
  state.steps = updated.step;
  if (!updated.key.empty())
    state.answered.add(transfer_key_fingerprint(is_new ? transfer.investor : InvestorId{}, updated.key),
                       static_cast<std::uint32_t>(updated.digest));
  if (transfer.kind == TransferKind::withdrawal) note_withdrawal_history(state.histories[transfer.investor], transfer, is_new);
  if (transfer.is_open()) return void(state.open.insert_or_assign(transfer.number, transfer));
  state.open.erase(transfer.number);
  if (transfer.kind == TransferKind::deposit && transfer.status == TransferStatus::cancelled)
    if (const RecentDeposit* deposit = state.recorded_as(transfer)) {  // it stands for only one announcement
      RecentDeposits& deposits = state.recorded.at(transfer.investor);
      deposits.erase(deposits.begin() + (deposit - deposits.data()));
    }
  if (state.closed.size() >= closed_max && !state.closed.contains(transfer.number)) state.closed.erase(state.closed.begin());
  state.closed.insert_or_assign(transfer.number, transfer);
}

void Transfers::evolve(State& state, const TransferPolicyApplied& applied) {
  state.policies_applied = applied.number;
  state.policy = applied.policy;
  state.uninformed.clear();
}

}  // namespace tally
