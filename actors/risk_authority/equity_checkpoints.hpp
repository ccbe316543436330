// The peak and the day's opening equity across reversals. Taking back a mistake is neither a gain nor a loss, so the drawdown and
// the daily loss must not count it.
//
// Each recent booking has a checkpoint. A reversal starts from the peak before its booking, and follows the later checkpoints
// without the mistake. A high that a false loss has hidden is not recovered.
#pragma once

#include "actors/risk_authority/state.hpp"

namespace tally {

inline constexpr std::size_t equity_checkpoints_max = 512;

// Call it before the event changes the balances, and pass the result to one of the others afterwards.
EquityCheckpoint equity_checkpoint(const RiskState& state, EquityCause cause, std::uint64_t number, Money amount = {});

// A cash fact whose amounts add up to zero again counts as reversed.
void keep_checkpoint(RiskState& state, const EquityCheckpoint& before);

// `before` has the cause and the number of the reversed booking.
void restore_checkpoint(RiskState& state, const EquityCheckpoint& before);

// A deposit or a withdrawal scales the peak, so that the drawdown stays the same fraction.
Money peak_after_flow(Money peak, Money equity_before, Money amount);

}  // namespace tally
