// Nets a backlog of strategy intents into the signals to send to a live account, and computes when an entry signal expires.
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
  Time bar_end{};  // when the bar that produced the intent was known to be complete
  // That bar's close, for an entry. If the strategy trades contracts, the bar may be of another product.
  std::optional<MarkCaptured> close{};
};

// Returns, for each intent of one strategy, whether to send it. At most one intent per product is sent: the first exit if the
// product ends flat, and otherwise the last entry. None is sent if the final direction equals the one in `signalled`. If
// recording is interrupted, netting the remaining intents leads to the same positions.
std::vector<bool> net_signals(const std::deque<WaitingIntent>& intents, const std::map<ProductId, Direction>& signalled);
// As above, but if `has_stop`, the last entry is sent even if its direction is unchanged. A protective stop may have closed the
// position in the meantime, so the account decides.
std::vector<bool> net_signals(const std::deque<WaitingIntent>& intents, const std::map<ProductId, Direction>& signalled,
                              const std::function<bool(ProductId)>& has_stop);

// The end of the `bars`th bar after `bar_end`. Daily bars skip the days on which the market is closed. Future closures are
// unknown, so a market that has any is taken to close on weekends.
Time entry_expiry(Time bar_end, std::int64_t bar_ns, std::uint32_t bars, std::span<const MarketClosure> closures);

}  // namespace tally
