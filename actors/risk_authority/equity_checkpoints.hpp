// Corrects the peak equity and the day's opening equity when a booking is reversed. Undoing a mistake is neither a gain nor a
// loss, so it must not affect the drawdown or the daily loss.
//
// Each recent booking has a checkpoint. A reversal starts from the peak before its booking, and replays the later checkpoints
// without the mistake. An equity high that a wrongly booked loss has hidden is not recovered.
#pragma once

#include "actors/risk_authority/state.hpp"

namespace tally {

inline constexpr std::size_t equity_checkpoints_max = 512;

// Call this before an event changes the balances. Afterwards, pass the result to keep_checkpoint() or restore_checkpoint().
EquityCheckpoint equity_checkpoint(const RiskState& state, EquityCause cause, std::uint64_t number, Money amount = {});

// Stores the checkpoint. A cash booking, such as a dividend, counts as reversed if corrections bring its total back to zero.
void keep_checkpoint(RiskState& state, const EquityCheckpoint& before);

// Applies a reversal. `before` must have the cause and the number of the reversed booking.
void restore_checkpoint(RiskState& state, const EquityCheckpoint& before);

// A deposit or a withdrawal scales the peak, so that the drawdown stays the same fraction.
Money peak_after_flow(Money peak, Money equity_before, Money amount);

}  // namespace tally
