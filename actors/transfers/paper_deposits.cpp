#include "actors/transfers/paper_deposits.hpp"

#include <algorithm>

namespace tally {
namespace {

bool pays_deposit(const Transfer& withdrawal, const Transfer& deposit) {
  return withdrawal.kind == TransferKind::withdrawal && deposit.is_recorded_deposit() && withdrawal.amount == deposit.amount &&
         withdrawal.investor != deposit.investor && withdrawal.payee == paper_payee(deposit.investor);
}

const Transfer* deposit_paid_by(const TransfersState& state, const Transfer& withdrawal) {
  if (withdrawal.payee.empty() || !paper_funding_obstacle(state).empty()) return nullptr;
  for (const auto& [number, deposit] : state.open)
    if (pays_deposit(withdrawal, deposit)) return &deposit;
  return nullptr;
}

}  // namespace

std::string paper_funding_obstacle(const TransfersState& state) {
  if (!state.has_balance)
    return "the broker has reported no cash balance. At a broker, start tallyd and wait until it has connected. On synthetic "
           "prices, a deposit needs no funding";
  return state.is_paper ? "" : "this account has real money, so each investor must pay their own deposit to the broker";
}

bool can_be_funded(const TransfersState& state, const Transfer& deposit) {
  // A requested withdrawal has no automatic number, so the search can skip all recorded deposits.
  return deposit.is_open() && deposit.is_recorded_deposit() && paper_funding_obstacle(state).empty() &&
         std::none_of(state.open.begin(), state.open.lower_bound(first_automatic_transfer), [&](const auto& open) {
           return open.second.status < TransferStatus::collected && pays_deposit(open.second, deposit);
         });
}

bool accepts_paper_funding(const TransfersState& state, const Transfer& withdrawal, TransferSteps& steps) {
  const Transfer* deposit = deposit_paid_by(state, withdrawal);
  if (const std::string obstacle = paper_funding_obstacle(state); !obstacle.empty())
    steps.deny(Code::TRANSFER_STATE, obstacle);
  else if (!deposit)
    steps.deny(Code::TRANSFER_STATE, "only another investor's pending deposit can be funded. See `tally transfer list`");
  else if (!can_be_funded(state, *deposit))
    steps.deny(Code::TRANSFER_STATE, "a withdrawal for this deposit is under way already. See `tally transfer list`");
  else
    return true;
  return false;
}

bool complete_paper_funding(const TransfersState& state, const Transfer& withdrawal, TransferSteps& steps) {
  const Transfer* deposit = withdrawal.awaits_approval() ? nullptr : deposit_paid_by(state, withdrawal);
  if (!deposit) return false;
  steps.close(withdrawal, TransferStatus::confirmed, "paid transfer " + std::to_string(deposit->number));
  steps.close(*deposit, TransferStatus::confirmed, "paid by transfer " + std::to_string(withdrawal.number));
  return true;
}

}  // namespace tally
