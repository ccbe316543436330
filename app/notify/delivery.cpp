// Sends one notification to a webhook (through curl) or to a command. It also pings the dead man's switch, an external monitor
// that raises the alarm when the pings stop.
#include "app/notify/delivery.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "app/notify/notification_text.hpp"
#include "app/notify/waking_priority.hpp"
#include "files/time_text.hpp"
#include "messages/codes.hpp"
#include "messages/shape.hpp"
#include "messages/utf8.hpp"
#include "node/core/piped_process.hpp"

namespace tally {
namespace {

Severity severity_of(const Notification& notification) {
  if (notification.kind == NotificationKind::node_down) return Severity::critical;
  if (notification.kind == NotificationKind::shutdown && !notification.is_routine) return Severity::warning;
  return notification.alerts.empty() ? Severity::info : notification.alerts.front().newest.severity;
}

// A problem that is critical in the status may be reported only by its cause's warning, as a manual halt is.
bool wakes_phone(const Notification& notification) {
  const auto reports_critical_problem = [](const AlertGroup& group) {
    const ProblemRow& row = row_of_code(group.newest.rule.text()).problem;
    return group.newest.severity == Severity::warning && row.severity == Severity::critical &&
           row.alert.kind == ProblemAlert::Kind::by_its_cause;
  };
  return severity_of(notification) == Severity::critical ||
         (notification.for_operator && std::ranges::any_of(notification.alerts, reports_critical_problem));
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
  if (notification.form == NotificationForm::count_only) alerts.clear();
  return boost::json::serialize(boost::json::object{{"kind", shape::enumerator_name(notification.kind)},
                                                    {"account", account},
                                                    {"severity", shape::enumerator_name(severity_of(notification))},
                                                    {"text", notification_text(notification, account)},
                                                    {"open_critical", notification.open_critical},
                                                    {"alerts", std::move(alerts)}});
}

// curl reads the request from standard input, as a configuration file.
std::string curl_request(const std::string& url, const std::string& body, bool wakes) {
  if (body.empty()) return "url = \"" + url + "\"\n";
  std::string escaped;
  for (const char c : body) escaped += c == '"' || c == '\\' ? std::string{'\\', c} : std::string{c};
  return "url = \"" + url + "\"\nheader = \"Content-Type: application/json\"\ndata-raw = \"" + escaped + "\"\n" +
         (wakes ? "header = \"" + std::string(waking_header) + "\"\n" : "");
}

std::string last_error_line(std::string errors) {
  constexpr std::size_t length_max = 300;
  errors.erase(errors.find_last_not_of(" \r\n") + 1);
  errors.erase(0, errors.rfind('\n') + 1);
  return errors.substr(0, length_max);
}

// `output` is the response's body and then its status. Healthchecks and older versions of Uptime Kuma report an ignored request
// only in the body. The result does not quote the body, which could contain the URL.
std::string refusal_in_response(std::string_view output, bool is_switch) {
  const std::size_t body_bytes = output.size() - std::min<std::size_t>(output.size(), 3);
  const std::string status(output.substr(body_bytes));
  const std::string_view body = output.substr(0, body_bytes);
  if (!status.starts_with('2')) return "the webhook responded with HTTP status " + status;
  if (body.starts_with("OK (not found)")) return "the service has no check with this URL (not found)";
  if (body.starts_with("OK (rate limited)")) return "the service ignored the request (rate limited)";
  if (!is_switch) return "";
  boost::json::error_code error;
  const boost::json::value json = boost::json::parse(body, error);
  const boost::json::value* ok = json.is_object() ? json.get_object().if_contains("ok") : nullptr;
  return ok && ok->is_bool() && !ok->get_bool() ? "the service has no active monitor with this URL" : "";
}

DeliveryFailure send_body(const NotifyDestination& destination, const std::string& body, std::int64_t timeout_seconds,
                          bool wakes = false) try {
  if (std::string obstacle = destination_setup_error(destination); !obstacle.empty()) return {std::move(obstacle)};
  const bool webhook = destination.command.empty();
  constexpr std::size_t response_bytes_max = std::size_t{16} << 20;
  const std::vector<std::string> curl{"curl",         "--disable", "--silent", "--show-error", "--globoff", "--write-out",
                                      "%{http_code}", "--config",  "-"};
  const WakingCommand command = webhook ? WakingCommand{curl}
                                : wakes ? waking_command(destination.command)
                                        : WakingCommand{destination.command};
  PipedProcess process(command.words, webhook ? PipedOptions{.output_bytes_max = response_bytes_max}
                                              : PipedOptions{.passed_file = command.configuration.number()});
  const PipeResponse response =
      process.finish(webhook ? curl_request(webhook_url(destination), body, wakes) : body, std::chrono::seconds(timeout_seconds));
  if (response.outcome == PipeOutcome::timed_out)
    return {"there was no response within " + std::to_string(timeout_seconds) + " s"};
  if (response.outcome == PipeOutcome::flooded) return {webhook ? "the response is too long" : "the command printed too much"};
  if (response.outcome == PipeOutcome::ended)
    return {(webhook ? "the request failed, and curl ended with " : "the command ended with ") + process.ended(),
            last_error_line(response.errors)};
  return {webhook ? refusal_in_response(response.output, destination.name == DeadMansSwitch::name) : ""};
} catch (const std::runtime_error& error) {
  return {error.what()};
}

}  // namespace

std::string destination_setup_error(const NotifyDestination& destination) {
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
  return send_body(destination, body, timeout_seconds, wakes_phone(notification));
}

DeliveryFailure ping_dead_mans_switch(const DeadMansSwitch& settings, std::int64_t timeout_seconds) {
  return {send_body(settings.destination(), "", timeout_seconds).cause};
}

DeliveryFailure deliver_test(const NotifyDestination& destination, std::int64_t timeout_seconds) {
  if (destination.name == DeadMansSwitch::name) return ping_dead_mans_switch({destination.webhook_file}, timeout_seconds);
  return deliver(destination, {NotificationKind::test, {}, 0, "This destination works."}, "", timeout_seconds);
}

}  // namespace tally
