// The parts of the status report that are derived from the journal: open alerts, the kind of venue, the open accounting period
// and trade attempts.
#pragma once

#include "node/operations/idle_deposits.hpp"
#include "node/operations/session_log.hpp"
#include "node/operations/trade_attempts.hpp"
#include "node/views/open_alerts.hpp"
#include "persistence/journal.hpp"

namespace tally {

// The time at which each subscription's price last crossed its stop distance. Removed once the warning has been raised.
using StopCrossings = std::map<SubscriptionId, Time>;

struct StatusFacts {
  std::optional<bool> simulated{};  // whether the most recently connected venue is simulated
  Time newest_alert_at{};
  bool second_approval = false;  // the transfer policy requires a second operator
  bool funded = false;           // an investor's ledger has had a booking
  std::string last_closed_period{};
  Time period_open_since{};        // the end of the last closed period, or else when the account was first funded
  bool venue_unreachable = false;  // since the last reconciliation
  bool fees_deferred = false;
  TradeAttempts attempts{};
  StopCrossings stop_crossings{};
  IdleDeposits idle_deposits{};
  SessionLog sessions{};
  std::map<InvestorId, AlertTriggered> reduced_withdrawals{};  // if an investor's last withdrawal left equity unpaid
  std::map<SignalSourceId, AlertTriggered> outages{};          // the first since the source's last signal or acknowledgement
};
BOOST_DESCRIBE_STRUCT(StatusFacts, (),
                      (simulated, newest_alert_at, second_approval, funded, last_closed_period, period_open_since,
                       venue_unreachable, fees_deferred, attempts, stop_crossings, idle_deposits, sessions, reduced_withdrawals,
                       outages))

class StatusProjection {
 public:
  // Reads the entries that were committed since the last call. The first call starts from the journal's cache.
  void advance(const Journal& journal, Symbol account);

  const AlertGroups& open_alerts() const { return alerts_; }  // the cache does not store the groups' counts
  const StatusFacts& facts() const { return facts_; }

 private:
  void fold(const Entry& entry);

  Offset read_ = 0;
  AlertGroups alerts_;
  StatusFacts facts_;
};

}  // namespace tally
