// Where a role's bars come from, as it is typed behind --bars.
#pragma once

#include <string>

#include "node/strategies/anchor_feed.hpp"

namespace tally {

// "generate:PRODUCT[:COUNT[:SEED]]", or "trending:" for prices with a drift; else a file or a tape directory.
// `anchor`: the timeframe that is wanted.
void add_bar_source(AnchorFeed& feed, std::uint32_t role, const std::string& source, const std::string& anchor, BarStamp stamp);

}  // namespace tally
