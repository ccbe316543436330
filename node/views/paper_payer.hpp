// The investor from whom the status, the command line and the console offer to take a paper account's pending deposit.
#pragma once

#include "actors/transfers/paper_deposits.hpp"
#include "actors/treasury/valuation.hpp"
#include "node/core/phrase.hpp"

namespace tally {

// None if the deposit cannot be funded, or if nobody has enough.
inline std::optional<InvestorId> paper_payer(const TransfersState& transfers, const TreasuryState& treasury,
                                             const Transfer& deposit) {
  if (treasury.restore.active) return std::nullopt;  // nothing is paid, and the money may be at the broker already
  return can_be_funded(transfers, deposit) ? first_investor_with(treasury, deposit.amount, deposit.investor) : std::nullopt;
}

inline Phrase paper_funding_advice(const Transfer& deposit, InvestorId payer) {
  return phrase("If you cannot add paper money at the broker, take it from {}{}.", payer,
                in_terminal(" with " + mention(ActionKind::FUND_DEPOSIT, deposit.number, payer)));
}

}  // namespace tally
