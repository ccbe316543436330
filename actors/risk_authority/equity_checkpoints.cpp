// Corrects the peak equity and the day's opening equity when a booking is reversed, so that the reversal counts as neither gain
// nor loss. Each recent booking has a checkpoint. A "flow" is a deposit or withdrawal, and a "fact" is a corporate action or
// payment.
#include "actors/risk_authority/equity_checkpoints.hpp"

#include <algorithm>
#include <span>

#include "actors/rules/capital.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "actors/risk_authority/price_jumps.hpp"
#include "actors/rules/old_journals.hpp"

namespace tally {
namespace {

// Returns the booking's checkpoint and all later ones, or an empty span if that checkpoint is not retained.
std::span<EquityCheckpoint> checkpoints_since(RiskState& state, const EquityCheckpoint& booking) {
  const auto found = std::find_if(state.checkpoints.rbegin(), state.checkpoints.rend(), [&](const EquityCheckpoint& checkpoint) {
    return checkpoint.cause == booking.cause && checkpoint.number == booking.number &&
           (checkpoint.cause != EquityCause::flow || checkpoint.amount == -booking.amount);
  });
  if (found == state.checkpoints.rend()) return {};
  return {std::prev(found.base()), state.checkpoints.end()};
}

Money peak_after_checkpoint(const EquityCheckpoint& checkpoint) {
  return checkpoint.cause == EquityCause::flow ? peak_after_flow(checkpoint.peak, checkpoint.equity, checkpoint.amount)
                                               : checkpoint.peak;
}

// Corrects an equity high for a reversed booking. A wrongly booked position had a higher value then than now, so it is removed
// proportionally.
Money high_without_mistake(Money high, const EquityCheckpoint& reversal, Money change) {
  const bool scales = reversal.cause == EquityCause::position_fact && change < Money{};
  return scales && high > reversal.equity ? peak_after_flow(high, reversal.equity, change) : high + change;
}

// Recomputes the checkpoints without the reversed booking, whose checkpoint is the first. Returns the resulting peak.
Money replay_checkpoints(std::span<EquityCheckpoint> since, const EquityCheckpoint& reversal, Money change) {
  Money peak = since.front().peak;
  for (std::size_t i = 0; i < since.size(); ++i) {
    const Money start = peak_after_checkpoint(since[i]), end = i + 1 < since.size() ? since[i + 1].peak : reversal.peak;
    if (i > 0) {
      since[i].peak = peak;
      since[i].equity += change;
      peak = peak_after_checkpoint(since[i]);
      if (end < start) peak = peak_after_flow(peak, start, end - start);  // a late split has lowered it
    }
    if (end > start) peak = std::max(peak, high_without_mistake(end, reversal, change));
  }
  since.front().amount = {};
  return peak;
}

}  // namespace

Money peak_after_flow(Money peak, Money equity_before, Money amount) {
  const Money after = equity_before + amount;
  const bool scales = peak >= Money{} && equity_before > Money{} && after >= Money{};  // a reset peak may be negative
  return scales ? scaled(peak, after, equity_before) : peak + amount;
}

EquityCheckpoint equity_checkpoint(const RiskState& state, EquityCause cause, std::uint64_t number, Money amount) {
  return {cause, number, state.day, equity_without_unconfirmed_gains(state), state.peak, amount};
}

void keep_checkpoint(RiskState& state, const EquityCheckpoint& before) {
  if (!keeps_equity_checkpoints(state.rules)) return;
  if (before.cause != EquityCause::flow)
    if (const auto since = checkpoints_since(state, before); !since.empty()) {
      since.front().amount += before.amount;
      if (before.cause == EquityCause::cash_fact && since.front().amount == Money{}) restore_checkpoint(state, before);
      return;
    }
  if (state.checkpoints.size() == equity_checkpoints_max) state.checkpoints.erase(state.checkpoints.begin());
  state.checkpoints.push_back(before);
}

void restore_checkpoint(RiskState& state, const EquityCheckpoint& before) {
  if (!keeps_equity_checkpoints(state.rules)) return;
  const Money change = equity_without_unconfirmed_gains(state) - before.equity;
  const auto since = checkpoints_since(state, before);
  // A deposit or withdrawal has already adjusted the day's opening equity.
  if (before.cause != EquityCause::flow && (since.empty() || since.front().day < state.day)) state.day_start += change;
  if (!since.empty())
    state.peak = replay_checkpoints(since, before, change);
  else if (before.cause != EquityCause::flow && change < Money{})
    state.peak = high_without_mistake(before.peak, before, change);
}

}  // namespace tally
