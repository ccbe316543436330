// The time since which each subscription has been trying to exit or to enter. It is derived from the journal's events, so a
// retry, a repeated signal or a restart does not reset it.
#pragma once

#include <map>

#include "messages/message.hpp"

namespace tally {

struct TradeAttempt {
  Time exit_since{};
  Time entry_since{};
  Time last_intent_at{};
  Time cancelled_at{};  // when cancellation of the last intent was requested
  Direction exit_side{};
  Direction entry_side{};  // flat if the entry was not sized
  bool reduces_only = false;
  bool exit_continues = false;  // the next intent continues the same attempt
  bool entry_continues = false;
  bool dry_run = false;          // dry-run mode refused the last order
  bool halted_by_limit = false;  // a risk limit's halt was in force when the entry ended
  std::string denial{};          // why the last intent was denied. It reveals the limit, so investors must not see it
};
BOOST_DESCRIBE_STRUCT(TradeAttempt, (),
                      (exit_since, entry_since, last_intent_at, cancelled_at, exit_side, entry_side, reduces_only, exit_continues,
                       entry_continues, dry_run, halted_by_limit, denial))

struct TradeAttempts {
  std::map<SubscriptionId, TradeAttempt> subscriptions{};
  bool halted_by_limit = false;    // a risk limit's halt caused the latest cancellation of entries
  bool limit_halt_stands = false;  // a risk limit's halt is still in force

  void fold(const Message& event, Time at);
  TradeAttempt of(SubscriptionId subscription) const;
};
BOOST_DESCRIBE_STRUCT(TradeAttempts, (), (subscriptions, halted_by_limit, limit_halt_stands))

}  // namespace tally
