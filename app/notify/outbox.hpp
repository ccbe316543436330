// The queue and schedule of notifications for one destination. It reads no clock and sends nothing itself.
//
// Invariants
// - An alert stays pending until a notification that includes or counts it is delivered.
// - Alerts with the same rule and subject are sent at most once per grouping interval, unless their severity rises.
// - A critical alert is repeated while the caller lists it as open.
// - The retry delay of a failed notification doubles, up to five minutes. A different notification waits at most ten seconds.
// - One rejected message cannot block the queue. A failure may be an outage or a rejection of the content, so from the second
//   failure on, a message with only the number of alerts is tried at once. If it arrives, the alerts are resent as follow-ups, at
//   the lowest priority and in ever smaller batches.
// - A follow-up with a single alert is dropped only if a shorter form of it is delivered right after it failed.
// - After a failure, an operator gets a heartbeat if nothing else is due. This shows that delivery works again.
#pragma once

#include <deque>

#include "app/notify/settings.hpp"
#include "node/views/open_alerts.hpp"

namespace tally {

enum class NotificationKind : std::uint8_t { alert, reminder, heartbeat, node_down, test, shutdown };
BOOST_DESCRIBE_ENUM(NotificationKind, alert, reminder, heartbeat, node_down, test, shutdown)

enum class NotificationForm : std::uint8_t {
  full,
  without_text,  // it shows the rule and subject of its one alert
  count_only,    // it shows only the number of its alerts and their highest severity
};

struct Notification {
  NotificationKind kind = NotificationKind::alert;
  std::vector<AlertGroup> alerts{};  // the most severe first
  std::size_t open_critical = 0;     // groups that have neither ended nor been acknowledged
  std::string note{};                // the text of a notification that has no alerts
  NotificationForm form = NotificationForm::full;
  bool is_follow_up = false;  // resends alerts for which only a count was delivered
  bool for_operator = true;
  bool is_routine = false;  // a shutdown that leaves no position without its stop
};

// The notifier's view of its node.
struct NodeContact {
  Time healthy_at;      // when the node last responded and had a leader
  bool active = false;  // this notifier is the one that delivers
};

class Outbox {
 public:
  static constexpr std::size_t alerts_per_notification = 50;
  static constexpr std::size_t follow_ups_max = 100;  // beyond this, counted alerts get no follow-up

  // Investors get neither reminders, which only an operator can end, nor reports about the node.
  Outbox(const NotifyIntervals& intervals, bool for_operator) : intervals_(intervals), for_operator_(for_operator) {}

  void add(const AlertTriggered& alert, Offset offset) { pending_.add(alert, offset); }
  // Whether an alert with this rule and subject is not delivered yet.
  bool holds(const AlertGroups::Key& key) const;
  // Drops such alerts. The next one does not wait for the grouping interval.
  void withdraw(const AlertGroups::Key& key);
  // Forgets the pending alerts. The cursor has not passed them, so they are read again.
  void clear();

  // Takes the notification that is due. Its outcome must be reported before the next call.
  std::optional<Notification> take(const AlertGroups& open_alerts, const NodeContact& contact, Time now);
  void delivered(const Notification& notification, Time now);
  void failed(const Notification& notification, Time now);
  void retry_now() {
    failure_.reset();
    back_off_seconds_ = std::min<std::int64_t>(back_off_seconds_, 1);
  }

  // Every alert up to this offset was delivered, if the journal was read up to `read`.
  Offset delivered_through(Offset read) const;

 private:
  struct LastSent {
    Time at;
    Severity severity = Severity::info;
  };

  struct FailedAttempt {
    Time at;
    NotificationKind kind = NotificationKind::alert;
    bool is_follow_up = false;
    std::size_t alerts = 0;
    NotificationForm next_form = NotificationForm::full;  // a shorter form is tried without delay
  };

  bool has_room_for(const AlertGroup& group) const;
  bool is_due(const AlertGroups::Key& key, const AlertGroup& group, Time now) const;
  std::optional<Notification> due_alerts(Time now);
  std::optional<Notification> due_reminder(const AlertGroups& open_alerts, Time now) const;
  std::optional<Notification> due_reminder_or_status(const AlertGroups& open_alerts, const NodeContact& contact, Time now) const;
  std::optional<Notification> most_urgent(const AlertGroups& open_alerts, const NodeContact& contact, Time now);
  void split_follow_up();

  NotifyIntervals intervals_;
  bool for_operator_;
  AlertGroups pending_;
  AlertGroups sending_;  // taken from `pending_`, and not delivered yet
  std::deque<std::vector<AlertGroup>> follow_ups_;
  std::map<AlertGroups::Key, LastSent> sent_;
  std::optional<Time> reminded_at_;  // when a reminder or a critical alert was last sent
  std::optional<Time> heartbeat_at_;
  std::optional<Time> down_reported_at_;
  std::optional<FailedAttempt> failure_;  // cleared by a successful delivery
  std::int64_t back_off_seconds_ = 0;
};

}  // namespace tally
