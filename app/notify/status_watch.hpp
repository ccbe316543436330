// The account's status as the notifier follows it: the rows that an operator must hear of, and the causes that have ended.
// It reads no clock. Its rules come from the catalogue (messages/codes.def), so a new problem needs no change here.
#pragma once

#include <map>

#include "node/core/health.hpp"
#include "node/views/open_alerts.hpp"

namespace tally {

// A wait ends by whichever clock gets there first. The node's may be set back or hang, and the steady one ignores a rehearsal.
struct WatchTime {
  Time steady{};
  Time checked{};  // when the node's health check began
};

class StatusWatch {
 public:
  void update(const NodeHealth& health, const std::string& account, Time steady);

  WatchTime now() const { return now_; }
  bool has_lasted(WatchTime since, std::int64_t seconds) const;

  // The rows that turn the status red, and the tasks that the catalogue marks, once they have lasted.
  std::vector<AlertTriggered> due_rows() const;

  bool is_complete() const { return is_complete_; }
  // Whether the broker is disconnected, or the account is catching up.
  bool is_interrupted() const { return interrupted_since_.has_value(); }
  // A minute, or the broker's nightly pause.
  std::int64_t brief_outage_seconds() const { return std::max<std::int64_t>(60, hosted_.broker_pause_ms / 1'000); }
  // Whether the interruption delays an exit, is no longer brief, or keeps returning.
  bool is_interruption_serious() const;
  bool is_present(const SentAlert& alert) const;
  bool has_ended(const SentAlert& alert) const;  // false if the status cannot tell yet

 private:
  struct Row {
    AlertTriggered alert;
    std::optional<WatchTime> since;  // unset while the task is early
  };

  WatchTime now_;
  HostedHealth hosted_;  // its problems include all tasks, and the rows of the nodes
  bool is_known_ = false, is_complete_ = false;
  std::int64_t downtime_ns_ = 0;
  std::optional<WatchTime> interrupted_since_, last_interrupted_;
  std::map<AlertGroups::Key, Row> rows_;
};

// Whether the status can show that the cause of this rule's alerts has ended.
bool has_visible_end(std::string_view rule);

inline SentAlert sent_alert_of(const AlertTriggered& alert) {
  return {std::string(alert.rule.text()), alert.subject, static_cast<int>(alert.severity), alert.at.ns};
}

}  // namespace tally
