// The facts of the status that are folded from the journal: the open alerts, the kind of venue, the open period and the
// attempts to trade.
#pragma once

#include "node/operations/idle_deposits.hpp"
#include "node/operations/trade_attempts.hpp"
#include "node/views/open_alerts.hpp"
#include "persistence/journal.hpp"

namespace tally {

// When each subscription last noted a crossed stop distance, unless a warning has followed.
using StopCrossings = std::map<SubscriptionId, Time>;

struct StatusFacts {
  std::optional<bool> simulated{};  // of the venue to which the account last connected
  Time newest_alert_at{};
  bool second_approval = false;
  bool funded = false;
  std::string last_closed_period{};
  Time period_open_since{};        // the end of that period, or else the first time at which the account had money
  bool venue_unreachable = false;  // since the last reconciliation
  bool fees_deferred = false;
  TradeAttempts attempts{};
  StopCrossings stop_crossings{};
  IdleDeposits idle_deposits{};
};
BOOST_DESCRIBE_STRUCT(StatusFacts, (),
                      (simulated, newest_alert_at, second_approval, funded, last_closed_period, period_open_since,
                       venue_unreachable, fees_deferred, attempts, stop_crossings, idle_deposits))

class StatusFold {
 public:
  // Reads the entries that were committed since the last call. The first call starts from the journal's cache.
  void advance(const Journal& journal, Symbol account);

  const AlertGroups& open_alerts() const { return alerts_; }  // their counts are not kept in the cache
  const StatusFacts& facts() const { return facts_; }

 private:
  void fold(const Entry& entry);

  Offset read_ = 0;
  AlertGroups alerts_;
  StatusFacts facts_;
};

}  // namespace tally
