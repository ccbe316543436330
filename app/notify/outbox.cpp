#include "app/notify/outbox.hpp"

#include <algorithm>

namespace tally {
namespace {

bool has_elapsed(const std::optional<Time>& since, std::int64_t seconds, Time now) {
  return !since || now.ns - since->ns >= seconds * ns_per_s;
}

}  // namespace

void Outbox::clear() {
  pending_ = {};
  sending_ = {};
}

bool Outbox::is_due(const AlertGroups::Key& key, const AlertGroup& group, Time now) const {
  const auto last = sent_.find(key);
  return last == sent_.end() || group.newest.severity > last->second.severity ||
         has_elapsed(last->second.at, intervals_.group_seconds, now);
}

// The most severe alerts go first. Those of a failed attempt are sent again.
std::optional<Notification> Outbox::due_alerts(Time now) {
  auto& pending = pending_.groups();
  auto& sending = sending_.groups();
  for (const Severity severity : {Severity::critical, Severity::warning, Severity::info})
    for (auto group = pending.begin(); group != pending.end() && sending.size() < alerts_per_notification;) {
      const auto& [key, alerts] = *group;
      if (alerts.newest.severity == severity && !sending.contains(key) && is_due(key, alerts, now))
        sending.insert(pending.extract(group++));
      else
        ++group;
    }
  if (sending.empty()) return std::nullopt;
  Notification notification;
  for (const auto& [key, group] : sending) notification.alerts.push_back(group);
  std::ranges::stable_sort(notification.alerts, std::greater(), [](const AlertGroup& group) { return group.newest.severity; });
  return notification;
}

std::optional<Notification> Outbox::due_reminder(const AlertGroups& open, Time now) const {
  if (open.groups().empty() || !has_elapsed(reminded_at_, intervals_.repeat_seconds, now)) return std::nullopt;
  Notification reminder{NotificationKind::reminder};
  for (const auto& [key, group] : open.groups())
    if (reminder.alerts.size() < alerts_per_notification) reminder.alerts.push_back(group);
  return reminder;
}

std::optional<Notification> Outbox::take(const AlertGroups& open, const NodeContact& contact, Time now) {
  if (now < retry_at_) return std::nullopt;
  std::optional<Notification> due = contact.active ? due_alerts(now) : std::nullopt;
  if (!for_operator_) return due;
  const bool down = has_elapsed(contact.healthy_at, intervals_.down_seconds, now);
  if (!due && down && has_elapsed(down_reported_at_, intervals_.repeat_seconds, now))
    due = Notification{NotificationKind::node_down};
  if (!due && !down && down_reported_at_) due = Notification{NotificationKind::heartbeat};
  if (!due && !down && contact.active) due = due_reminder(open, now);
  if (!due && !down && contact.active && intervals_.heartbeat_seconds > 0 &&
      has_elapsed(heartbeat_at_, intervals_.heartbeat_seconds, now))
    due = Notification{NotificationKind::heartbeat};
  if (!due && !down && contact.active && back_off_seconds_ > 0) due = Notification{NotificationKind::heartbeat};
  if (due) due->open_critical = open.groups().size();
  return due;
}

void Outbox::delivered(const Notification& notification, Time now) {
  back_off_seconds_ = 0;
  if (notification.kind == NotificationKind::reminder) reminded_at_ = now;
  if (notification.kind == NotificationKind::node_down) down_reported_at_ = now;
  if (notification.kind == NotificationKind::heartbeat) {
    heartbeat_at_ = now;
    down_reported_at_.reset();
  }
  if (notification.kind != NotificationKind::alert) return;
  std::erase_if(sent_, [&](const auto& last) { return has_elapsed(last.second.at, intervals_.group_seconds, now); });
  std::size_t critical = 0;
  for (const auto& [key, group] : sending_.groups()) {
    if (sent_.size() < AlertGroups::groups_max) sent_[key] = {now, group.newest.severity};
    critical += group.newest.severity == Severity::critical ? 1 : 0;
  }
  // A stream of new alerts must not postpone the reminder of an older one.
  if (critical > 0 && critical >= notification.open_critical) reminded_at_ = now;
  sending_ = {};
}

void Outbox::failed(Time now) {
  constexpr std::int64_t back_off_seconds_max = 300;
  back_off_seconds_ = std::clamp<std::int64_t>(2 * back_off_seconds_, 1, back_off_seconds_max);
  retry_at_ = Time{now.ns + back_off_seconds_ * ns_per_s};
}

}  // namespace tally
