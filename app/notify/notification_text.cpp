#include "app/notify/notification_text.hpp"

#include <algorithm>
#include <span>

#include "files/time_text.hpp"
#include "messages/shape.hpp"
#include "messages/utf8.hpp"

namespace tally {
namespace {

constexpr std::size_t title_bytes_max = 200;
constexpr std::size_t omitted_rules_bytes_max = 120;

// Cuts valid UTF-8 between two words if it can, so that a number does not lose digits.
std::string shortened_text(std::string text, std::size_t bytes_max) {
  constexpr std::string_view mark = " [...]";
  constexpr std::size_t word_bytes_max = 80;
  if (text.size() <= bytes_max) return text;
  std::size_t end = bytes_max - std::min(bytes_max, mark.size());
  if (const std::size_t space = text.find_last_of(" \n", end); space != std::string::npos && end - space <= word_bytes_max)
    end = space;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0) == 0x80) --end;
  return text.erase(end).append(mark);
}

std::string alert_count_text(const std::vector<AlertGroup>& alerts) {
  return std::to_string(alerts.size()) + (alerts.size() == 1 ? " new alert (" : " new alerts (highest severity: ") +
         std::string(shape::enumerator_name(alerts.at(0).newest.severity)) + ')';
}

std::string open_alerts_text(std::size_t count) {
  return std::to_string(count) + (count == 1 ? " critical alert is" : " critical alerts are") + " not acknowledged";
}

std::string notification_title(const Notification& notification) {
  switch (notification.kind) {
    case NotificationKind::test:
      return "test notification";
    case NotificationKind::node_down:
      return "the node is down or the cluster has no leader";
    case NotificationKind::shutdown:
      return "a node is shutting down while positions are open";
    case NotificationKind::reminder:
      return open_alerts_text(notification.open_critical);
    case NotificationKind::heartbeat:
      return notification.open_critical == 0 ? "the node is running, and no critical alert is open"
                                             : "the node is running, and " + open_alerts_text(notification.open_critical);
    case NotificationKind::alert:
      break;
  }
  if (notification.form == NotificationForm::count_only) return alert_count_text(notification.alerts);
  const AlertTriggered& first = notification.alerts.at(0).newest;
  const std::size_t more = notification.alerts.size() - 1;
  return std::string(first.rule.text()) + (more == 0 ? "" : " and " + std::to_string(more) + " more");
}

// Formats one alert, without a final line break.
std::string alert_paragraph(const AlertGroup& group) {
  const auto& [alert, count, first] = group;
  return as_utf8("\n[" + std::string(shape::enumerator_name(alert.severity)) + "] " + std::string(alert.rule.text()) + ' ' +
                 alert.subject + ", " + iso_time(alert.at) + (count > 1 ? ", " + std::to_string(count) + " times" : "") + '\n' +
                 alert.text);
}

const char* alert_list_hint(const Notification& notification) {
  if (!notification.for_operator) return "";
  return notification.kind == NotificationKind::reminder ? " Run `tally alert list`."
                                                         : " Run `tally status` and `tally alert list --all`.";
}

// Summarizes the alerts that did not fit. It names their rules, so that many alerts of one rule do not hide another rule.
std::string omitted_alerts_text(const Notification& notification, std::size_t shown) {
  const std::size_t open = notification.kind == NotificationKind::reminder ? notification.open_critical : 0;
  const std::size_t omitted = std::max(notification.alerts.size(), open) - shown;
  if (omitted == 0) return "";
  std::vector<RuleId> rules;
  std::string names;
  for (const AlertGroup& group : std::span(notification.alerts).subspan(shown)) {
    if (std::ranges::count(rules, group.newest.rule) > 0) continue;
    rules.push_back(group.newest.rule);
    names.append(names.empty() ? ": " : ", ").append(group.newest.rule.text());
  }
  return "\nand " + std::to_string(omitted) + " more" + shortened_text(as_utf8(names), omitted_rules_bytes_max) + '.' +
         alert_list_hint(notification) + '\n';
}

// The first alert is always shown. An alert that is too long on its own is cut to half of the space if there are others.
std::string alert_paragraphs(const Notification& notification, std::size_t room) {
  if (notification.form == NotificationForm::count_only)
    return std::string("\nThe full message could not be delivered.") + alert_list_hint(notification) + '\n';
  std::string text;
  std::size_t shown = 0;
  for (const AlertGroup& group : notification.alerts) {
    const std::size_t available = room - omitted_alerts_text(notification, shown + 1).size() - 1;
    std::string paragraph = alert_paragraph(group);
    if (paragraph.size() > available)
      paragraph = shortened_text(paragraph, notification.alerts.size() == 1 ? available : available / 2);
    if (text.size() + paragraph.size() > available) break;
    text += paragraph + '\n';
    ++shown;
  }
  return text + omitted_alerts_text(notification, shown);
}

}  // namespace

std::string notification_text(const Notification& notification, const std::string& account) {
  const std::string title =
      "Tallystick" + (account.empty() ? "" : " (" + account + ")") + ": " + notification_title(notification);
  const std::string head = shortened_text(as_utf8(title), title_bytes_max) + '\n';
  const std::size_t room = notification_bytes_max - head.size();
  if (notification.alerts.empty())
    return notification.note.empty() ? head : head + '\n' + shortened_text(as_utf8(notification.note), room - 2) + '\n';
  const std::string foot = notification.kind == NotificationKind::reminder
                               ? "\nFix the cause or run `tally alert ack` to stop these reminders.\n"
                               : "";
  return head + alert_paragraphs(notification, room - foot.size()) + foot;
}

}  // namespace tally
