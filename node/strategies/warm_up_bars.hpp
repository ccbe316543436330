// The bars on which a strategy version or a model warms up: how many it requests, and whether it got enough.
#pragma once

#include <set>

#include "node/strategies/anchor_builder.hpp"
#include "strategy/engine/history_need.hpp"

namespace tally {

struct WarmUpRequest {
  std::string key{};  // requests with the same key share one download
  std::set<ProductId> products{};
  std::string anchor{};      // the base timeframe, such as "1h"
  Time until{};              // the bars close no later than this
  std::int64_t span_ns = 0;  // the trading time that they should cover
};

enum class WarmUpDepth : std::uint8_t { needed, wanted };  // the minimum history, or the preferred one

// The trading time whose bars a program reads, or 0 if it reads only the current bar. It is bounded by warm_up_bars_max.
inline constexpr std::int64_t warm_up_bars_max = 2'000'000;  // total over all products
std::int64_t warm_up_span(const strategy::Program& program, WarmUpDepth depth = WarmUpDepth::wanted);
// `oldest_entry` extends the span, so that a version that adds exits finds the prices of the open positions.
WarmUpRequest warm_up_request(const StrategyVersionAdopted& version, std::optional<Time> oldest_entry);

struct WarmUpBars {
  std::vector<AnchorBar> combined{};
  std::vector<BarObserved> bars{};  // in time order, and not adjusted for splits that are in the account's journal
  Time adjusted_at{INT64_MIN};      // the bars may be adjusted for other splits up to this time
  std::string problem{};            // why a source gave no bars
  bool is_temporary = false;        // the broker may have more later
  bool has_bad_file = false;
  std::string price_jump{};  // describes a price jump that looks like an unknown split
  std::string flaws{};       // the broker's bars that were repaired or skipped

  // Returns the anchor bars up to `version.after`. `builder` must be new, and afterwards holds the unfinished bars.
  std::vector<AnchorBar> anchors(const StrategyVersionAdopted& version, AnchorBuilder& builder) const;
};

std::uint64_t count_time_steps(std::span<const AnchorBar> bars);

struct WarmUpShortfall {
  std::uint64_t bars = 0;
  std::uint64_t needed = 0;
  std::string text{};  // "12 of 200 bars", with the timeframe and the product if the strategy has several
};

// Returns the bar stream that is furthest from having enough bars, if any. `steps` counts the time steps that a strategy program
// has received.
std::optional<WarmUpShortfall> warm_up_shortfall(const Strategy& strategy, std::span<const strategy::HistoryNeed> needs,
                                                 std::uint64_t steps);

}  // namespace tally
