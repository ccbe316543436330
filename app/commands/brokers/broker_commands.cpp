// `tally broker`: commands that run, check and repair the process that connects an account to a broker.
#include "app/commands/brokers/broker_commands.hpp"

#include <poll.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <csignal>
#include <iostream>

#include "actors/host/live/process_clock.hpp"
#include "app/broker/adapter_install.hpp"
#include "app/broker/adapters.hpp"
#include "app/broker/record_amendment.hpp"
#include "app/commands/brokers/broker_service_commands.hpp"
#include "app/commands/brokers/conformance_command.hpp"
#include "app/commands/brokers/go_live_command.hpp"
#include "app/commands/parser/parsed.hpp"
#include "app/commands/brokers/selftest_command.hpp"
#include "app/service/broker_setup.hpp"
#include "app/stop_signal.hpp"
#include "files/time_text.hpp"
#include "messages/json_codec.hpp"
#include "messages/shape.hpp"
#include "node/account/access/node_access.hpp"
#include "node/broker/broker_process.hpp"
#include "node/broker/local_checks.hpp"
#include "node/config/read_service_settings.hpp"
#include "node/core/request_fields.hpp"
#include "node/broker/external/warm_up_checks.hpp"
#include "node/storage/directory_lock.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct BrokerOptions {
  std::string config, listen, by, reason;
  bool live = false, drop_copy = false;
  std::optional<std::int64_t> next_in, next_out;
};

BrokerConfig configuration(const BrokerOptions& arguments) {
  try {
    return read_broker_config(arguments.config);
  } catch (const ProfileError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
}

std::unique_ptr<BrokerAdapter> adapter_of(const BrokerConfig& config, const DataDirectory& data) {
  try {
    return make_adapter(config, data.path);
  } catch (const ProfileError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
}

DataDirectory broker_directory(const CommandLine& line, const std::filesystem::path& configured = {}) {
  if (line.where.data) return {*line.where.data};
  if (configured.empty())
    throw CommandFailed(exit_usage,
                        "--data is required. The broker adapter needs its own data directory, separate "
                        "from the node's.");
  return {configured};
}

void print_dry_run_order(const CommandLine& line, const OrderCommanded& order, const std::string& description) {
  if (line.json)
    print_json(json::object{{"dry_run", order.order.text()}, {"would_send", description}});
  else
    std::cout << "would send " << order.order.text() << ": " << description << '\n';
  std::cout.flush();
}

void run_broker(const CommandLine& line, const std::string& broker, const BrokerOptions& arguments) {
  const BrokerConfig config = configuration(arguments);
  const DataDirectory data = broker_directory(line, config.data_directory);
  if (config.broker != broker)
    throw CommandFailed(exit_usage, arguments.config + " configures the broker '" + config.broker +
                                        "'. Run it with: tally broker " + config.broker);
  if (!arguments.live && (!arguments.by.empty() || !arguments.reason.empty()))
    throw CommandFailed(exit_usage, "--by and --reason record who approved live trading. Use them together with --live.");
  if (DirectoryLock::is_taken(data))
    throw CommandFailed(exit_busy, "`tally broker selftest` is trading this account. Wait until it has ended.");
  std::signal(SIGPIPE, SIG_IGN);  // the log may go to a pipe whose reader exits
  spdlog::set_level(spdlog::level::info);
  if (const auto warning = outdated_adapter_warning(config)) spdlog::warn("{}", *warning);
  const StopSignal stop;
  BrokerProcess::Options options{arguments.listen, arguments.live, arguments.by, arguments.reason, {}};
  options.would_send = [&](const OrderCommanded& order, const std::string& description) {
    print_dry_run_order(line, order, description);
  };
  enable_clock_check();
  const BrokerProcess process(data, config, adapter_of(config, data), options);
  if (line.json)
    print_json(json::object{{"venue", config.venue.text()},
                            {"account", config.account.text()},
                            {"address", process.address()},
                            {"live", arguments.live},
                            {"pid", ::getpid()}});
  else
    std::cout << config.venue.text() << " listens on " << process.address() << " for account " << config.account.text()
              << (arguments.live ? ". LIVE: orders are sent to the broker.\n" : ". Dry run: no orders are sent.\n");
  std::cout.flush();
  while (!stop.asked()) ::poll(nullptr, 0, 500);
}

// The check of a FIX session logs on, which would disturb the session that tallyd runs.
BrokerConfig service_config_to_check(const Where& where) {
  const DataDirectory data{*where.data};
  BrokerConfig config = service_broker_config(data, profile_to_check(data, where.profile, where.account));
  if (config.broker == "simulated")
    throw CommandFailed(exit_usage, "the simulated broker needs no check. Run `tally status` instead.");
  if (broker_kind(config.broker).repair && ControlClient::connect(data.socket()))
    throw CommandFailed(exit_usage, "tallyd is using the FIX session. Stop it first, or run `tally broker status`.");
  return config;
}

void check_broker(CommandLine line, const BrokerOptions& arguments) {
  if (arguments.config.empty()) line.where.data = data_directory(line.where).path;
  BrokerConfig config = arguments.config.empty() ? service_config_to_check(line.where) : configuration(arguments);
  std::vector<BrokerCheck> checks;
  try {
    checks =
        local_checks(config, line.where.data ? std::optional(DataDirectory{*line.where.data}) : std::nullopt, line.where.profile);
  } catch (const ProfileError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
  const auto adapter = adapter_of(config, {config.data_directory});
  const auto history_row = std::ssize(checks);
  // FIX sequence numbers are stored in the data directory.
  if (config.data_directory.empty() && broker_kind(config.broker).repair)
    checks.push_back(
        {"broker data directory", BrokerCheck::Verdict::missing, "set dataDirectory in the broker's configuration file"});
  else
    for (BrokerCheck& one : adapter->check()) checks.push_back(std::move(one));
  // An external adapter reports its traits during check(), unless it fails to start.
  const bool traits_unknown =
      !checks.empty() && checks.back().what == "adapter" && checks.back().verdict == BrokerCheck::Verdict::missing;
  if (line.where.data && !traits_unknown)
    checks.insert(checks.begin() + history_row,
                  check_trade_history(config, traits_of(config, adapter->traits()), {*line.where.data}, line.where.profile));
  if ((line.where.data || line.where.profile) && !traits_unknown) {
    const Profile profile =
        profile_to_check({line.where.data.value_or(".")}, line.where.profile, std::string(config.account.text()));
    for (BrokerCheck& one : warm_up_checks(config, profile.strategies)) checks.push_back(std::move(one));
  }
  if (const auto warning = outdated_adapter_warning(config))
    checks.push_back({"adapter version", BrokerCheck::Verdict::warning, *warning});
  static constexpr const char* verdict_labels[] = {"good", "warning", "MISSING"};
  Table table({{"CHECK"}, {"RESULT"}, {"DETAILS"}});
  json::array rows;
  std::size_t missing = 0;
  for (const auto& [what, verdict, text] : checks) {
    const char* label = verdict_labels[static_cast<std::size_t>(verdict)];
    table.row({what, label, text});
    rows.push_back(
        json::object{{"what", what}, {"verdict", verdict == BrokerCheck::Verdict::missing ? "missing" : label}, {"text", text}});
    missing += verdict == BrokerCheck::Verdict::missing;
  }
  print(line, rows, table);
  if (missing > 0)
    throw CommandFailed(exit_differs, "the broker is not ready for live trading: " + std::to_string(missing) + " of " +
                                          std::to_string(checks.size()) + " checks failed. Fix the items marked MISSING.");
}

// With --config, the operator has already stopped the broker process. Otherwise the leader briefly stops the one that it runs.
json::object amend_broker_record(const CommandLine& line, const BrokerOptions& options, json::object request) {
  request.insert({{"op", "broker_amend"}, {"by", options.by}, {"reason", options.reason}});
  if (options.config.empty()) return ask_broker_service(line, request).at("result").as_object();
  const BrokerConfig config = configuration(options);
  const DataDirectory data = broker_directory(line, config.data_directory);
  if (request.at("action") == "resolve" && !data.has_journal())
    throw CommandFailed(exit_usage, "no broker journal found in " + data.path.string() +
                                        ". Specify its directory with --data. If the directory was lost, run the broker process "
                                        "with a new one until the node has logged in, then stop it and try again");
  const auto adapter = adapter_of(config, data);
  json::object result;
  at_desk(data, config, *adapter, [&](BrokerDesk& desk) { result = amend_record(request, config, *adapter, desk); });
  return result;
}

void print_amendment(const CommandLine& line, const BrokerOptions& options, const json::object& result, const std::string& text) {
  if (line.json) return print_json(result);
  std::cout << text << (options.config.empty() ? " in a moment.\n" : " when the broker adapter starts.\n");
}

void repair_session(const CommandLine& line, const BrokerOptions& arguments) {
  json::object request{{"action", "repair"}, {"drop_copy", arguments.drop_copy}};
  if (arguments.next_in) request["next_in"] = *arguments.next_in;
  if (arguments.next_out) request["next_out"] = *arguments.next_out;
  print_amendment(line, arguments, amend_broker_record(line, arguments, request),
                  "Sequence numbers saved. The session will use them");
}

struct TradeOptions {
  std::string order, execution, quantity, price, fee, at;
};

void enter_trade(const CommandLine& line, const BrokerOptions& arguments, const TradeOptions& trade_options) {
  json::object request{{"action", "trade"},
                       {"order", trade_options.order},
                       {"execution", parsed<ExecutionId>(trade_options.execution, "EXECUTION").text()},
                       {"quantity", parsed<Quantity>(trade_options.quantity, "QUANTITY").text()},
                       {"price", parsed<Price>(trade_options.price, "PRICE").text()},
                       {"fee", parsed<Money>(trade_options.fee.empty() ? "0" : trade_options.fee, "--fee").text()}};
  try {
    request["at"] = time_of_iso(trade_options.at).ns;
  } catch (const TimeError& error) {
    throw CommandFailed(exit_usage, std::string("--at: ") + error.what());
  }
  print_amendment(line, arguments, amend_broker_record(line, arguments, request), "Trade recorded. The account will receive it");
}

void resolve_unknown_order(const CommandLine& line, const BrokerOptions& options, const std::string& order) {
  const json::object result = amend_broker_record(line, options, {{"action", "resolve"}, {"order", order}});
  print_amendment(line, options, result,
                  "Order " + text_at(result, "resolved") + " recorded as " + text_at(result, "status") + " with " +
                      text_at(result, "filled") + " filled. The account will receive this");
}

// --data is either a node's directory or that of a separately started process.
BrokerStatus broker_status_at(const CommandLine& line) {
  if (!std::filesystem::exists(ServiceDirectory(data_directory(line.where), {}).path)) return standing_of(broker_directory(line));
  BrokerStatus status;
  json_codec::read(ask_broker_service(line, {{"op", "broker_status"}}).at("status"), JsonPath(), status);
  return status;
}

std::string connection_of(const BrokerStatus& status) {
  if (!status.running) return "not running";
  const std::string since = " since " + iso_time(status.since);
  return status.connected ? "connected" + since : "NOT connected" + since + ": " + status.why;
}

void show_broker_status(const CommandLine& line) {
  const BrokerStatus status = broker_status_at(line);
  if (line.json) return print_json(json_codec::write(status));
  Table state({{"BROKER"}, {status.venue}});
  state.row({"account", std::string(status.account.text())});
  state.row({"state", connection_of(status)});
  if (status.running) state.row({"orders", status.live ? "LIVE (sent to the broker)" : "dry run (not sent)"});
  state.row({"last report", status.last_report == Time{} ? "none" : iso_time(status.last_report)});
  if (const auto& step = status.catch_up; step && !step->step.empty())
    state.row({"catching up", step->step + ", " + std::to_string(step->done) + " of " + std::to_string(step->total)});
  for (const StuckProduct& stuck : status.stuck.value_or(std::vector<StuckProduct>()))
    state.row({"stuck", std::string(stuck.product.text()) + ": " + stuck.reason});
  state.print(std::cout, on_terminal());
  Table orders(
      {{"OPEN ORDER"}, {"BROKER ORDER ID"}, {"PRODUCT"}, {"SIDE"}, {"TYPE"}, {"QUANTITY", true}, {"FILLED", true}, {"SINCE"}});
  for (const StandingOrder& order : status.orders)
    orders.row({std::string(order.order.text()),
                order.venue_order.empty() ? "not acknowledged" : std::string(order.venue_order.text()),
                std::string(order.product.text()), std::string(shape::enumerator_name(order.side)),
                std::string(shape::enumerator_name(order.type)), order.quantity.text(), order.filled.text(),
                iso_time(order.commanded_at)});
  std::cout << '\n';
  orders.print(std::cout, on_terminal());
  Table positions({{"PRODUCT"}, {"NET TRADED", true}});
  for (const VenuePosition& position : status.positions)
    positions.row({std::string(position.product.text()), position.quantity.text()});
  std::cout << '\n';
  positions.print(std::cout, on_terminal());
  Table notes({{"TIME"}, {"ALERT"}, {"SUBJECT"}, {"TEXT"}});
  for (const AlertTriggered& note : status.notes)
    notes.row({iso_time(note.at), std::string(note.rule.text()), note.subject, note.text});
  std::cout << '\n';
  notes.print(std::cout, on_terminal());
}

void add_adapter_install_command(Command broker_group, CommandLine& line) {
  Command command = broker_group.add_subcommand(
      "install",
      "Install or update the adapter ccxt, alpaca or ibkr. This needs Node.js and npm, and downloads the adapter's packages. "
      "The environment variable TALLY_ADAPTERS selects the directory (default: ~/.local/share/tallystick/adapters).");
  command.example("tally broker install ccxt");
  const auto name = std::make_shared<std::string>();
  command.add_option("ADAPTER", *name, "Adapter to install").one_of(bundled_adapters).required();
  command.add_flag("--json", line.json, "Print JSON instead of text");
  command.callback([name, &line] {
    const std::string directory = install_adapter(*name).string();
    if (line.json) return print_json(boost::json::object{{"adapter", *name}, {"directory", directory}});
    std::cout << "Installed the " << *name << " adapter in " << directory << ". Restart any broker process that uses it.\n";
  });
}

}  // namespace

void add_broker_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "broker",
                            "Run and manage broker adapters. An adapter is a separate process that connects an account to a "
                            "real broker.");
  group.example("tally broker check --config fix.yaml --data data").example("tally broker fix --config fix.yaml --data broker");
  const auto arguments = std::make_shared<BrokerOptions>();
  for (const BrokerKind& kind : broker_kinds()) {
    Command running = add_command(
        group, kind.name,
        kind.what + ". The broker adapter runs until SIGTERM or Ctrl-C. No orders are sent unless you pass --live.", line);
    const std::string start = "tally broker " + kind.name + " --config " + kind.name + ".yaml --data broker";
    running.example(start).example(start + " --live --by ada --reason 'checks passed'");
    running.add_option("--config", arguments->config, "Broker configuration file (YAML); see docs/live-trading.md").required();
    running.add_option("--listen", arguments->listen,
                       "Local HOST:PORT that the node connects to (default: from the configuration file)");
    running.add_flag("--live", arguments->live,
                     "Send orders to the broker. Without this flag, each order is printed and then rejected.");
    running.add_option("--by", arguments->by,
                       "Name of the person who approves live trading. Required the first time a data directory goes live.");
    running.add_option("--reason", arguments->reason,
                       "Reason for approving live trading, recorded together with the name in --by");
    running.callback([arguments, &line, name = kind.name] { run_broker(line, name, *arguments); });
  }
  add_broker_service_commands(group, line);
  add_go_live_command(group, line);
  Command checked =
      add_account_command(group, "check",
                          "Check whether everything is ready for live trading. Here --data is the data directory of the account's"
                          " node, and --profile selects the profile to check. Exits with code 6 if a check fails.",
                          line);
  checked.example("tally broker check").example("tally broker check --config fix.yaml --data data");
  checked.add_option("--config", arguments->config, "Broker configuration file (default: service.broker in the profile)");
  checked.callback([arguments, &line] { check_broker(line, *arguments); });
  const std::string config_help =
      "Configuration file of a broker process that you started yourself, and have stopped (default: the one that tallyd runs)";
  Command repaired =
      add_account_command(group, "repair",
                          "Set the sequence numbers of a FIX session. Use this command if the broker refuses the logon "
                          "because of a sequence mismatch.",
                          line);
  repaired.example("tally broker repair --next-in 1 --next-out 1 --by ada --reason 'broker reset the session'");
  repaired.add_option("--config", arguments->config, config_help);
  repaired.add_option("--next-in", arguments->next_in, "Next sequence number expected from the broker (default: unchanged)")
      .within(1, 2'000'000'000);
  repaired.add_option("--next-out", arguments->next_out, "Next sequence number to send (default: unchanged)")
      .within(1, 2'000'000'000);
  repaired.add_flag("--drop-copy", arguments->drop_copy, "Repair the drop copy session instead of the order session");
  repaired.add_option("--by", arguments->by, "Name to record as the author of the change").required();
  repaired.add_option("--reason", arguments->reason, "Reason to record with the change").required();
  repaired.callback([arguments, &line] { repair_session(line, *arguments); });
  Command traded = add_account_command(
      group, "trade", "Enter a fill that the broker executed but never reported. Take the details from the broker's statement.",
      line);
  traded.example(
      "tally broker trade ORDER_ID E1042 0.5 42013.5 --at 2026-01-05T14:30:00Z --by ada "
      "--reason 'on the statement'");
  const auto trade_options = std::make_shared<TradeOptions>();
  traded.add_option("ORDER", trade_options->order, "Our order id or the broker's order id").required();
  traded.add_option("EXECUTION", trade_options->execution, "The broker's execution id").required();
  traded.add_option("QUANTITY", trade_options->quantity, "Filled quantity").required();
  traded.add_option("PRICE", trade_options->price, "Fill price").required();
  traded.add_option("--at", trade_options->at, "Time of the fill, e.g. 2026-01-05T14:30:00Z").required();
  traded.add_option("--fee", trade_options->fee, "Fee in the account's currency (default: 0)");
  traded.add_option("--config", arguments->config, config_help);
  traded.add_option("--by", arguments->by, "Name to record as the author of the change").required();
  traded.add_option("--reason", arguments->reason, "Reason to record with the change").required();
  traded.callback([arguments, trade_options, &line] { enter_trade(line, *arguments, *trade_options); });
  Command resolved =
      add_account_command(group, "resolve",
                          "End an order whose state stays unknown. Confirm with the broker that it is not open, and enter "
                          "any missing fills with `tally broker trade`.",
                          line);
  resolved.example("tally broker resolve ORDER_ID --by ada --reason 'the broker never received it'");
  resolved.add_option("ORDER", trade_options->order, "Our order id").required();
  resolved.add_option("--config", arguments->config, config_help);
  resolved.add_option("--by", arguments->by, "Name to record as the author of the change").required();
  resolved.add_option("--reason", arguments->reason, "Reason to record with the change").required();
  resolved.callback([arguments, trade_options, &line] { resolve_unknown_order(line, *arguments, trade_options->order); });
  add_adapter_install_command(group, line);
  add_conformance_command(group, line);
  add_selftest_command(group, line);
  Command shown = add_account_command(group, "status", "Show an adapter's connection state, open orders and recent alerts", line);
  shown.example("tally broker status").example("tally broker status --data broker");
  shown.callback([&line] { show_broker_status(line); });
}

}  // namespace tally
