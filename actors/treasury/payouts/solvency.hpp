// The rules for how much each investor may withdraw. The treasury enforces them, and statements display the results.
//
// Invariants
// - The withdrawable amounts add up to at most the investors' total equity, minus the known unassigned costs and the deposits
//   that have not reached the broker.
// - An investor who withdraws their own amount does not reduce any other investor's amount.
#pragma once

#include "actors/treasury/valuation.hpp"
#include "messages/codes.hpp"

namespace tally {

namespace payout_rule {
inline const RuleId entity_stopped{Code::ENTITY_STOPPED};
inline const RuleId cash_missing{Code::CASH_MISSING};
inline const RuleId drift_open{Code::DRIFT_OPEN};
inline const RuleId cost_unpriced{Code::COST_UNPRICED};
inline const RuleId price_jump{Code::PRICE_JUMP};
inline const RuleId rate_stale{Code::RATE_STALE};
inline const RuleId fees_accrued{Code::FEES_ACCRUED};
inline const RuleId reconciliation_pending{Code::RECONCILIATION_PENDING};
inline const RuleId funds_held_back{Code::FUNDS_HELD_BACK};
}  // namespace payout_rule

// A reason why an investor cannot be paid anything now. Investors read it, so it names no other investor and no account total.
struct PayoutHold {
  RuleId rule;
  std::string reason;
  std::optional<BrokerDoubt> doubt{};  // set if the broker's response may end the hold, so that a new request waits for it
};
std::optional<PayoutHold> payout_hold(const TreasuryState& state, InvestorIndex investor, Time now = {});

struct InvestorSolvency {
  Money equity;
  Money available;           // equity that is not held back; >= 0
  Money shortfall_share;     // the part of held_back() that covers other investors' negative equity
  Money reserve{};           // the part for borrow fees and interest that are not posted yet
  Money unconfirmed{};       // the part that is income which the broker's balance has not confirmed
  Money pending_deposits{};  // the part that may not have reached the broker
  Money suspense{};          // the part that covers a possible loss of the account

  Money shortfall() const { return std::max(-equity, Money{}); }
  Money held_back() const { return std::max(equity, Money{}) - available; }
};
using Solvencies = std::vector<InvestorSolvency>;

// In the order of TreasuryState::accounts. Takes time proportional to the number of investors.
Solvencies solvency_of(const TreasuryState& state, Time now = {});

// Returns how much of the amount the investor's equity covers.
inline Money hold_back(InvestorSolvency& investor, Money amount) {
  const Money covered = std::min(investor.available, amount);
  investor.available -= covered;
  return covered;
}

// Adds each investor's share to `part`. If a share exceeds its investor's equity, the others bear the rest.
void hold_back_pro_rata(Money amount, std::vector<Money> weights, Money InvestorSolvency::*part, Solvencies& solvencies);

}  // namespace tally
