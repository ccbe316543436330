#include "app/commands/brokers/go_live_command.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iostream>

#include "actors/investor/investor.hpp"
#include "actors/treasury/plans/held_currencies.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "app/backtest/config/plan_file.hpp"
#include "app/broker/live_files.hpp"
#include "files/yaml_document.hpp"
#include "node/account/access/node_access.hpp"
#include "node/core/fresh_key.hpp"
#include "node/client/command_result.hpp"
#include "node/broker/live_profile.hpp"
#include "node/config/profile.hpp"
#include "node/core/checksummed_file.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/subscription_copies.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

struct GoLiveOptions {
  std::string config, to;
  bool no_subscriptions = false;
};

struct GoLivePlan {
  BrokerConfig broker;
  bool is_service = false;  // tallyd runs the broker process
  std::string profile{};
  std::map<std::filesystem::path, std::filesystem::path> files{};
  SubscriptionCopies copies{};
  std::vector<PlanFile> holding_plans{};  // no signal would invest the copies of their held parts
  std::map<InvestorId, PlanFollower> followers{};
};

// Validates all inputs before anything is written.
GoLivePlan plan_go_live(const CommandLine& line, const GoLiveOptions& options) {
  const OpenedJournal paper = open_journal(line.where);
  try {
    const auto file = profile_file(line.where.profile, data_directory(line.where).path, line.where.account);
    Profile defaults = read_profile(file);
    defaults.venue.venue = defaults.account.venue = VenueId("live");
    const bool is_service = defaults.service.runs_broker();
    GoLivePlan plan{is_service ? read_broker_config(options.config, defaults) : read_broker_config(options.config), is_service};
    plan.profile = live_profile_text(yaml_text_of(file), file.string(), plan.broker, options.to);
    const Profile live = read_profile_text(plan.profile, file.string());
    plan.files = live_account_files(data_directory(line.where), paper.account, live, options.config);
    if (options.no_subscriptions) return plan;
    const std::vector<ProductDefined>& products = live.products;
    ShardReading reading(*paper.journal, paper.account);
    const TreasuryState& treasury = reading.state<Treasury>(paper.account);
    for (const auto& [name, offered] : treasury.plans.offered)
      if (std::ranges::any_of(offered.parts, &PlanPart::is_held))
        plan.holding_plans.push_back({plan_as_written(treasury, offered), reinvestment_of(treasury.plans, name)});
    plan.followers = treasury.plans.followers;
    reading.for_each<Investor>([&](Symbol investor, const Investor::State& state) {
      for (const auto& [name, held] : state.holdings)
        if (held.source != delivery_source() &&
            std::ranges::find(products, held.product, &ProductDefined::product) == products.end())
          throw ProfileError(file.string() + " has no product " + std::string(held.product.text()) + ", which the subscription " +
                             std::string(name.text()) + " trades. Add the product, or pass --no-subscriptions");
      plan.copies.add(InvestorId(investor), state);
    });
    return plan;
  } catch (const ProfileError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
}

void print_go_live_steps(const GoLivePlan& plan, const GoLiveOptions& options) {
  const std::string data = " --data " + options.to;
  std::cout << "Created the account " << plan.broker.account.text() << " in " << options.to << " for the broker "
            << plan.broker.venue.text() << ". It has no money, positions or history.\n"
            << "Subscriptions copied without capital: " << plan.copies.subscriptions.size() << "\n"
            << "Groups copied without capital: " << plan.copies.groups.size() << "\n"
            << "Next steps (see docs/live-trading.md):\n"
            << "  1. Review the risk limits and feeds in " << DataDirectory{options.to}.profile().string() << "\n"
            << "  2. tally investor deposit NAME AMOUNT" << data << "    (only money that is at the broker)\n"
            << "  3. tally subscription " << (plan.copies.subscriptions.empty() ? "add NAME ..." : "allot NAME AMOUNT") << data
            << "\n";
  if (!plan.copies.groups.empty()) std::cout << "     tally group change NAME --capital AMOUNT" << data << "\n";
  if (plan.is_service) {
    std::cout << "  4. tally broker check" << data << "\n  5. tallyd" << data << "    (a dry run, if the money is real)\n"
              << "  6. tally broker approve --by NAME --reason TEXT" << data << "\n";
    return;
  }
  std::cout << "  4. tally broker check --config " << options.config << data << "\n"
            << "  5. tally broker " << plan.broker.broker << " --config " << options.config
            << "    (a dry run, until you pass --live)\n"
            << "  6. tallyd" << data << "\n";
}

// The account is complete without its plans, so a refusal is only reported. Returns whether the command was booked.
bool copy_plan_setting(const CommandLine& line, NodeAccess& node, const Message& command, const std::string& name) try {
  require_booked(node.submit(command, line.producer()), command);
  return true;
} catch (const std::runtime_error& error) {
  std::cerr << "The plan " << name << " was not copied: " << error.what() << '\n';
  return false;
}

void create_live_account(const CommandLine& line, const GoLiveOptions& options) {
  const DataDirectory live{options.to};
  if (std::filesystem::exists(live.path) && !(std::filesystem::is_directory(live.path) && std::filesystem::is_empty(live.path)))
    throw CommandFailed(exit_usage, options.to + " already exists and is not empty. Specify a new directory with --to.");
  const GoLivePlan plan = plan_go_live(line, options);
  make_directory(live);
  for (const auto& [name, source] : plan.files) {
    create_durable_directories((live.path / name).parent_path());
    write_private_file_atomically(live.path / name, read_file(source));
    std::filesystem::permissions(live.path / name, std::filesystem::status(source).permissions(),
                                 std::filesystem::perm_options::add);
  }
  keep_file(live.profile(), plan.profile);
  const auto node = open_node({live.path, {}});
  boost::json::array copied, groups;
  for (const AddSubscription& add : plan.copies.subscriptions) {
    require_booked(node->submit(add, line.producer()), add);
    copied.emplace_back(add.subscription.text());
  }
  for (const AddGroup& add : plan.copies.groups) {
    require_booked(node->submit(add, line.producer()), add);
    groups.emplace_back(add.group.text());
  }
  for (const ChangeSubscription& change : plan.copies.member_changes)
    require_booked(node->submit(change, line.producer()), change);
  boost::json::array plans;
  const OperatorId by("go-live");
  for (const PlanFile& offered : plan.holding_plans) {
    const std::string name(offered.name.text());
    if (!copy_plan_setting(line, *node, SetPlan{fresh_key(), by, offered}, name)) continue;
    plans.emplace_back(name);
    if (offered.reinvest)
      copy_plan_setting(line, *node, ReinvestIncome{fresh_key(), by, offered.name, reinvestment_for(*offered.reinvest)},
                        name + "'s setting `reinvest`");
    for (const auto& [investor, follower] : plan.followers)
      if (follower.plan == offered.name)
        copy_plan_setting(line, *node, FollowPlan{fresh_key(), by, investor, offered.name}, "of " + std::string(investor.text()));
  }
  if (!line.json) {
    print_go_live_steps(plan, options);
    if (!plans.empty())
      std::cout << "The plans with held parts were copied too. Skip step 3 for the investors that `tally plan list` shows.\n"
                << "Their deposits are invested when the dry run ends.\n";
    return;
  }
  print_json(boost::json::object{{"account", plan.broker.account.text()},
                                 {"venue", plan.broker.venue.text()},
                                 {"data", options.to},
                                 {"profile", live.profile().string()},
                                 {"subscriptions", std::move(copied)},
                                 {"groups", std::move(groups)},
                                 {"plans", std::move(plans)}});
}

}  // namespace

void add_go_live_command(Command broker_group, CommandLine& line) {
  Command command = add_account_command(
      broker_group, "go-live",
      "Create a live account from a paper account. The new account gets the paper account's profile, set up for the broker, and "
      "its subscriptions and groups without capital. Money, positions and history are not copied. Here --data is the paper "
      "account's directory, "
      "which is not changed.",
      line);
  command.example("tally broker go-live --config binance.yaml --data paper/data --to live/data");
  const auto options = std::make_shared<GoLiveOptions>();
  command.add_option("--config", options->config, "Broker configuration file (YAML)").required();
  command.add_option("--to", options->to, "Data directory of the live account. It must be new or empty.").required();
  command.add_flag("--no-subscriptions", options->no_subscriptions, "Do not copy the subscriptions and groups");
  command.callback([options, &line] { create_live_account(line, *options); });
}

}  // namespace tally
