// The few facts of an account's mirror that the status needs. They are copied, so that the status never waits for a mirror.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "app/gateway/users/principal.hpp"
#include "messages/message.hpp"

namespace tally {

class AccountMirror;

struct ActiveHalt {
  TradingScope scope;
  std::string by;  // empty: a risk limit
  std::string reason;
  std::set<std::string> investors{};  // whose subscriptions a halt of less than the account covers

  bool concerns(const Principal& who) const;
};

struct TradingState {
  bool reconciled = false;
  std::vector<ActiveHalt> halts{};
  std::size_t stopped_actors = 0;
  bool shared_actor_stopped = false;          // one that belongs to no single investor
  std::set<std::string> stopped_investors{};  // the owners of the others
  std::optional<Time> prices_at{};            // of the newest price
};

TradingState trading_state_of(AccountMirror& mirror);

}  // namespace tally
