// The differences between wanted and actual positions that nobody has chosen. A cause only explains a difference, so an unknown
// one never hides it.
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
  Quantity exit{};       // the signed quantity that an exit still has to trade
  std::string remedy{};  // of an exit whose cause has its own
};

// None if the difference is somebody's choice or the strategy's design. `holds` is false if the position is dust.
std::optional<PositionGap> position_gap(const Subscription::State& state, const PositionMismatch& row,
                                        const TradeAttempt& attempt, bool holds);

// The oldest first.
std::vector<PositionGap> position_gaps(ShardReading& reading, Symbol account, const std::vector<PositionMismatch>& mismatches,
                                       const TradeAttempts& attempts);

// One problem for each kind, source and product. `open_ns` is the time for which a gap could have been traded.
std::vector<HealthProblem> gap_problems(const std::vector<PositionGap>& gaps,
                                        const std::function<std::int64_t(const PositionGap&)>& open_ns);

}  // namespace tally
