#include "app/notify/delivery.hpp"

#include <boost/json.hpp>

#include "files/time_text.hpp"
#include "messages/shape.hpp"
#include "messages/utf8.hpp"
#include "node/core/piped_process.hpp"

namespace tally {
namespace {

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
  const AlertTriggered& first = notification.alerts.at(0).newest;
  const std::size_t more = notification.alerts.size() - 1;
  return std::string(first.rule.text()) + (more == 0 ? "" : " and " + std::to_string(more) + " more");
}

Severity severity_of(const Notification& notification) {
  if (notification.kind == NotificationKind::node_down) return Severity::critical;
  if (notification.kind == NotificationKind::shutdown) return Severity::warning;
  return notification.alerts.empty() ? Severity::info : notification.alerts.front().newest.severity;
}

std::string notification_json(const Notification& notification, const std::string& account) {
  boost::json::array alerts;
  for (const auto& [alert, count, first] : notification.alerts)
    alerts.emplace_back(boost::json::object{{"rule", alert.rule.text()},
                                            {"severity", shape::enumerator_name(alert.severity)},
                                            {"subject", as_utf8(alert.subject)},
                                            {"text", as_utf8(alert.text)},
                                            {"at", iso_time(alert.at)},
                                            {"count", count},
                                            {"offset", first}});
  return boost::json::serialize(boost::json::object{{"kind", shape::enumerator_name(notification.kind)},
                                                    {"account", account},
                                                    {"severity", shape::enumerator_name(severity_of(notification))},
                                                    {"text", as_utf8(notification_text(notification, account))},
                                                    {"open_critical", notification.open_critical},
                                                    {"alerts", std::move(alerts)}});
}

// curl reads the request from standard input, as a configuration file.
std::string curl_request(const std::string& url, const std::string& body) {
  if (body.empty()) return "url = \"" + url + "\"\n";
  std::string escaped;
  for (const char c : body) escaped += c == '"' || c == '\\' ? std::string{'\\', c} : std::string{c};
  return "url = \"" + url + "\"\nheader = \"Content-Type: application/json\"\ndata-raw = \"" + escaped + "\"\n";
}

std::string last_error_line(std::string errors) {
  constexpr std::size_t length_max = 300;
  errors.erase(errors.find_last_not_of(" \r\n") + 1);
  errors.erase(0, errors.rfind('\n') + 1);
  return errors.substr(0, length_max);
}

DeliveryFailure send_body(const NotifyDestination& destination, const std::string& body, std::int64_t timeout_seconds) try {
  if (std::string obstacle = delivery_obstacle(destination); !obstacle.empty()) return {std::move(obstacle)};
  const bool webhook = destination.command.empty();
  const std::vector<std::string> curl{"curl",      "--disable",   "--silent",     "--show-error", "--globoff", "--output",
                                      "/dev/null", "--write-out", "%{http_code}", "--config",     "-"};
  PipedProcess process(webhook ? curl : destination.command, {});
  const PipeResponse response =
      process.finish(webhook ? curl_request(webhook_url(destination), body) : body, std::chrono::seconds(timeout_seconds));
  if (response.outcome == PipeOutcome::timed_out)
    return {"there was no response within " + std::to_string(timeout_seconds) + " s"};
  if (response.outcome == PipeOutcome::flooded) return {"the command printed too much"};
  if (response.outcome == PipeOutcome::ended)
    return {(webhook ? "the request failed, and curl ended with " : "the command ended with ") + process.ended(),
            last_error_line(response.errors)};
  return {webhook && !response.output.starts_with('2') ? "the webhook responded with HTTP status " + response.output : ""};
} catch (const std::runtime_error& error) {
  return {error.what()};
}

}  // namespace

std::string notification_text(const Notification& notification, const std::string& account) {
  std::string text =
      "Tallystick" + (account.empty() ? "" : " (" + account + ")") + ": " + notification_title(notification) + '\n';
  for (const auto& [alert, count, first] : notification.alerts) {
    text += "\n[" + std::string(shape::enumerator_name(alert.severity)) + "] " + std::string(alert.rule.text()) + ' ' +
            alert.subject + ", " + iso_time(alert.at) + (count > 1 ? ", " + std::to_string(count) + " times" : "") + '\n';
    text += alert.text + '\n';
  }
  if (notification.kind == NotificationKind::reminder) text += "\nRun `tally alert ack` to stop these reminders.\n";
  if (!notification.note.empty()) text += '\n' + notification.note + '\n';
  return text;
}

std::string delivery_obstacle(const NotifyDestination& destination) {
  if (const std::string problem = problem_of(destination); !problem.empty()) return "it " + problem;
  const std::string file = secret_file_of(destination);
  std::error_code missing;
  return file.empty() || std::filesystem::exists(file, missing) ? "" : "its file " + file + " does not exist";
}

DeliveryFailure deliver(const NotifyDestination& destination, const Notification& notification, const std::string& account,
                        std::int64_t timeout_seconds) {
  const std::string body = destination.command.empty() ? notification_json(notification, account)
                           : destination.json          ? notification_json(notification, account) + '\n'
                                                       : notification_text(notification, account);
  return send_body(destination, body, timeout_seconds);
}

DeliveryFailure request_switch(const DeadMansSwitch& settings, std::int64_t timeout_seconds) {
  return {send_body(settings.destination(), "", timeout_seconds).cause};
}

DeliveryFailure deliver_test(const NotifyDestination& destination, std::int64_t timeout_seconds) {
  if (destination.name == DeadMansSwitch::name) return request_switch({destination.webhook_file}, timeout_seconds);
  return deliver(destination, {NotificationKind::test, {}, 0, "This destination works."}, "", timeout_seconds);
}

}  // namespace tally
