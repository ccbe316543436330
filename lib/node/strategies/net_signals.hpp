// The signals that a live account receives for a backlog of strategy intents, and the time for which an entry stays valid.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <span>

#include "messages/market.hpp"
#include "messages/strategies.hpp"

namespace tally {

struct WaitingIntent {
  StrategyIntent intent{};
  Time bar_end{};                       // when its anchor bar was known to be complete
  std::optional<MarkCaptured> close{};  // of that bar, for an entry. A role that trades contracts may read another product
};

// For each intent of one strategy, whether it is sent. At most one per product is: the first exit if the product ends flat, and
// otherwise the last entry. None is sent if the product ends in the direction that the account already has in `signalled`.
// If the recording is interrupted, the remaining intents lead to the same positions.
std::vector<bool> net_signals(const std::deque<WaitingIntent>& intents, const std::map<ProductId, Direction>& signalled);
// A protective stop may have closed that position meanwhile. So if `has_stop`, the last entry is sent, and the account decides.
std::vector<bool> net_signals(const std::deque<WaitingIntent>& intents, const std::map<ProductId, Direction>& signalled,
                              const std::function<bool(ProductId)>& has_stop);

// The end of the `bars`th bar after `bar_end`. Daily bars skip the days on which the market is closed. Future closures are
// unknown, so a market that has any is taken to close on weekends.
Time entry_expiry(Time bar_end, std::int64_t bar_ns, std::uint32_t bars, std::span<const MarketClosure> closures);

}  // namespace tally
