// A snapshot of an account's halts, stopped actors and reconciliation state for the console's status. It is copied from the
// mirror (the console's replica of the account), so that building the status never waits for the mirror's lock.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "app/gateway/users/principal.hpp"
#include "messages/message.hpp"

namespace tally {

class AccountMirror;
struct DisplayNames;

struct ActiveHalt {
  TradingScope scope;
  std::string by;  // the user who halted trading; empty if a risk limit did
  std::string reason;
  std::set<std::string> investors{};  // the investors affected, if the halt covers only part of the account

  bool concerns(const Principal& who) const;
};

struct TradingState {
  bool reconciled = false;
  std::vector<ActiveHalt> halts{};
  std::size_t stopped_actors = 0;
  bool shared_actor_stopped = false;          // a stopped actor belongs to no single investor
  std::set<std::string> stopped_investors{};  // investors who own a stopped actor
  std::optional<Time> prices_at{};            // the time of the newest price
  std::shared_ptr<const DisplayNames> names{};
};

TradingState trading_state_of(AccountMirror& mirror);

}  // namespace tally
