// The parts of an account's node that quotes, market hours and closing marks use. Any thread may call the functions.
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
  std::shared_ptr<BarTape> tape;
  std::function<Time()> now{};
  std::function<bool()> connected{};                 // to the venue
  std::function<bool(const Message&)> can_record{};  // false until every cluster node knows the message
  // Does not wait. `done` may be null, and receives whether the message was committed.
  std::function<void(Message, std::function<void(bool)> done)> record{};
  // Entities that wait for a price, such as a loss limit, receive it only if `wakes` is set.
  std::function<void(const MarkCaptured&, const MidPriceCaptured&, bool wakes)> see{};

  Symbol account() const { return profile.account.account.symbol(); }
  bool venue_is_remote() const { return !profile.venue_reach.address.empty(); }
};

}  // namespace tally
