// The choice of what goes into one destination's outbox, from the journal's alerts and from the status. It does no I/O.
//
// Invariants
// - Each due row of the status is sent once, unless an alert has reported its cause. It is sent again if it gets more severe.
// - A destination gets the end of exactly those alerts that it got, and only after them.
// - The alerts of an interruption wait until it is serious, for a minute at most. If their cause ends first, they are dropped.
// - ALERTS_UNDELIVERED waits in the same way while this destination fails, and for a minute afterwards.
#pragma once

#include <set>

#include "app/notify/outbox.hpp"
#include "app/notify/status_watch.hpp"

namespace tally {

class Triage {
 public:
  static constexpr std::ptrdiff_t subjects_per_rule_max = 100;  // further alerts are sent, but their ends are not

  // The arguments outlive this object.
  Triage(const NotifyDestination& destination, Outbox& outbox, const StatusWatch& status)
      : destination_(destination), outbox_(outbox), status_(status) {}

  void set_failing(bool is_failing) { is_failing_ = is_failing; }
  void add(const AlertTriggered& alert, Offset offset);
  // Call it after each reading of the status and the journal. `open` has the unacknowledged critical alerts.
  void update(const AlertGroups& open, Offset read);

  // The alerts of `open` that are still worth a reminder.
  AlertGroups reminders(const AlertGroups& open) const;
  bool follows(const AlertGroups::Key& key) const { return cases_.contains(key) && !cases_.at(key).is_ending; }
  // As in Outbox, but it also stays before the alerts that wait here.
  Offset delivered_through(Offset read) const;

  // The state that must survive a restart or a failover. restore() empties the outbox, so read from the cursor again.
  std::vector<SentAlert> sent() const;
  void restore(const std::vector<SentAlert>& alerts);

 private:
  struct WaitingAlert {
    AlertTriggered alert;
    Offset offset = 0;
    WatchTime since;
  };
  struct Case {
    SentAlert alert{};
    std::optional<WaitingAlert> waiting{};  // set while the destination knows nothing of it
    std::optional<WatchTime> absent_since{};
    std::set<std::string> transfers{};  // that its alerts have announced; a restart forgets them
    bool is_ending = false;             // its end is in the outbox
    bool is_restored = false;           // no complete status has been seen since
  };

  bool wants(const AlertTriggered& alert) const;
  bool may_be_own_failure(std::string_view rule) const;
  bool has_room_for(const AlertGroups::Key& key) const;
  bool is_reported(const AlertTriggered& row) const;
  void send(const AlertTriggered& alert, Offset offset, bool is_of_status);
  bool advance(Case& one, Offset read);

  const NotifyDestination& destination_;
  Outbox& outbox_;
  const StatusWatch& status_;
  std::map<AlertGroups::Key, Case> cases_;
  bool is_failing_ = false;  // the last delivery to the destination failed
};

}  // namespace tally
