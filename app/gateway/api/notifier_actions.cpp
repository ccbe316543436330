// The endpoints that set up and test the phone and the dead man's switch. Secrets stay in private files of this node.
#include <boost/json.hpp>
#include <mutex>

#include "app/gateway/api/action.hpp"
#include "app/gateway/api/alert_services.hpp"
#include "app/gateway/strategies/config_snapshot.hpp"
#include "node/account/bundle/alert_change.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/config/yaml_keys.hpp"
#include "node/core/piped_process.hpp"
#include "node/storage/users/user_log.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds notifier_test_timeout{60};

struct DestinationTest {
  std::string destination;
  bool delivered = false;
  std::string error;  // without the program's output, which may contain a secret
};
BOOST_DESCRIBE_STRUCT(DestinationTest, (), (destination, delivered, error))

struct NotifierTest {
  std::vector<DestinationTest> rows;
};
BOOST_DESCRIBE_STRUCT(NotifierTest, (), (rows))

struct NotifierSummary {
  bool has_destination = false;
  bool has_dead_mans_switch = false;
};
BOOST_DESCRIBE_STRUCT(NotifierSummary, (), (has_destination, has_dead_mans_switch))

struct NotifierChange {
  std::string base{};                      // the version of the configuration that is in force
  std::string service{};                   // telegram, pushover, ntfy or healthchecks
  std::string secret{};                    // a token, a topic or a ping URL
  std::optional<std::string> recipient{};  // Telegram's chat ID, or Pushover's user key
};
BOOST_DESCRIBE_STRUCT(NotifierChange, (), (base, service, secret, recipient))

// A delivery may be slow, so only one of the console's workers waits for one.
std::unique_lock<std::mutex> notifier_turn() {
  static std::mutex running;
  std::unique_lock lock(running, std::try_to_lock);
  if (!lock) throw TryAgain("another test of the notifier is running. Try again in a moment");
  return lock;
}

NotifierTest run_notifier_test(const DataDirectory& data, const std::string& file, const std::string& announcement = "") {
  std::vector<std::string> command{
      (program_directory() / "tally").string(), "notify", "test", "--json", "--supervised", "--config", file, "--data", "."};
  if (!announcement.empty()) command.insert(command.end(), {"--announce-change", announcement});
  PipedProcess test(std::move(command), {.directory = data.path});
  boost::system::error_code invalid;
  const boost::json::value rows = boost::json::parse(test.finish("", notifier_test_timeout).output, invalid);
  if (!rows.is_array()) throw Failure("the test did not finish. Run `tally notify setup` on the node to see why");
  NotifierTest result;
  for (const boost::json::value& row : rows.get_array())
    result.rows.push_back({std::string(row.at("destination").as_string()), row.at("delivered").as_bool(),
                           std::string(row.at("cause").as_string())});
  return result;
}

HttpAnswer test_notifier(RequestContext& context) {
  const std::string file = profile_in_force(context.data, account_from_path(context)).service.notifier_file;
  if (file.empty())
    throw Denied(
        "this account has no notifier, so its alerts reach nobody. Set up a phone on the Alerts screen, or run `tally notify "
        "setup` on the node");
  const auto turn = notifier_turn();
  return json_response(run_notifier_test(context.data, file));
}

std::string notifier_text_of(const ConfigSnapshot& config) {
  const std::string& file = config.profile().service.notifier_file;
  return file.empty() ? "" : config.content(file);
}

HttpAnswer notifier_summary(RequestContext& context) {
  const std::string text = notifier_text_of(ConfigSnapshot(context));
  if (text.empty()) return json_response(NotifierSummary{});
  auto values = yaml_values(text);
  return json_response(
      NotifierSummary{values[{"destinations"}].size() > 2, values.contains(YamlPath{"deadMansSwitch", "urlFile"})});
}

void write_notifier_file(const DataDirectory& data, const std::string& name, const std::string& text) {
  const AsOwnerOf owner(data.path);
  write_private_file_atomically(data.path / name, text);
}

void require_working_url(const DataDirectory& data, bool is_switch, const std::string& url) {
  if (!is_switch && find_executable("apprise").empty())
    throw Denied("messages to a phone need apprise. Install it on this node's machine with `sudo apt install apprise`");
  const std::string secret = ".notifier-trial.key", settings = ".notifier-trial.yaml";
  const std::shared_ptr<void> remove_files(nullptr, [&](void*) {
    std::error_code ignored;
    for (const std::string& name : {secret, settings}) std::filesystem::remove(data.path / name, ignored);
  });
  write_notifier_file(data, secret, url);
  write_notifier_file(data, settings, is_switch ? with_dead_mans_switch("", secret) : with_phone("", secret, false));
  if (const DestinationTest test = run_notifier_test(data, settings).rows.at(0); !test.delivered)
    throw Denied("the test failed, so nothing was changed (" + test.error + "). Check what you entered, and this node's network");
}

// A destination that cannot be told does not prevent the change, because it may be the reason for it. Returns notes about those.
std::vector<std::string> tell_present_destinations(const RequestContext& context, bool is_switch, bool needs_approval) try {
  const std::string file = profile_in_force(context.data, account_from_path(context)).service.notifier_file;
  if (file.empty()) return {};
  const std::string text =
      "Operator " + context.who.name + " is setting up a new " + (is_switch ? "dead man's switch" : "phone for alerts") +
      " in the account " + std::string(account_from_path(context).text()) + ". It replaces any present one" +
      (needs_approval ? " when a second operator approves" : "") + ". If you did not expect this, check the console's audit log.";
  std::vector<std::string> notes;
  for (const DestinationTest& row : run_notifier_test(context.data, file, text).rows)
    if (!row.delivered) notes.push_back("The earlier destination '" + row.destination + "' could not be told of this change.");
  return notes;
} catch (const Failure&) {
  return {"The earlier destinations could not be told of this change."};
}

HttpAnswer set_up_alert_service(RequestContext& context) {
  if (context.who.by_token)
    throw Forbidden("an API token cannot change where alerts go. Log in to the console with your password");
  const auto body = parse_body<NotifierChange>(context);
  const bool is_switch = body.service == switch_service;
  const std::string url = alert_service_url(body.service, body.secret, body.recipient.value_or("")) + '\n';
  const std::string file = alert_secret_file(is_switch, body.service, url);
  if (read_if_there(context.data.path / file).value_or(url) != url)  // overwriting it would need no approval
    throw Denied("these details were replaced on the command line. To return to them, run `tally notify setup` on this node");
  const auto turn = notifier_turn();
  const ConfigSnapshot config(context, body.base);
  ConfigEdit edit{.files = files_with_alert_secret(config.profile_text(), notifier_text_of(config), file),
                  .reason = is_switch ? "set up the dead man's switch" : "set up the phone",
                  .dry_run = true,
                  .sets_up_alerts = true};
  const ConfigResult trial = config.apply(edit);
  require_working_url(context.data, is_switch, url);
  write_notifier_file(context.data, file, url);
  std::vector<std::string> notes;
  if (trial.outcome == ConfigOutcome::valid) notes = tell_present_destinations(context, is_switch, trial.needs_approval);
  edit.dry_run = false;
  ConfigResult result = config.apply(edit);
  if (!cluster_node_name(context.data).empty())
    notes.emplace_back(
        "Secrets stay on one node. Once the change is in force, enter the same details in each other node's console.");
  result.notes = std::move(notes);
  return json_response(result);
}

}  // namespace

std::vector<Action> notifier_actions() {
  return {{"GET", "/v1/accounts/{account}/notifier", "Get whether alerts have a destination and a dead man's switch",
           Access::operators_and_auditors, nullptr, api::type_of<NotifierSummary>(), notifier_summary},
          {"POST", "/v1/accounts/{account}/notifier", "Test and set the phone or the dead man's switch (not with an API token)",
           Access::operators, api::type_of<NotifierChange>(), api::type_of<ConfigResult>(), set_up_alert_service},
          {"POST", "/v1/accounts/{account}/notifier/test", "Send a test notification from this node to every destination",
           Access::operators, nullptr, api::type_of<NotifierTest>(), test_notifier}};
}

}  // namespace tally
