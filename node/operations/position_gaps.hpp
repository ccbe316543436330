// Position gaps: unintended differences between a subscription's target and actual position. A gap is reported even if its cause
// is unknown.
#pragma once

#include <functional>

#include "actors/subscription/subscription.hpp"
#include "node/core/health.hpp"
#include "node/operations/trade_attempts.hpp"
#include "node/views/position_mismatches.hpp"

namespace tally {

enum class GapKind : std::uint8_t { exit, missed_entry, waiting_entry };

struct PositionGap {
  GapKind kind = GapKind::exit;
  PositionMismatch row{};
  Time since{};
  Quantity exit{};  // the signed quantity that an exit still has to trade
  Phrase remedy{};  // advice specific to the cause of an overdue exit, if any
};

// Returns nullopt if the difference is deliberate (a user's choice or the strategy's design). `has_position` is false if the
// position is dust.
std::optional<PositionGap> position_gap(const Subscription::State& state, const PositionMismatch& row,
                                        const TradeAttempt& attempt, bool has_position);

// Returns the gaps, oldest first.
std::vector<PositionGap> position_gaps(ShardReading& reading, Symbol account, const std::vector<PositionMismatch>& mismatches,
                                       const TradeAttempts& attempts);

// Returns one problem per kind, source and product. `open_ns` returns how long the market has been open since a gap arose.
std::vector<HealthProblem> gap_problems(const std::vector<PositionGap>& gaps,
                                        const std::function<std::int64_t(const PositionGap&)>& open_ns);

}  // namespace tally
