#include "app/commands/broker_commands.hpp"

#include <poll.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <csignal>
#include <iostream>

#include "app/broker/adapters.hpp"
#include "app/commands/parsed.hpp"
#include "app/stop_signal.hpp"
#include "files/time_text.hpp"
#include "messages/json_codec.hpp"
#include "messages/shape.hpp"
#include "node/broker/broker_process.hpp"
#include "node/broker/local_checks.hpp"
#include "node/broker/missed_trade.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct BrokerOptions {
  std::string config, listen, by, reason;
  bool live = false, drop_copy = false;
  std::optional<std::int64_t> next_in, next_out;
};

BrokerConfig configuration(const BrokerOptions& asked) {
  try {
    return read_broker_config(asked.config);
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
  if (configured.empty()) throw CommandFailed(exit_usage, "--data DIR: a broker has a data directory of its own");
  return {configured};
}

void tell_dry_run(const CommandLine& line, const OrderCommanded& order, const std::string& words) {
  if (line.json)
    print_json(json::object{{"dry_run", order.order.text()}, {"would_send", words}});
  else
    std::cout << "would send " << order.order.text() << ": " << words << '\n';
  std::cout.flush();
}

void run_broker(const CommandLine& line, const std::string& broker, const BrokerOptions& asked) {
  const BrokerConfig config = configuration(asked);
  const DataDirectory data = broker_directory(line, config.data_directory);
  if (config.broker != broker)
    throw CommandFailed(exit_usage, asked.config + " is of the broker '" + config.broker + "': tally broker " + config.broker);
  if (!asked.live && (!asked.by.empty() || !asked.reason.empty()))
    throw CommandFailed(exit_usage, "--by and --reason are the word that orders may leave: they go with --live");
  std::signal(SIGPIPE, SIG_IGN);  // its log may go through a pipe whose reader ends
  spdlog::set_level(spdlog::level::info);
  const StopSignal stop;
  BrokerProcess::Options options{asked.listen, asked.live, asked.by, asked.reason, {}};
  options.would_send = [&](const OrderCommanded& order, const std::string& words) { tell_dry_run(line, order, words); };
  const BrokerProcess process(data, config, adapter_of(config, data), options);
  if (line.json)
    print_json(json::object{{"venue", config.venue.text()},
                            {"account", config.account.text()},
                            {"address", process.address()},
                            {"live", asked.live},
                            {"pid", ::getpid()}});
  else
    std::cout << config.venue.text() << " listens on " << process.address() << " for account " << config.account.text()
              << (asked.live ? "; LIVE: orders leave\n" : "; a dry run: nothing leaves\n");
  std::cout.flush();
  while (!stop.asked()) ::poll(nullptr, 0, 500);
}

void check_broker(const CommandLine& line, const BrokerOptions& asked) {
  const BrokerConfig config = configuration(asked);
  std::vector<BrokerCheck> checks;
  try {
    checks = local_checks(config, line.where.data ? std::optional(DataDirectory{*line.where.data}) : std::nullopt);
  } catch (const ProfileError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
  const auto adapter = adapter_of(config, {config.data_directory});
  if (config.data_directory.empty() && broker_kind(config.broker).repair)  // a session's numbers lie there
    checks.push_back(
        {"the broker's directory", BrokerCheck::Verdict::missing, "say in the file where it is: dataDirectory: DIR"});
  else
    for (BrokerCheck& one : adapter->check()) checks.push_back(std::move(one));
  static constexpr const char* words[] = {"good", "warning", "MISSING"};
  Table table({{"WHAT"}, {"VERDICT"}, {"FOUND"}});
  json::array rows;
  std::size_t missing = 0;
  for (const auto& [what, verdict, text] : checks) {
    const char* word = words[static_cast<std::size_t>(verdict)];
    table.row({what, word, text});
    rows.push_back(
        json::object{{"what", what}, {"verdict", verdict == BrokerCheck::Verdict::missing ? "missing" : word}, {"text", text}});
    missing += verdict == BrokerCheck::Verdict::missing;
  }
  print(line, rows, table);
  if (missing > 0) throw CommandFailed(exit_differs, std::to_string(missing) + " things are missing");
}

// The numbers of a session belong to its process: it must not run.
void repair_session(const CommandLine& line, const BrokerOptions& asked) {
  const BrokerConfig config = configuration(asked);
  const DataDirectory data = broker_directory(line, config.data_directory);
  const auto adapter = adapter_of(config, data);
  const BrokerKind& kind = broker_kind(config.broker);
  if (!kind.repair) throw CommandFailed(exit_usage, "sessions with " + kind.name + " have no numbers to repair");
  const auto number = [](const std::optional<std::int64_t>& said) {
    return said ? std::optional(static_cast<int>(*said)) : std::nullopt;
  };
  const SessionRepair repair{number(asked.next_in), number(asked.next_out), asked.drop_copy, asked.by, asked.reason};
  std::optional<std::string> refusal;
  at_desk(data, config, *adapter, [&](BrokerDesk& desk) { refusal = kind.repair(*adapter, repair, desk); });
  if (refusal) throw CommandFailed(exit_failed, *refusal);
  if (line.json)
    print_json(json::object{{"repaired", true}});
  else
    std::cout << "The session goes on with these numbers when the broker is started.\n";
}

struct TradeOptions {
  std::string order, execution, quantity, price, fee, at;
};

void enter_trade(const CommandLine& line, const BrokerOptions& asked, const TradeOptions& said) {
  const BrokerConfig config = configuration(asked);
  const DataDirectory data = broker_directory(line, config.data_directory);
  MissedTrade trade;
  trade.order = said.order;
  trade.execution = parsed<ExecutionId>(said.execution, "EXECUTION");
  trade.quantity = parsed<Quantity>(said.quantity, "QUANTITY");
  trade.price = parsed<Price>(said.price, "PRICE");
  if (!said.fee.empty()) trade.fee = parsed<Money>(said.fee, "--fee");
  try {
    trade.at = time_of_iso(said.at);
  } catch (const TimeError& error) {
    throw CommandFailed(exit_usage, std::string("--at: ") + error.what());
  }
  trade.by = asked.by;
  trade.reason = asked.reason;
  std::optional<std::string> refusal;
  const auto adapter = adapter_of(config, data);
  at_desk(data, config, *adapter, [&](BrokerDesk& desk) { refusal = enter_missed_trade(trade, desk); });
  if (refusal) throw CommandFailed(exit_failed, *refusal);
  if (line.json)
    print_json(json::object{{"entered", said.execution}});
  else
    std::cout << "On record. The account hears of it when the broker is started.\n";
}

std::string connection_of(const BrokerStatus& standing) {
  if (!standing.running) return "does not run";
  const std::string since = " since " + iso_time(standing.since);
  return standing.connected ? "connected" + since : "NOT connected" + since + ": " + standing.why;
}

void show_standing(const CommandLine& line) {
  const BrokerStatus standing = standing_of(broker_directory(line));
  if (line.json) return print_json(json_codec::write(standing));
  Table state({{"BROKER"}, {standing.venue}});
  state.row({"account", std::string(standing.account.text())});
  state.row({"state", connection_of(standing)});
  if (standing.running) state.row({"orders", standing.live ? "LIVE: they leave" : "a dry run: none leaves"});
  state.row({"last report", standing.last_report == Time{} ? "none" : iso_time(standing.last_report)});
  state.print(std::cout, on_terminal());
  Table orders(
      {{"OPEN ORDER"}, {"AT THE BROKER"}, {"PRODUCT"}, {"SIDE"}, {"TYPE"}, {"QUANTITY", true}, {"FILLED", true}, {"SINCE"}});
  for (const StandingOrder& order : standing.orders)
    orders.row({std::string(order.order.text()),
                order.venue_order.empty() ? "not answered" : std::string(order.venue_order.text()),
                std::string(order.product.text()), std::string(shape::enumerator_name(order.side)),
                std::string(shape::enumerator_name(order.type)), order.quantity.text(), order.filled.text(),
                iso_time(order.commanded_at)});
  std::cout << '\n';
  orders.print(std::cout, on_terminal());
  Table positions({{"PRODUCT"}, {"TRADED HERE", true}});
  for (const VenuePosition& position : standing.positions)
    positions.row({std::string(position.product.text()), position.quantity.text()});
  std::cout << '\n';
  positions.print(std::cout, on_terminal());
  Table notes({{"AT"}, {"NOTE"}, {"OF"}, {"TEXT"}});
  for (const AlertTriggered& note : standing.notes)
    notes.row({iso_time(note.at), std::string(note.rule.text()), note.subject, note.text});
  std::cout << '\n';
  notes.print(std::cout, on_terminal());
}

}  // namespace

void add_broker_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "broker", "A real broker, in a process of its own, which an account reaches as it does a venue");
  const auto asked = std::make_shared<BrokerOptions>();
  for (const BrokerKind& kind : broker_kinds()) {
    Command running =
        add_command(group, kind.name, kind.what + ", until SIGTERM or Ctrl-C. A dry run, unless --live is said", line);
    running.add_option("--config", asked->config, "YAML file: see docs/live-trading.md").required();
    running.add_option("--listen", asked->listen, "HOST:PORT of this machine (default: as the file says)");
    running.add_flag("--live", asked->live, "Orders leave. Left out, what would be sent is printed, and every order refused");
    running.add_option("--by", asked->by, "Who says that orders may leave; needed once a data directory");
    running.add_option("--reason", asked->reason, "Why; with --by");
    running.callback([asked, &line, name = kind.name] { run_broker(line, name, *asked); });
  }
  Command checked =
      add_command(group, "check", "What is missing before orders may leave; --data is the directory of the account's node", line);
  checked.add_option("--config", asked->config, "YAML file of the broker").required();
  checked.callback([asked, &line] { check_broker(line, *asked); });
  Command repaired = add_command(
      group, "repair", "Set the numbers of a session that the other side refuses, on record; the broker must not run", line);
  repaired.add_option("--config", asked->config, "YAML file of the broker").required();
  repaired.add_option("--next-in", asked->next_in, "The broker's next number (default: it stays)").within(1, 2'000'000'000);
  repaired.add_option("--next-out", asked->next_out, "Our next number (default: it stays)").within(1, 2'000'000'000);
  repaired.add_flag("--drop-copy", asked->drop_copy, "Of the session that only listens");
  repaired.add_option("--by", asked->by, "Who says so").required();
  repaired.add_option("--reason", asked->reason, "Why").required();
  repaired.callback([asked, &line] { repair_session(line, *asked); });
  Command traded = add_command(
      group, "trade", "Enter a trade that the broker made and does not tell, from its statement; the broker must not run", line);
  const auto said = std::make_shared<TradeOptions>();
  traded.add_option("ORDER", said->order, "The order, by its own id or the broker's name for it").required();
  traded.add_option("EXECUTION", said->execution, "The broker's id of the trade").required();
  traded.add_option("QUANTITY", said->quantity, "How much was traded").required();
  traded.add_option("PRICE", said->price, "At which price").required();
  traded.add_option("--at", said->at, "When, e.g. 2026-01-05T14:30:00Z").required();
  traded.add_option("--fee", said->fee, "What it cost, in the account's currency (default: nothing)");
  traded.add_option("--config", asked->config, "YAML file of the broker").required();
  traded.add_option("--by", asked->by, "Who says so").required();
  traded.add_option("--reason", asked->reason, "Why").required();
  traded.callback([asked, said, &line] { enter_trade(line, *asked, *said); });
  Command shown =
      add_command(group, "status", "Connected since when, orders that are open, the last report, the newest notes", line);
  shown.callback([&line] { show_standing(line); });
}

}  // namespace tally
