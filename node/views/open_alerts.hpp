// The critical alerts that nobody has acknowledged, grouped by rule and subject.
#pragma once

#include <map>

#include "messages/message.hpp"

namespace tally {

struct AlertGroup {
  AlertTriggered newest;
  std::uint64_t count = 0;
  Offset first = 0;  // the journal entry of its oldest alert
};
BOOST_DESCRIBE_STRUCT(AlertGroup, (), (newest, count, first))

// Alerts by rule and subject. Beyond `groups_max`, the further subjects of a rule share one group.
class AlertGroups {
 public:
  using Key = std::pair<std::string, std::string>;
  static constexpr std::size_t groups_max = 10'000;
  static constexpr const char* other_subjects = "(others)";

  Key add(AlertTriggered alert, Offset offset) {
    Key key{alert.rule.text(), alert.subject};
    if (groups_.size() >= groups_max && !groups_.contains(key)) key.second = alert.subject = other_subjects;
    AlertGroup& group = groups_[key];
    if (group.count++ == 0) group.first = offset;
    if (group.count > 1) alert.severity = std::max(alert.severity, group.newest.severity);
    group.newest = std::move(alert);
    return key;
  }

  void remove(const AlertAcknowledged& acknowledged) {
    std::erase_if(groups_, [&](const auto& group) { return acknowledged.covers(group.second.newest); });
  }

  // The last offset up to `read` that precedes every alert in the groups.
  Offset before_oldest(Offset read) const {
    for (const auto& [key, group] : groups_) read = std::min(read, group.first - 1);
    return read;
  }

  const std::map<Key, AlertGroup>& groups() const { return groups_; }
  std::map<Key, AlertGroup>& groups() { return groups_; }

 private:
  std::map<Key, AlertGroup> groups_;
};

// Folds one message of the account's journal into the open alerts.
inline void fold_open_alerts(AlertGroups& open, const Message& message, Offset offset) {
  if (const auto* acknowledged = get_if<AlertAcknowledged>(&message)) open.remove(*acknowledged);
  const auto* alert = get_if<AlertTriggered>(&message);
  if (alert && alert->severity == Severity::critical) open.add(*alert, offset);
}

}  // namespace tally
