// Price history from a node's recorded market data (tapes), for a broker that serves no history. A new leader uses it to catch
// its strategies up.
#pragma once

#include "node/config/feed_setting.hpp"
#include "venues/market_queries.hpp"

namespace tally {

// Returns one page of bars, built in the same way as from the live feed. They have the feed's bar length, which must divide the
// requested one. Returns nullopt if no feed has the product.
std::optional<HistoryReply> tape_history(const std::vector<FeedSetting>& feeds, const BarQuery& query);

}  // namespace tally
