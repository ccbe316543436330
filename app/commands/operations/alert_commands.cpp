#include "app/commands/operations/alert_commands.hpp"

#include <boost/json.hpp>
#include <csignal>
#include <iostream>

#include "app/commands/operations/config_commands.hpp"
#include "app/commands/submit.hpp"
#include "app/notify/delivery.hpp"
#include "app/notify/notifier.hpp"
#include "app/setup/alert_setup.hpp"
#include "app/setup/broker_access.hpp"
#include "app/stop_signal.hpp"
#include "files/time_text.hpp"
#include "files/wall_time.hpp"
#include "messages/shape.hpp"
#include "messages/utf8.hpp"
#include "node/account/bundle/alert_change.hpp"
#include "node/account/bundle/bundle.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/core/alert_causes.hpp"
#include "node/core/failure.hpp"
#include "node/core/health.hpp"
#include "node/core/payout_alerts.hpp"
#include "node/operations/status_fold.hpp"
#include "persistence/atomic_file.hpp"
#include "node/storage/cached_fold.hpp"

namespace tally {
namespace {

struct AlertArguments {
  bool all = false, only_on_leader = false, supervised = false;
  AlertAnswers setup;
  std::string rule, subject, key;
  std::string config, webhook, command, announcement;
  std::string from = "end";
};

AlertGroups recorded_alerts(const Journal& journal, Symbol account, bool all) {
  AlertGroups alerts;
  const auto add_alerts_of = [&](const Entry& entry) {
    for (const Event& event : entry.events) {
      if (!all) fold_open_alerts(alerts, event.body, entry.offset);
      if (const auto* alert = get_if<AlertTriggered>(&event.body); alert && all) alerts.add(*alert, entry.offset);
    }
  };
  using Groups = std::map<AlertGroups::Key, AlertGroup>;
  fold_on<Groups>(
      journal, account, all ? "all-alerts/1" : "open-alerts/1", [&](Groups cached) { alerts.groups() = std::move(cached); },
      add_alerts_of, [&] { return alerts.groups(); });
  return alerts;
}

// Returns an empty report if no node is running.
NodeHealth health_if_running(const Where& where) {
  auto node = ControlClient::connect(data_directory(where).socket());
  return node ? health_in(node->ask({{"op", "health"}})) : NodeHealth{};
}

// This alert is built here, because nothing can be written to the journal while there is no leader.
AlertTriggered no_leader_alert(const AccountHealth& status) {
  const Time since = status.leader_lost_at != 0 ? Time{status.leader_lost_at} : wall_time();
  return {Code::NO_LEADER, Severity::critical, status.account, no_leader_text(status), since};
}

void list_alerts(const CommandLine& line, const AlertArguments& arguments) {
  const OpenedJournal opened = open_journal(line.where);
  AlertGroups alerts = recorded_alerts(*opened.journal, opened.account, arguments.all);
  const NodeHealth health = health_if_running(line.where);
  const AccountHealth* status = health.find(opened.account.text());
  if (status && status->leader.empty()) alerts.add(no_leader_alert(*status), 0);
  std::vector<AlertGroup> groups;
  for (const auto& [key, group] : alerts.groups()) groups.push_back(group);
  std::ranges::stable_sort(groups, {}, [](const AlertGroup& group) { return group.newest.at; });
  boost::json::array rows;
  bool has_rows = false;
  Table table({{"LAST"}, {"SEVERITY"}, {"RULE"}, {"SUBJECT"}, {"COUNT", true}, {"TEXT"}});
  for (const auto& [alert, count, first] : groups) {
    const std::string severity(shape::enumerator_name(alert.severity)), rule(alert.rule.text());
    // The row shows the newest payout, which must not read as unsent. An older unsent one stays a task of `tally status`.
    const bool ended =
        status && (has_cause_ended(health, *status, rule, alert.subject, alert.at.ns) || has_payout_ended(status->hosted, alert));
    if (arguments.all || !ended) {
      table.row(
          {iso_time(alert.at), severity, rule, alert.subject, std::to_string(count), (ended ? "(ended) " : "") + alert.text});
      has_rows = true;
    }
    rows.emplace_back(boost::json::object{{"at", alert.at.ns},
                                          {"severity", severity},
                                          {"rule", rule},
                                          {"subject", as_utf8(alert.subject)},
                                          {"count", count},
                                          {"text", as_utf8(alert.text)},
                                          {"ended", ended}});
  }
  if (has_rows || line.json) return print(line, rows, table);
  std::cout << (arguments.all ? "There are no alerts.\n" : "No critical alert is open. Use --all to list every alert.\n");
}

void acknowledge_alerts(const CommandLine& line, const AlertArguments& arguments) {
  if (arguments.all != arguments.rule.empty())
    throw CommandFailed(exit_usage, "specify either a rule or --all. `tally alert list` shows the open alerts.");
  AlertAcknowledged acknowledged{key_or_fresh(arguments.key), parsed<OperatorId>(line.by, "--by"), {}, arguments.subject};
  if (!arguments.all) acknowledged.rule = parsed<RuleId>(arguments.rule, "RULE");
  const auto node = open_account(line.where);
  StatusProjection status;
  status.advance(*node->journal(), node->account());
  if (std::ranges::none_of(status.open_alerts().groups(),
                           [&](const auto& row) { return acknowledged.covers(row.second.newest); }) &&
      std::ranges::none_of(status.facts().outages, [&](const auto& row) { return acknowledged.covers(row.second); }))
    throw CommandFailed(exit_not_found, acknowledged.rule == Code::SIGNALS_MAY_BE_LOST
                                            ? "no such task is open. `tally status` shows the sources that have one."
                                            : "no open critical alert matches. `tally alert list` shows the open alerts.");
  submit_and_print(line, *node, acknowledged);
}

NotifySettings notify_settings_of(const AlertArguments& arguments) {
  if (arguments.config.empty() == (arguments.webhook.empty() && arguments.command.empty()))
    throw CommandFailed(exit_usage, "specify either --config FILE, or --webhook or --command");
  if (!arguments.config.empty()) return read_notify_settings(arguments.config, arguments.supervised);
  NotifySettings settings;
  if (!arguments.webhook.empty()) settings.destinations.push_back({"webhook", arguments.webhook});
  if (!arguments.command.empty()) settings.destinations.push_back({"command", "", {"/bin/sh", "-c", arguments.command}});
  for (const NotifyDestination& destination : settings.destinations)
    if (const std::string problem = problem_of(destination); !problem.empty())
      throw CommandFailed(exit_usage, "the destination " + problem);
  return settings;
}

// Changes to the data directory if the settings are the account's, because their paths and commands are relative to it.
NotifySettings settings_to_test(const Where& where, AlertArguments arguments) {
  namespace fs = std::filesystem;
  if (!arguments.webhook.empty() || !arguments.command.empty()) return notify_settings_of(arguments);
  if (arguments.config.empty()) {
    std::uint64_t version = 0;
    const std::string name =
        data_directory(where).has_journal()
            ? read_profile_text(config_file_text(where, bundled_profile, version), bundled_profile).service.notifier_file
            : "";
    if (name.empty())
      throw CommandFailed(exit_usage,
                          "no notifier is set up. Run `tally notify setup`, or pass --config, --webhook or --command");
    const std::string text = config_file_text(where, bundle_name(name), version);
    fs::current_path(data_directory(where).path);
    return notify_settings_in(text, name, true);
  }
  const fs::path file = fs::absolute(fs::exists(arguments.config) ? fs::path(arguments.config)
                                                                  : local_file(data_directory(where), arguments.config));
  if (DataDirectory{file.parent_path()}.has_journal()) {
    arguments.config = file.string();
    fs::current_path(file.parent_path());
  }
  return notify_settings_of(arguments);
}

void test_destinations(const CommandLine& line, const AlertArguments& arguments) {
  const NotifySettings settings = settings_to_test(line.where, arguments);
  std::vector<NotifyDestination> targets = settings.destinations;
  const bool announces = !arguments.announcement.empty();
  const AlertTriggered change{Code::NOTIFIER_CHANGED, Severity::warning, "console", arguments.announcement, wall_time()};
  const std::int64_t timeout = settings.intervals.timeout_seconds;
  if (announces) std::erase_if(targets, [](const NotifyDestination& one) { return !one.investor.empty(); });
  if (!announces && !settings.dead_mans_switch.url_file.empty()) targets.push_back(settings.dead_mans_switch.destination());
  boost::json::array rows;
  Table table({{"DESTINATION"}, {"RESULT"}});
  bool failed = false;
  for (const NotifyDestination& destination : targets) {
    const DeliveryFailure result =
        announces ? deliver(destination, {.alerts = {{change, 1}}}, "", timeout) : deliver_test(destination, timeout);
    const std::string failure = result.text();
    table.row({destination.name, failure.empty() ? "delivered" : "failed: " + failure});
    rows.emplace_back(boost::json::object{{"destination", destination.name},
                                          {"delivered", failure.empty()},
                                          {"error", as_utf8(failure)},
                                          {"cause", as_utf8(result.cause)}});
    failed |= !failure.empty();
  }
  print(line, rows, table);
  if (failed) throw CommandFailed(exit_failed, "not every destination received the test notification");
}

void set_up_notifier(const CommandLine& line, const AlertAnswers& answers) {
  const DataDirectory data = data_directory(line.where);
  require_directory_owner(data.path);
  std::uint64_t version = 0;
  const std::string profile = config_file_text(line.where, bundled_profile, version);
  const std::string named = read_profile_text(profile, bundled_profile).service.notifier_file;
  const std::string name = named.empty() ? default_notifier_file : bundle_name(named);
  const auto local = read_if_there(data.path / name);
  const std::string before = named.empty() ? local.value_or("") : config_file_text(line.where, name, version);
  const AlertSetup setup = set_up_alerts(data.path, before, answers, !line.json);
  if (setup.text.empty())
    throw CommandFailed(exit_usage, "nothing was set up. Enter a URL in a terminal, or pass --phone or --dead-mans-switch");
  if (named.empty() || setup.text != before || line.json) {
    if (local.value_or(before) == before) write_file_atomically(data.path / name, setup.text);
    apply_config_files(line, {{bundled_profile, named.empty() ? with_notifier(profile) : profile}, {name, setup.text}}, version,
                       "set up alerts");
  }
  if (!setup.works)
    throw CommandFailed(
        exit_failed,
        "a destination failed its test, or this node lacks its URL. Pass --phone FILE or --dead-mans-switch FILE, "
        "or run this command in a terminal");
}

void add_destination_options(Command& command, AlertArguments& arguments) {
  command.add_option("--config", arguments.config, "YAML file with the destinations and intervals (see cfg/notify.yaml)");
  command.add_option("--webhook", arguments.webhook,
                     "URL that receives each notification as a JSON POST. If the URL is a secret, use --config instead.");
  command.add_option("--command", arguments.command, "Shell command that receives each notification as text on standard input");
}

void add_notify_commands(Command app, CommandLine& line, const std::shared_ptr<AlertArguments>& arguments) {
  Command group = add_group(app, "notify", "Deliver alerts to a webhook or a command, such as apprise for Telegram or e-mail");
  group.example("tally notify run --config notify.yaml");
  Command run =
      add_account_command(group, "run",
                          "Follow the alerts of a running node and deliver them, until stopped. It retries, groups "
                          "repeats, repeats critical alerts until they end or are acknowledged, and sends a daily heartbeat.",
                          line);
  run.example("tally notify run --config notify.yaml").example("tally notify run --command 'cat >> alerts.log'");
  add_destination_options(run, *arguments);
  run.add_option("--from", arguments->from, "Where a new destination starts: start, end, an offset or a time").shows_default();
  run.add_flag("--only-on-leader", arguments->only_on_leader, "Deliver only while this node is the account's leader");
  run.add_flag("--supervised", arguments->supervised,
               "Used by tallyd: report a missing file or program in the status instead of exiting");
  run.callback([&line, arguments] {
    NotifySettings settings = notify_settings_of(*arguments);
    if (arguments->only_on_leader) settings.only_on_leader = true;
    settings.supervised = arguments->supervised;
    if (settings.supervised) std::signal(SIGPIPE, SIG_IGN);  // the log pipe closes when tallyd exits
    Where where = line.where;
    where.on_stale = nullptr;
    const StopSignal stop;
    run_notifier(where, settings, arguments->from, [&] { return stop.asked(); });
  });
  Command setup = add_account_command(
      group, "setup", "Set up and test a phone and the dead man's switch. In a cluster, run it on each node.", line);
  setup.example("tally notify setup").example("tally notify setup --phone phone.txt --dead-mans-switch switch.txt");
  add_alert_options(setup, arguments->setup);
  setup.callback([&line, arguments] { set_up_notifier(line, arguments->setup); });
  Command test =
      add_account_command(group, "test", "Send a test notification to every destination (default: those of the account)", line);
  test.example("tally notify test").example("tally notify test --config notify.yaml");
  add_destination_options(test, *arguments);
  test.add_flag("--supervised", arguments->supervised,
                "Used by the console: report a missing file or program as a failed destination");
  test.add_option("--announce-change", arguments->announcement,
                  "Used by the console: send this warning to the operators instead");
  test.callback([&line, arguments] { test_destinations(line, *arguments); });
}

}  // namespace

void add_alert_commands(Command app, CommandLine& line) {
  const auto arguments = std::make_shared<AlertArguments>();
  Command group = add_group(app, "alert", "List and acknowledge alerts");
  group.example("tally alert list").example("tally alert ack NEGATIVE_EQUITY ann");
  Command list =
      add_account_command(group, "list", "List the critical alerts that have neither ended nor been acknowledged", line);
  list.example("tally alert list").example("tally alert list --all");
  list.add_flag("--all", arguments->all, "List every alert, grouped by rule and subject");
  list.callback([&line, arguments] { list_alerts(line, *arguments); });
  Command ack = add_account_command(
      group, "ack", "Acknowledge critical alerts, which ends their reminders. It does not fix their cause or resume trading.",
      line);
  ack.example("tally alert ack NEGATIVE_EQUITY ann").example("tally alert ack --all");
  ack.add_option("RULE", arguments->rule, "Rule code of the alerts");
  ack.add_option("SUBJECT", arguments->subject, "Only the alerts about this subject, such as an investor or a product");
  ack.add_flag("--all", arguments->all, "Acknowledge every open alert");
  add_key(ack, line, arguments->key);
  ack.callback([&line, arguments] { acknowledge_alerts(line, *arguments); });
  add_notify_commands(app, line, arguments);
}

}  // namespace tally
