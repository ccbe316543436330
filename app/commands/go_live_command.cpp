#include "app/commands/go_live_command.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iostream>

#include "actors/subscription/subscription.hpp"
#include "files/yaml_document.hpp"
#include "node/access/node_access.hpp"
#include "node/answers/command_result.hpp"
#include "node/broker/live_profile.hpp"
#include "node/config/profile.hpp"
#include "node/core/checksummed_file.hpp"
#include "node/core/fresh_key.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

struct GoLiveOptions {
  std::string config, to;
  bool no_subscriptions = false;
};

struct GoLivePlan {
  BrokerConfig broker;
  std::string profile;
  std::vector<AddSubscription> subscriptions;  // without capital
};

std::vector<AddSubscription> paper_subscriptions_of(const OpenedJournal& paper) {
  std::vector<AddSubscription> found;
  ShardReading(*paper.journal, paper.account).for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    if (state.investor.empty()) return;
    found.push_back({fresh_key(), SubscriptionId(name), state.investor, state.source, state.product, {}, state.terms});
    found.back().entry = state.entry;
  });
  return found;
}

// Everything that can fail because of the inputs fails here, before anything is written.
GoLivePlan plan_go_live(const CommandLine& line, const GoLiveOptions& options) {
  const OpenedJournal paper = open_journal(line.where);
  try {
    GoLivePlan plan{read_broker_config(options.config), {}, {}};
    const auto file = profile_file(line.where.profile, data_directory(line.where).path, line.where.account);
    read_profile(file);  // checks the file's checksum
    plan.profile = live_profile_text(yaml_text_of(file), file.string(), plan.broker, options.to);
    if (!options.no_subscriptions) plan.subscriptions = paper_subscriptions_of(paper);
    const std::vector<ProductDefined> products = read_profile_text(plan.profile, file.string()).products;
    for (const AddSubscription& add : plan.subscriptions)
      if (std::ranges::find(products, add.product, &ProductDefined::product) == products.end())
        throw ProfileError(file.string() + " has no product " + std::string(add.product.text()) + ", which the subscription " +
                           std::string(add.subscription.text()) + " trades. Add the product, or pass --no-subscriptions");
    return plan;
  } catch (const ProfileError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
}

void print_go_live_steps(const GoLivePlan& plan, const GoLiveOptions& options) {
  const std::string data = " --data " + options.to;
  std::cout << "Created the account " << plan.broker.account.text() << " in " << options.to << " for the broker "
            << plan.broker.venue.text() << ". It has no money, positions or history.\n"
            << "Subscriptions copied without capital: " << plan.subscriptions.size() << "\n"
            << "Next steps (see docs/live-trading.md):\n"
            << "  1. Review the risk limits and feeds in " << DataDirectory{options.to}.profile().string() << "\n"
            << "  2. tally investor deposit NAME AMOUNT" << data << "    (only money that is at the broker)\n"
            << "  3. tally subscription " << (plan.subscriptions.empty() ? "add NAME ..." : "allot NAME AMOUNT") << data << "\n"
            << "  4. tally broker check --config " << options.config << data << "\n"
            << "  5. tally broker " << plan.broker.broker << " --config " << options.config
            << "    (a dry run, until you pass --live)\n"
            << "  6. tallyd" << data << "\n";
}

void create_live_account(const CommandLine& line, const GoLiveOptions& options) {
  const DataDirectory live{options.to};
  if (std::filesystem::exists(live.path) && !(std::filesystem::is_directory(live.path) && std::filesystem::is_empty(live.path)))
    throw CommandFailed(exit_usage, options.to + " already exists and is not empty. Specify a new directory with --to.");
  const GoLivePlan plan = plan_go_live(line, options);
  make_directory(live);
  keep_file(live.profile(), plan.profile);
  const auto node = open_node({live.path, {}});
  boost::json::array copied;
  for (const AddSubscription& add : plan.subscriptions) {
    require_booked(node->submit(add, line.producer()), add);
    copied.emplace_back(add.subscription.text());
  }
  if (!line.json) return print_go_live_steps(plan, options);
  print_json(boost::json::object{{"account", plan.broker.account.text()},
                                 {"venue", plan.broker.venue.text()},
                                 {"data", options.to},
                                 {"profile", live.profile().string()},
                                 {"subscriptions", std::move(copied)}});
}

}  // namespace

void add_go_live_command(Command broker_group, CommandLine& line) {
  Command command = add_account_command(
      broker_group, "go-live",
      "Create a live account from a paper account. The new account gets the paper account's profile, set up for the broker, and "
      "its "
      "subscriptions without capital. Money, positions and history are not copied. Here --data is the paper account's directory, "
      "which is not changed.",
      line);
  command.example("tally broker go-live --config binance.yaml --data paper/data --to live/data");
  const auto options = std::make_shared<GoLiveOptions>();
  command.add_option("--config", options->config, "Broker configuration file (YAML)").required();
  command.add_option("--to", options->to, "Data directory of the live account. It must be new or empty.").required();
  command.add_flag("--no-subscriptions", options->no_subscriptions, "Do not copy the subscriptions");
  command.callback([options, &line] { create_live_account(line, *options); });
}

}  // namespace tally
