// Price history from the tapes that a node records, for a broker that has none. A new leader's strategies catch up on it.
#pragma once

#include "node/config/feed_setting.hpp"
#include "venues/market_queries.hpp"

namespace tally {

// One page of the bars that a follower of the product's feed would have built. They have the feed's length, which must divide the
// requested one. Returns nothing if no feed has the product.
std::optional<HistoryReply> tape_history(const std::vector<FeedSetting>& feeds, const BarQuery& query);

}  // namespace tally
