// The latest activity of each actor, subscription and strategy, and the open alerts. Its size does not depend on the length of
// the journal. The complete history is in node/views/history.
#pragma once

#include <map>
#include <vector>

#include "app/gateway/mirror/rows.hpp"
#include "messages/entry.hpp"
#include "node/views/open_alerts.hpp"

namespace tally {

class RecentActivity {
 public:
  static constexpr std::size_t restarts_max = 50;  // per entity

  // An entity's version and restart history, as recorded in the journal.
  struct Life {
    std::uint64_t version = 0;  // the sequence number of its last event
    Offset last_input = 0;
    std::uint64_t restarts = 0;
    std::vector<RestartRow> last;  // the latest restarts, newest last
    Offset decision_entry = 0;     // these two locate its last event that is neither a timer nor an alert; 0: none
    std::uint32_t decision_event = 0;
  };
  using Decisions = std::map<std::pair<SignalSourceId, std::string>, DecisionRow>;  // by strategy and role

  void fold(const Entry& entry);

  const AlertGroups& open_alerts() const { return open_alerts_; }
  const std::optional<AlertRow>& last_alert() const { return last_alert_; }
  const std::map<SubscriptionId, IntentRow>& last_intents() const { return last_intents_; }
  const std::map<EntityRef, Life>& lives() const { return actor_histories_; }
  const Decisions& decisions() const { return decisions_; }
  std::optional<Time> reconciled_at() const { return reconciled_at_; }

 private:
  class EventApplier;
  friend struct MirrorSnapshot;

  AlertGroups open_alerts_;
  std::optional<AlertRow> last_alert_;
  std::map<SubscriptionId, IntentRow> last_intents_;
  std::map<EntityRef, Life> actor_histories_;
  Decisions decisions_;
  std::optional<Time> reconciled_at_;
};

}  // namespace tally
