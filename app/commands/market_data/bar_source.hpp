// Parses the source part of a --bars argument, and adds its bars to a strategy's feed.
#pragma once

#include <string>

#include "node/strategies/anchor_feed.hpp"

namespace tally {

// `source` is a file, a tape directory (recorded market data), or "generate:PRODUCT[:COUNT[:SEED]]" for synthetic bars. The
// prefix "trending:" instead of "generate:" adds a drift to the prices. `anchor` is the required timeframe.
void add_bar_source(AnchorFeed& feed, std::uint32_t role, const std::string& source, const std::string& anchor, BarStamp stamp);

}  // namespace tally
