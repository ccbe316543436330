#include "app/commands/brokers/selftest_command.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <list>
#include <set>
#include <system_error>

#include "app/drill/python_module.hpp"
#include "app/service/broker_setup.hpp"
#include "node/account/access/node_access.hpp"
#include "node/broker/external/adapter_environment.hpp"
#include "node/broker/external/external_settings.hpp"
#include "node/broker/local_checks.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/core/control/line_socket.hpp"
#include "node/storage/directory_lock.hpp"
#include "persistence/rocksdb_journal.hpp"

namespace tally {
namespace {

struct SelftestOptions {
  std::string config, product, price, quantity, record, replay;
  bool keep_coins = false, nodes_stopped = false;
};

// The setup holds the keys, so it is passed in an anonymous file and not on the command line.
[[noreturn]] void become_selftest(const CommandLine& line, boost::json::object setup) {
  setup["json"] = line.json;
  setup["environment"] = boost::json::value_from(adapter_environment());
  const std::string text = boost::json::serialize(setup);
  const int file = ::memfd_create("selftest", 0);
  if (file < 0 || ::pwrite(file, text.data(), text.size(), 0) != std::ssize(text))
    throw std::system_error(errno, std::generic_category(), "cannot pass the settings to the self-test");
  drill::exec_python({drill::required_python("the self-test").string(), "-Bm", "tallystick.selftest", std::to_string(file)});
}

std::string selftest_symbol(const BrokerConfig& config, const std::string& name) {
  std::string names;
  for (const BrokerProduct& product : config.products) {
    if (name.empty() || name == product.defined.product.text() || name == product.symbol) return product.symbol;
    names.append(names.empty() ? "" : ", ").append(product.defined.product.text());
  }
  throw CommandFailed(exit_usage, "--product: the account has no product '" + name + "'. Choose one of: " + names);
}

boost::json::object selftest_setup(const BrokerConfig& config, const SelftestOptions& options) {
  if (config.broker == "simulated")
    throw CommandFailed(exit_usage,
                        "the simulated broker needs no self-test. Create a paper account with `tally init --broker`.");
  if (config.broker != "external")
    throw CommandFailed(exit_usage, "the self-test needs the adapter protocol, which the built-in '" + config.broker +
                                        "' adapter does not use. Run `tally broker check` instead" +
                                        (config.broker == "binance" ? ", or test Binance through the ccxt adapter." : "."));
  const ExternalSettings external = read_external_settings(config);
  YamlSection section = config.settings;
  return {{"adapter", section.has("adapter") ? section.value<std::string>("adapter") : ""},
          {"command", boost::json::value_from(external.command)},
          {"directory", external.directory.string()},
          {"settings", external.settings},
          {"credentials", external.credentials},
          {"currency", external.currency},
          {"simulated", external.simulated},
          {"timeout_ms", external.timeout.count()},
          {"poll_ms", external.poll.count()},
          {"order_window_ms", external.order_window.count()},
          {"symbol", selftest_symbol(config, options.product)},
          {"price", options.price},
          {"quantity", options.quantity},
          {"record", options.record},
          {"keep_coins", options.keep_coins},
          {"nodes_stopped", options.nodes_stopped}};
}

// The directories of the node and the broker process that may trade this account.
std::set<std::filesystem::path> trading_directories(const BrokerConfig& config, const Where& where) {
  std::set<std::filesystem::path> paths;
  if (where.data) paths.insert(std::filesystem::canonical(*where.data));
  if (const DataDirectory beside{config.folder / "."}; beside.has_journal())
    paths.insert(std::filesystem::canonical(beside.path));
  if (std::filesystem::exists(config.data_directory)) paths.insert(std::filesystem::canonical(config.data_directory));
  return paths;
}

// A separately started broker process needs this address, whichever directory it uses.
LineSocket occupy_broker_address(const std::string& address) try {
  LineSocket listener = LineSocket::listen_tcp(address);
  ::fcntl(listener.fd(), F_SETFD, 0);
  return listener;
} catch (const SocketError& error) {
  throw CommandFailed(exit_busy, std::string("a broker process or another self-test may be trading this account (") +
                                     error.what() + "). Stop it first.");
}

void run_selftest(const CommandLine& line, const SelftestOptions& options) try {
  if (!options.replay.empty()) {
    if (!(options.config + options.product + options.price + options.quantity + options.record).empty())
      throw CommandFailed(exit_usage, "--replay takes all its settings from the recording. Omit the other options.");
    become_selftest(line, {{"replay", options.replay}, {"adapters", std::filesystem::absolute(adapters_directory()).string()}});
  }
  Where where = line.where;
  const DataDirectory node = options.config.empty() ? data_directory(where) : DataDirectory{};
  if (options.config.empty()) where.data = node.path;
  if (where.data && !std::filesystem::is_directory(*where.data))
    throw CommandFailed(exit_usage, "there is no account in " + where.data->string() + ". Check --data, or run `tally init`.");
  const BrokerConfig config = options.config.empty()
                                  ? service_broker_config(node, profile_to_check(node, where.profile, where.account))
                                  : read_broker_config(options.config);
  boost::json::object setup = selftest_setup(config, options), peers;
  std::list<DirectoryLock> locks;
  for (const std::filesystem::path& path : trading_directories(config, where)) {
    const DataDirectory data{path};
    locks.emplace_back(data).keep_across_exec();
    if (ControlClient::connect(data.socket()) || is_journal_held(data.journal()))
      throw CommandFailed(exit_busy, "a node or its broker process is running on " + path.string() +
                                         ", and may trade this account. Stop it for the duration of the self-test.");
    if (const auto cluster = read_cluster_settings(data))
      for (const ClusterMember& member : cluster->book)
        if (!member.gone && member.name != cluster->name) peers[member.name] = cluster->reached_at(member);
  }
  const LineSocket listener = options.config.empty() ? LineSocket() : occupy_broker_address(config.listen);
  setup["peers"] = peers;
  become_selftest(line, std::move(setup));
} catch (const ProfileError& error) {
  throw CommandFailed(exit_usage, error.what());
}

}  // namespace

void add_selftest_command(Command group, CommandLine& line) {
  Command command = add_account_command(
      group, "selftest",
      "Test the node's assumptions about your broker with a few small orders in a paper account. Stop the node first. Exits "
      "with code 6 if an assumption is broken. See docs/reference/broker-selftest.md.",
      line);
  command.example("tally broker selftest")
      .example("tally broker selftest --product SPY --record alpaca.jsonl")
      .example("tally broker selftest --replay alpaca.jsonl");
  const auto options = std::make_shared<SelftestOptions>();
  command.add_option("--config", options->config, "Broker configuration file (default: service.broker in the profile)");
  command.add_option("--product", options->product,
                     "Product to trade. It must have no position or open order (default: the first)");
  command.add_option("--price", options->price, "Current price of the product, if the adapter has no quote");
  command.add_option("--quantity", options->quantity, "Size of the orders (default: the smallest that can be sold again)");
  command.add_flag("--keep-coins", options->keep_coins, "Accept and keep the coins with which a spot test network starts");
  command.add_flag("--nodes-stopped", options->nodes_stopped, "Confirm that the cluster's unreachable nodes are stopped");
  command.add_option("--record", options->record, "Store the HTTP exchange in this new file, without keys or account ids");
  command.add_option("--replay", options->replay, "Test the installed adapter against this recording, without a network");
  command.callback([options, &line] { run_selftest(line, *options); });
}

}  // namespace tally
