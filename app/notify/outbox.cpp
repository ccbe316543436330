// Decides which notification to send next to one destination, with grouping, reminders and retry back-off. If a message keeps
// failing, only the number of its alerts is sent. Those alerts are then resent as follow-ups, in ever smaller batches.
#include "app/notify/outbox.hpp"

#include <algorithm>

#include "app/notify/notification_text.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

bool has_elapsed(const std::optional<Time>& since, std::int64_t seconds, Time now) {
  return !since || now.ns - since->ns >= seconds * ns_per_s;
}

// The text has room for only a few alerts. An incomplete restore leads its severity, because it causes many of the others.
void sort_by_urgency(std::vector<AlertGroup>& alerts) {
  std::ranges::stable_sort(alerts, std::greater(), [](const AlertGroup& group) {
    return std::pair(group.newest.severity, group.newest.rule == Code::RESTORE_INCOMPLETE);
  });
}

// If even the count-only form fails, the destination is down, so the next attempt uses the full message again.
NotificationForm form_after_failure(const Notification& failed, bool has_failed_before) {
  if (failed.alerts.empty() || failed.form == NotificationForm::count_only) return NotificationForm::full;
  if (failed.form == NotificationForm::without_text) return NotificationForm::count_only;
  if (!has_failed_before) return NotificationForm::full;
  if (!failed.is_follow_up) return NotificationForm::count_only;
  return failed.alerts.size() == 1 ? NotificationForm::without_text : NotificationForm::full;
}

}  // namespace

void Outbox::clear() {
  pending_ = {};
  sending_ = {};
  follow_ups_.clear();
}

bool Outbox::holds(const AlertGroups::Key& key) const {
  for (const std::vector<AlertGroup>& part : follow_ups_)
    for (const AlertGroup& group : part)
      if (group.newest.rule.text() == key.first && group.newest.subject == key.second) return true;
  return pending_.groups().contains(key) || sending_.groups().contains(key);
}

void Outbox::withdraw(const AlertGroups::Key& key) {
  pending_.groups().erase(key);
  sending_.groups().erase(key);
  sent_.erase(key);
}

// An investor cannot list the alerts that a text omits, so their alerts are spread over several notifications.
bool Outbox::has_room_for(const AlertGroup& group) const {
  constexpr std::size_t title_bytes = 200, heading_bytes = 60;
  if (for_operator_ || sending_.groups().empty()) return true;
  const auto bytes_of = [](const AlertTriggered& alert) {
    return heading_bytes + alert.rule.text().size() + alert.subject.size() + alert.text.size();
  };
  std::size_t bytes = title_bytes + bytes_of(group.newest);
  for (const auto& [key, taken] : sending_.groups()) bytes += bytes_of(taken.newest);
  return bytes <= notification_bytes_max;
}

bool Outbox::is_due(const AlertGroups::Key& key, const AlertGroup& group, Time now) const {
  const auto last = sent_.find(key);
  return last == sent_.end() || group.newest.severity > last->second.severity ||
         has_elapsed(last->second.at, intervals_.group_seconds, now);
}

// Builds a notification from the alerts that are due, most severe first. It includes the alerts of a failed attempt.
std::optional<Notification> Outbox::due_alerts(Time now) {
  auto& pending = pending_.groups();
  auto& sending = sending_.groups();
  for (const Severity severity : {Severity::critical, Severity::warning, Severity::info})
    for (auto group = pending.begin(); group != pending.end() && sending.size() < alerts_per_notification;) {
      const auto& [key, alerts] = *group;
      if (alerts.newest.severity == severity && !sending.contains(key) && is_due(key, alerts, now) && has_room_for(alerts))
        sending.insert(pending.extract(group++));
      else
        ++group;
    }
  if (sending.empty()) return std::nullopt;
  Notification notification;
  for (const auto& [key, group] : sending) notification.alerts.push_back(group);
  sort_by_urgency(notification.alerts);
  return notification;
}

std::optional<Notification> Outbox::due_reminder(const AlertGroups& open_alerts, Time now) const {
  if (open_alerts.groups().empty() || !has_elapsed(reminded_at_, intervals_.repeat_seconds, now)) return std::nullopt;
  Notification reminder{NotificationKind::reminder};
  for (const auto& [key, group] : open_alerts.groups())
    if (reminder.alerts.size() < alerts_per_notification) reminder.alerts.push_back(group);
  sort_by_urgency(reminder.alerts);
  return reminder;
}

// A reminder, or a report about the node.
std::optional<Notification> Outbox::due_reminder_or_status(const AlertGroups& open_alerts, const NodeContact& contact,
                                                           Time now) const {
  if (has_elapsed(contact.healthy_at, intervals_.down_seconds, now)) {
    if (!has_elapsed(down_reported_at_, intervals_.repeat_seconds, now)) return std::nullopt;
    return Notification{NotificationKind::node_down};
  }
  if (auto reminder = contact.active ? due_reminder(open_alerts, now) : std::nullopt) return reminder;
  const bool is_regular = intervals_.heartbeat_seconds > 0 && has_elapsed(heartbeat_at_, intervals_.heartbeat_seconds, now);
  if (down_reported_at_ || (contact.active && (is_regular || back_off_seconds_ > 0)))
    return Notification{NotificationKind::heartbeat};
  return std::nullopt;
}

std::optional<Notification> Outbox::most_urgent(const AlertGroups& open_alerts, const NodeContact& contact, Time now) {
  if (auto alerts = contact.active ? due_alerts(now) : std::nullopt) return alerts;
  auto report = for_operator_ ? due_reminder_or_status(open_alerts, contact, now) : std::nullopt;
  if ((report && report->kind != NotificationKind::heartbeat) || !contact.active || follow_ups_.empty()) return report;
  return Notification{.alerts = follow_ups_.front(), .is_follow_up = true};
}

std::optional<Notification> Outbox::take(const AlertGroups& open_alerts, const NodeContact& contact, Time now) {
  constexpr std::int64_t new_message_wait_seconds_max = 10;
  std::optional<Notification> due = most_urgent(open_alerts, contact, now);
  if (!due) return due;
  due->for_operator = for_operator_;
  if (for_operator_) due->open_critical = open_alerts.groups().size();
  if (!failure_) return due;
  const bool is_same_kind = due->kind == failure_->kind && due->is_follow_up == failure_->is_follow_up;
  if (is_same_kind && failure_->next_form != NotificationForm::full) {
    due->form = failure_->next_form;
    if (due->form == NotificationForm::without_text)
      due->alerts.front().newest.text = "The text of this alert could not be delivered.";
    return due;
  }
  const bool is_retry = is_same_kind && due->alerts.size() <= failure_->alerts;
  const std::int64_t wait_seconds = is_retry ? back_off_seconds_ : std::min(back_off_seconds_, new_message_wait_seconds_max);
  return has_elapsed(failure_->at, wait_seconds, now) ? due : std::nullopt;
}

Offset Outbox::delivered_through(Offset read) const {
  for (const std::vector<AlertGroup>& part : follow_ups_)
    for (const AlertGroup& group : part) read = std::min(read, group.first - 1);
  return sending_.before_oldest(pending_.before_oldest(read));
}

void Outbox::delivered(const Notification& notification, Time now) {
  failure_.reset();
  back_off_seconds_ = 0;
  if (notification.is_follow_up) {
    if (!follow_ups_.empty()) follow_ups_.pop_front();  // clear() may have run during the delivery
    return;
  }
  if (notification.kind == NotificationKind::reminder) reminded_at_ = now;
  if (notification.kind == NotificationKind::node_down) down_reported_at_ = now;
  if (notification.kind == NotificationKind::heartbeat) {
    heartbeat_at_ = now;
    down_reported_at_.reset();
  }
  if (notification.kind != NotificationKind::alert) return;
  if (notification.form == NotificationForm::count_only && follow_ups_.size() < follow_ups_max)
    follow_ups_.push_back(notification.alerts);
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

void Outbox::split_follow_up() {
  if (follow_ups_.empty() || follow_ups_.front().size() == 1) return;
  std::vector<AlertGroup>& part = follow_ups_.front();
  const auto middle = part.begin() + std::ssize(part) / 2;
  std::vector<AlertGroup> first_half(part.begin(), middle);
  part.erase(part.begin(), middle);
  follow_ups_.push_front(std::move(first_half));
}

void Outbox::failed(const Notification& notification, Time now) {
  constexpr std::int64_t back_off_seconds_max = 300;
  const NotificationForm next_form = form_after_failure(notification, back_off_seconds_ > 0);
  failure_ = {now, notification.kind, notification.is_follow_up, notification.alerts.size(), next_form};
  if (notification.form == NotificationForm::full)
    back_off_seconds_ = std::clamp<std::int64_t>(2 * back_off_seconds_, 1, back_off_seconds_max);
  if (notification.is_follow_up) split_follow_up();
}

}  // namespace tally
