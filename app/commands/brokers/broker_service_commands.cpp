// The subcommands of `tally broker` for a broker process that tallyd runs: approve, dry-run, confirm and serve.
#include "app/commands/brokers/broker_service_commands.hpp"

#include <poll.h>
#include <spdlog/spdlog.h>

#include <boost/json.hpp>
#include <csignal>
#include <iostream>

#include "actors/host/live/process_clock.hpp"
#include "app/broker/adapter_install.hpp"
#include "app/broker/adapters.hpp"
#include "app/commands/investors/plan_commands.hpp"
#include "app/commands/parser/parsed.hpp"
#include "app/service/broker_setup.hpp"
#include "app/stop_signal.hpp"
#include "app/terminal_user.hpp"
#include "node/account/access/node_access.hpp"
#include "node/broker/broker_process.hpp"
#include "node/broker/external/external_adapter.hpp"
#include "node/broker/simulated_broker.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/config/read_service_settings.hpp"
#include "node/account/feeds/tape_history.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

struct BrokerServiceOptions {
  std::string by, reason, approved_venue;
  bool yes = false, is_gone = false, shares_keys = false;
};

void serve_broker(const CommandLine& line, const BrokerServiceOptions& arguments) {
  if (!line.where.account)
    throw CommandFailed(exit_usage, "this command is for tallyd. Set service.broker in the profile, and run tallyd.");
  const DataDirectory data = data_directory(line.where);
  Profile profile = profile_in_force(data, Symbol(*line.where.account));
  locate_service(profile, data);
  const BrokerConfig config = service_broker_config(data, profile);
  std::signal(SIGPIPE, SIG_IGN);
  spdlog::set_level(spdlog::level::info);
  BrokerProcess::Options options;
  options.own_user_only = true;
  std::unique_ptr<BrokerAdapter> adapter;
  if (profile.service.simulated_broker) {
    auto simulated = std::make_unique<SimulatedBroker>(profile);
    options.bars_shown = std::bind_front(&SimulatedBroker::match, simulated.get());
    adapter = std::move(simulated);
  } else {
    adapter = make_adapter(config, config.data_directory);
  }
  options.other_history = std::bind_front(tape_history, profile.feeds);
  if (auto* external = dynamic_cast<ExternalAdapter*>(adapter.get()); external && arguments.shares_keys) external->share_keys();
  const bool is_paper = traits_of(config, adapter->traits()).simulated;
  options.live = is_paper || arguments.approved_venue == config.venue.text();
  options.by = is_paper ? "tallyd" : arguments.by;
  options.reason = is_paper ? "a paper account needs no approval" : "approved in the account's journal";
  const StopSignal stop;
  if (const auto warning = outdated_adapter_warning(config)) spdlog::warn("{}", *warning);
  enable_clock_check();
  const BrokerProcess process({config.data_directory}, config, std::move(adapter), options);
  spdlog::info("listening on {}. {}", process.address(), options.live ? "Orders are sent" : "Dry run: no orders are sent");
  stop.wait();
}

// Empty if tallyd does not run the account's broker process.
std::optional<boost::json::object> served_broker_status(const CommandLine& line) try {
  return ask_broker_service(line, {{"op", "broker_status"}});
} catch (const NotFound&) {
  return std::nullopt;
}

bool reports_shared_keys(const boost::json::object& response) {
  return response.contains("shares_keys") && response.at("shares_keys").as_bool();
}

constexpr const char* shared_keys_warning =
    "The broker keys are the same as before the restore. If the old machine starts again, both will trade.";
constexpr const char* shared_keys_remedy = "Revoke the keys at the broker, and put new ones in the key file.";

// Returns whether a person has stated that the old machine is gone. Throws if they were asked, and have not.
bool ask_whether_gone(const CommandLine& line) {
  if (line.json || !is_person_typing()) return false;
  if (!reports_shared_keys(served_broker_status(line).value_or(boost::json::object{}))) return false;
  std::cout << shared_keys_warning << "\nIs it gone for good, such as wiped or destroyed? Type yes to confirm: " << std::flush;
  std::string answer;
  std::getline(std::cin, answer);
  if (answer == "yes") return true;
  throw CommandFailed(exit_failed, std::string("not confirmed. ") + shared_keys_remedy + " Then run this command again.");
}

// The change restarts the broker process. Waiting for it keeps the caller's next signal from being rejected.
void await_broker_connection(const CommandLine& line) {
  for (int tries = 0; tries < 100; ++tries, ::poll(nullptr, 0, 100))
    if (const auto served = served_broker_status(line); !served || served->at("status").at("connected").as_bool()) return;
  std::cerr << "tally: the broker is not connected yet. Run `tally status` for the reason.\n";
}

bool may_be_in_dry_run(const CommandLine& line) {
  const boost::json::value status = ask_broker_service(line, {{"op", "broker_status"}}).at("status");
  return !status.at("connected").as_bool() || !status.at("live").as_bool();
}

void add_authorization_command(Command command, CommandLine& line, boost::json::object request, const char* changed_text,
                               const char* unchanged_text) {
  const auto arguments = std::make_shared<BrokerServiceOptions>();
  command.add_option("--by", arguments->by, "Name to record as the author of the change").required();
  command.add_option("--reason", arguments->reason, "Reason to record with the change").required();
  const bool approves = request.contains("live") && request.at("live").as_bool();
  if (approves) command.add_flag("--yes", arguments->yes, "Do not ask a person at a terminal to confirm the waiting trades");
  const bool confirms = request.at("op") == "broker_confirm";
  if (confirms)
    command.add_flag("--gone", arguments->is_gone,
                     "State that the old machine can never start again, so its keys may stay in use");
  command.callback([arguments, &line, request = std::move(request), approves, confirms, changed_text, unchanged_text]() mutable {
    request["by"] = parsed<OperatorId>(arguments->by, "--by").text();
    request["reason"] = arguments->reason;
    boost::json::object result{{"changed", false}};
    if (approves && may_be_in_dry_run(line)) result["preview"] = confirm_waiting_trades(line, arguments->yes);
    if (confirms && (arguments->is_gone || ask_whether_gone(line))) request["gone"] = true;
    const boost::json::object response = ask_broker_service(line, request);
    const bool changed = response.at("changed").as_bool();
    result["changed"] = changed;
    if (line.json)
      print_json(result);
    else
      std::cout << (changed ? changed_text : unchanged_text) << '\n' << std::flush;
    if (reports_shared_keys(response)) std::cerr << "Warning: " << shared_keys_warning << ' ' << shared_keys_remedy << '\n';
    if (changed) await_broker_connection(line);
  });
}

}  // namespace

boost::json::object ask_broker_service(const CommandLine& line, const boost::json::object& request) {
  ControlClient node = running_node(data_directory(line.where), "start tallyd, which runs the broker process");
  node.about(line.where.account);
  return node.ask(request);
}

void add_broker_service_commands(Command broker_group, CommandLine& line) {
  Command approve =
      add_account_command(broker_group, "approve",
                          "End the dry run, and let tallyd send orders to a real account. It first shows the trades "
                          "that deposits and rebalances have waiting, which are then made. The approval is recorded "
                          "in the journal, so it holds on every node. A paper account needs none.",
                          line);
  approve.example("tally broker approve --by ada --reason 'the dry run looks right'");
  add_authorization_command(approve, line, {{"op", "broker_mode"}, {"live", true}},
                            "Approved. LIVE: orders are sent to the broker.", "Live trading is already approved.");

  Command dry_run = add_account_command(broker_group, "dry-run",
                                        "Revoke the approval of live trading. No further orders are sent, not even exits. "
                                        "Positions and open orders stay at the broker.",
                                        line);
  dry_run.example("tally broker dry-run --by ada --reason 'changing brokers'");
  add_authorization_command(dry_run, line, {{"op", "broker_mode"}, {"live", false}},
                            "Dry run: no orders are sent, not even exits.",
                            "Live trading was not approved, so nothing has changed.");

  Command confirm = add_account_command(broker_group, "confirm",
                                        "Confirm that the account's previous broker process has stopped for good. tallyd waits "
                                        "for this after a restore, after it has found a second copy of the account, and after "
                                        "the loss of the node that held a FIX session.",
                                        line);
  confirm.example("tally broker confirm --by ada --reason 'the keys are replaced'");
  confirm.example("tally broker confirm --gone --by ada --reason 'the old laptop is wiped'");
  add_authorization_command(confirm, line, {{"op", "broker_confirm"}}, "Confirmed. This copy of the account now uses the broker.",
                            "The account is not waiting for a confirmation.");

  Command serve = add_account_command(
      broker_group, "serve", "Run the broker process that the profile's service.broker names. tallyd starts this command itself.",
      line);
  serve.example("tally broker serve --data data --account demo");
  const auto arguments = std::make_shared<BrokerServiceOptions>();
  serve.add_option("--approved", arguments->approved_venue, "Venue for which the journal approves live trading");
  serve.add_option("--by", arguments->by, "Name of the person who approved it");
  serve.add_flag("--shared-keys", arguments->shares_keys, "Delay entries, because an earlier copy of the account has these keys");
  serve.callback([arguments, &line] { serve_broker(line, *arguments); });
}

}  // namespace tally
