// The ways back in a paper account, whose balance cannot change: a funding that was undone returns to its payer, and a payout
// goes to another investor. Both are ordinary deposits, so this only finds the transfers for the advice.
#pragma once

#include <algorithm>
#include <vector>

#include "actors/transfers/paper_deposits.hpp"
#include "node/operations/task_text.hpp"

namespace tally {

// The withdrawal that funded the deposit, or null. Only the note of complete_paper_funding() links the two.
inline const Transfer* funding_of(const TransfersState& transfers, std::uint64_t deposit) {
  const std::string note = "paid transfer " + std::to_string(deposit);
  for (const auto& [number, transfer] : transfers.closed)
    if (transfer.note == note && transfer.payee.starts_with(paper_payee_prefix)) return &transfer;
  return nullptr;
}

// The oldest funding of this amount whose deposit was undone, and whose payer has not deposited the amount since. Otherwise null.
inline const Transfer* unreturned_funding(const TransfersState& transfers, Money amount) {
  std::vector<const Transfer*> owed;
  for (const auto& closed : transfers.closed) {
    const Transfer& deposit = closed.second;
    if (!deposit.is_recorded_deposit() || deposit.amount != amount) continue;
    if (deposit.status != TransferStatus::reversed) {
      if (const auto returned = std::ranges::find(owed, deposit.investor, &Transfer::investor); returned != owed.end())
        owed.erase(returned);
    } else if (!deposit.note.starts_with("booked to ")) {  // `tally undo --to` only moves the deposit
      if (const Transfer* funding = funding_of(transfers, deposit.number)) owed.push_back(funding);
    }
  }
  return owed.empty() ? nullptr : owed.front();
}

inline Phrase paper_return_step(const TreasuryState& treasury, InvestorId receiver, Money amount) {
  return suggest(ActionKind::RECORD_DEPOSIT, receiver, task_argument(treasury, amount));
}

// Whether confirming both transfers gives a payout that is booked already to the depositor.
inline bool can_offset(const Transfer& payout, const Transfer& deposit) {
  return payout.kind == TransferKind::withdrawal && payout.status == TransferStatus::collected && !payout.awaits_approval() &&
         deposit.is_recorded_deposit() && deposit.is_open() && deposit.amount == payout.amount &&
         deposit.investor != payout.investor;
}

inline Phrase offset_step(const Transfer& payout, const Transfer& deposit) {
  return suggest(ActionKind::OFFSET_TRANSFERS, payout.number, deposit.number);
}

}  // namespace tally
