// The state updates (`evolve`) of the transfers entity. Its decisions are in transfers.cpp.
#include <algorithm>

#include "actors/rules/keys/transfer_keys.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/transfers/duplicates.hpp"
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

void drop_oldest_closed(TransfersState& state) {
  auto oldest = state.closed.lower_bound(first_automatic_transfer);
  if (oldest == state.closed.end() || oldest->second.requested_at > state.closed.begin()->second.requested_at)
    oldest = state.closed.begin();
  state.matched.erase(oldest->first);
  state.closed.erase(oldest);
}

bool may_be_same_payment(const RecentDeposit& deposit, const Transfer& announced) {
  return may_differ_by_fee(deposit.amount, announced.amount) &&
         (deposit.transfers >= announced.number || deposit.is_recent(announced.requested_at));
}

// Forgets the recorded deposit that matches a cancelled announcement, because a deposit can match only one announcement.
void drop_recorded_twin(TransfersState& state, const Transfer& cancelled) {
  if (const RecentDeposit* deposit = state.recorded_as(cancelled)) {
    RecentDeposits& deposits = state.recorded.at(cancelled.investor);
    deposits.erase(deposits.begin() + (deposit - deposits.data()));
  }
  RecentDeposits& deposits = state.unannounced[cancelled.investor];
  const auto oldest = std::find_if(deposits.rbegin(), deposits.rend(),
                                   [&](const RecentDeposit& deposit) { return may_be_same_payment(deposit, cancelled); });
  // A cancellation does not say whether the payment was recorded or never sent, so since rules version 10 the deposit is kept.
  if (oldest != deposits.rend() && !declares_payments(state.rules)) deposits.erase(std::next(oldest).base());
}

}  // namespace

const Transfer* TransfersState::find(std::uint64_t number) const {
  if (const auto found = open.find(number); found != open.end()) return &found->second;
  const auto found = closed.find(number);
  return found == closed.end() ? nullptr : &found->second;
}

const Transfer* TransfersState::open_under(InvestorId investor, const IdempotencyKey& key, TransferKind kind) const {
  for (const auto& [number, transfer] : open)
    if (transfer.investor == investor && transfer.key == key && transfer.kind == kind &&
        transfer.status >= TransferStatus::approved)
      return &transfer;
  return nullptr;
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

bool may_be_recorded(const TransfersState& state, const Transfer& announced) {
  const auto deposits = state.unannounced.find(announced.investor);
  const auto is_same = [&](const RecentDeposit& deposit) { return may_be_same_payment(deposit, announced); };
  const auto is_pending = [&](const auto& open) {
    const Transfer& other = open.second;
    return other.is_recorded_deposit() && other.investor == announced.investor &&
           may_differ_by_fee(other.amount, announced.amount);
  };
  return (deposits != state.unannounced.end() && std::ranges::any_of(deposits->second, is_same)) ||
         std::ranges::any_of(state.open, is_pending);
}

std::uint64_t transfer_key_fingerprint(InvestorId scope, const IdempotencyKey& key) {
  return fingerprint_of(std::string(scope.text()) + ' ' + std::string(key.text()));
}

// A copy of the state for display, without the fingerprints of old idempotency keys.
Transfers::State Transfers::shown(State state) {
  for (KeyFingerprints* keys : {&state.answered, &state.payments.booked, &state.payments.separate}) *keys = keys->counted();
  return state;
}

void Transfers::evolve(State& state, const InvestorLedgerUpdated& moved) {
  note_transfer_party(state, moved.investor);
  note_booked_payment(state.payments, moved);
  if (moved.reason == LedgerReason::deposit && transfer_of_deposit_key(moved.key) == 0)
    for (auto* deposits : {&state.recorded, &state.unannounced})
      note_recent_deposit((*deposits)[moved.investor], moved, state.transfers);
  if (moved.reason == LedgerReason::withdrawal && moved.value_at) state.last_dated = {moved.investor, moved.key};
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
  std::uint64_t& count = transfer.is_automatic() ? state.automatic : state.transfers;
  const std::uint64_t ordinal = transfer.number - (transfer.is_automatic() ? first_automatic_transfer - 1 : 0);
  const bool is_new = ordinal > count;
  count = std::max(count, ordinal);
  state.steps = updated.step;
  if (transfer.kind == TransferKind::amendment && !transfer.is_open()) state.payments.held.erase(transfer.key);
  if (!updated.key.empty())
    state.answered.add(transfer_key_fingerprint(is_new ? transfer.investor : InvestorId{}, updated.key),
                       static_cast<std::uint32_t>(updated.digest));
  if (transfer.kind == TransferKind::withdrawal && (state.policy.enabled || !transfer.is_automatic()))
    note_withdrawal_history(state.histories[transfer.investor], transfer, is_new);
  if (transfer.kind == TransferKind::withdrawal && transfer.status == TransferStatus::sent)
    state.sent_at.try_emplace(transfer.number, updated.at);
  else
    state.sent_at.erase(transfer.number);
  if (transfer.is_open()) return void(state.open.insert_or_assign(transfer.number, transfer));
  const bool was_open = state.open.erase(transfer.number) > 0;
  if (was_open && transfer.status == TransferStatus::confirmed && updated.by.empty()) state.matched.insert(transfer.number);
  if (transfer.kind == TransferKind::deposit && transfer.status == TransferStatus::cancelled) drop_recorded_twin(state, transfer);
  if (state.closed.size() >= closed_max && !state.closed.contains(transfer.number)) drop_oldest_closed(state);
  state.closed.insert_or_assign(transfer.number, transfer);
}

void Transfers::evolve(State& state, const TransferPolicyApplied& applied) {
  state.policies_applied = applied.number;
  state.policy = applied.policy;
  state.uninformed.clear();
}

}  // namespace tally
