// The dependencies on an account's node for fetching quotes, market hours and closing marks. The callbacks are thread-safe.
#pragma once

#include <functional>

#include "node/config/profile.hpp"
#include "node/core/market_view.hpp"
#include "node/venue/bar_tape.hpp"

namespace tally {

struct MarkPorts {
  const Profile& profile;
  const Journal& journal;
  MarketView& market;
  std::shared_ptr<BarTape> tape;  // the venue's recorded bars
  std::function<Time()> now{};
  std::function<bool()> connected{};  // whether the venue is connected
  // Submits a message to the journal without blocking. `done` may be null, and receives whether the message was committed.
  std::function<void(Message, std::function<void(bool)> done)> record{};
  // Publishes a price. Entities that watch it, for example for a loss limit, are notified only if `notify_watchers` is set.
  std::function<void(const MarkCaptured&, const MidPriceCaptured&, bool notify_watchers)> publish_price{};
  std::function<void(std::vector<MarkCaptured>)> notify_watchers{};  // of marks that the market view already has

  Symbol account() const { return profile.account.account.symbol(); }
  bool venue_is_remote() const { return !profile.venue_reach.address.empty(); }
};

}  // namespace tally
