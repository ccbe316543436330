#include "app/commands/operations/init_command.hpp"

#include <boost/json.hpp>
#include <iostream>

#include "app/installation/installed_service.hpp"
#include "app/noun_count.hpp"
#include "app/setup/account_setup.hpp"
#include "node/account/access/node_access.hpp"
#include "node/core/shell_word.hpp"

namespace tally {
namespace {

void print_first_subscriptions(const CreatedAccount& created) {
  const AccountPlan& plan = created.plan;
  const auto print_heading = [&](const auto& add, std::string_view products) -> const EntryStops& {
    const ChosenStrategy& chosen = *std::ranges::find(plan.strategies, add.source.text(), &ChosenStrategy::name);
    std::cout << "  " << add.investor.text() << " follows " << add.source.text() << " on " << products << " with "
              << add.capital.text() << ' ' << plan.currency() << ", on " << chosen.anchor << " bars.\n    ";
    return chosen.stops;
  };
  for (const AddSubscription& one : created.subscriptions.single) {
    const EntryStops& stops = print_heading(one, one.product.text());
    std::cout << entry_size_text(one.capital, one.terms, stops, plan.currency()) << '\n';
  }
  for (const AddGroup& group : created.subscriptions.groups) {
    const EntryStops& stops = print_heading(group, noun_count(group.products.size(), "product"));
    const Money slot = whole_units(Money::from_units(group.capital.units() / group.slots), one_cent).whole;
    std::cout << "The group " << group.group.text() << " has " << noun_count(group.slots, "slot") << " of " << slot.text() << ' '
              << plan.currency() << ". " << entry_size_text(slot, group.terms, stops, plan.currency()) << '\n';
  }
  for (const ChosenStrategy& chosen : plan.strategies)
    if (chosen.ranks && !chosen.slots)
      std::cout << "  The capital of a product is idle while " << chosen.name
                << " does not hold it. With --slots, they share it.\n";
}

void print_created_account(const CommandLine& line, const CreatedAccount& created) {
  const AccountPlan& plan = created.plan;
  const DataDirectory data = data_directory(line.where);
  const bool real = !plan.survey.simulated;
  if (line.json) {
    boost::json::array names;
    for (const AddSubscription& subscription : created.subscriptions.single) names.emplace_back(subscription.subscription.text());
    for (const AddGroup& group : created.subscriptions.groups)
      for (const ProductId product : group.products) names.emplace_back(member_of_group(group.group, product).text());
    return print_json(boost::json::object{{"account", plan.account.text()},
                                          {"data", data.path.string()},
                                          {"profile", data.profile().string()},
                                          {"mode", real ? "dry_run" : "paper"},
                                          {"subscriptions", std::move(names)}});
  }
  std::cout << "Created the account " << plan.account.text() << " in " << data.path.string() << ": "
            << (real ? "REAL MONEY" : "paper trading") << (plan.broker ? " at " + plan.broker->venue() : " on synthetic prices")
            << ".\n";
  print_first_subscriptions(created);
  std::cout << created.plan_summary;
  const std::string where = line.where.data ? " --data " + shell_word(data.path) : "";
  const FirstLimits limits = first_limits(plan);
  std::cout << "  A daily loss of " << limits.daily_loss_percent << " % pauses entries for the day, and "
            << (limits.drawdown_percent < 100
                    ? "a drawdown of " + std::to_string(limits.drawdown_percent) + " % halts them until you resume.\n"
                    : "no drawdown halts them.\n")
            << "  The exposure may reach " << (limits.exposure == 2 ? "twice" : std::to_string(limits.exposure) + " times")
            << " the equity. You can change these limits in " << data.profile().string() << ".\n"
            << "  To see what they cost, run `tally backtest --data " << data.path.string() << " --bars PRODUCT=FILE`.\n";
  if (!real && plan.broker && plan.broker->config(data.path).broker == "external")
    std::cout << "To test the broker with a few small orders, run `tally broker selftest" << where << "` first.\n";
  const bool for_package = data.path == package_service_directory;
  std::cout << "Start it with `" << (for_package ? "sudo systemctl enable --now tallyd" : "tallyd" + where)
            << "`, and check it with `tally status" << where << "`.\n";
  if (!for_package && !personal_service(invoking_user()))
    std::cout << "To run it from every boot, use `tally service install" << where << "`.\n";
  if (real) std::cout << "It sends no orders until you run `tally broker approve --by NAME --reason TEXT" << where << "`.\n";
  if (!plan.offered) return;
  if (created.has_opening_balances)
    std::cout << "Then invest by the plan with `tally investor rebalance " << plan.investor.text() << where << "`.\n";
  else
    std::cout << "The plan invests the deposit once " << (real ? "you have approved trading" : "the account runs")
              << " and the market is open.\n";
}

}  // namespace

void add_init_command(Command app, CommandLine& line) {
  Command command =
      app.add_subcommand("init",
                         "Create an account with a broker, a strategy or a plan, and a first investor. In a terminal, it asks "
                         "for what you do not pass as an option: five questions for synthetic prices, and more for a broker. If "
                         "it fails, it creates no account, and you can run it again. Then start tallyd.");
  command.example("tally init")
      .example("tally init --plan weights.csv")
      .example("tally init --broker alpaca --keys keys.yaml --product SPY,QQQ --strategy breakout --yes");
  const auto answers = std::make_shared<SetupAnswers>();
  command.add_option("--broker", answers->broker,
                     std::string(broker_choices) + ", or an adapter's broker file (default: none, which uses synthetic prices)");
  command.add_option("--money", answers->money, "Kind of account at the broker. Real money starts as a dry run (default: paper)")
      .one_of({"paper", "real"});
  command.add_option("--keys", answers->keys, "Private file with the broker's keys, as `name: value` lines (default: a prompt)");
  command.add_option("--setting", answers->settings, "Setting of the adapter as KEY=VALUE, such as feed=sip. Repeatable.");
  add_as_typed(command, line);
  command.add_flag("--fractional", answers->fractional, "Trade fractional shares at Alpaca. The account is then long-only.");
  command.add_option("--product", answers->products, "The broker's symbol, or NAME=SYMBOL. Repeatable, or separated by commas.");
  command.add_option("--strategy", answers->strategies,
                     "Strategy file or bundled example. Append =PRODUCT,... unless it trades all products. Repeatable.");
  command.add_option("--plan", answers->plan_file,
                     "Plan file, or CSV table of product and weight. The account gets its products and limits that fit it, and "
                     "the first investor follows it.");
  command.add_flag("--reinvest", answers->reinvest, "Let the plan invest dividends and interest like deposits");
  command.add_option("--investor", answers->investor,
                     "Name of the first investor (default: me, or the only one in --opening-balances)");
  command.add_option("--deposit", answers->deposit, "Their deposit (default: the cash at the broker, or else 100000)");
  command.add_option(
      "--opening-balances", answers->opening_balances,
      "CSV file with the owners of the broker's cash and positions, or `all` if the first investor owns everything");
  command.add_option("--capital", answers->capital, "How much of the investor's cash to invest, or `all` (default: half)");
  command.add_option("--slots", answers->slots,
                     "Let a strategy's products share their capital in a group with this many positions, or `none` (default: "
                     "none, but a strategy that ranks its products gets a group in a terminal)");
  command.add_option("--risk", answers->risk,
                     "Fraction of the capital that an entry risks at its stop. 1 invests all of it (default: as in a backtest, "
                     "0.01 if every entry has a stop ratio, or else 1)");
  command.add_option(
      "--stop-multiple", answers->protection.stop_multiple,
      "Protect positions with stop orders, at this multiple of each entry's stop ratio. 2 is recommended (default: none)");
  command.add_option("--close-out", answers->protection.close_out,
                     "yes closes an investor's short and leveraged positions before their equity is gone (default: no)");
  command.add_option("--guarantor", answers->protection.guarantor,
                     "Investor who bears another's shortfall first (default: none)");
  command.add_option("--share-shortfall", answers->protection.share_shortfall,
                     "yes lets all investors share a shortfall. With several investors, shorts and leverage need one of these "
                     "three options (default: no)");
  command.add_option("--by", line.by, "Operator who gives these standing instructions (default: $USER)");
  command.add_option("--backup", answers->backup.folder, "Folder for automatic backups, on another disk (default: none)");
  command.add_option(recovery_key_option, answers->backup.key_file, recovery_key_help);
  add_alert_options(command, answers->alerts);
  command.add_option("--account", answers->account, "Name of the account").shows_default();
  command.add_option("--data", line.where.data, "Data directory to create (default: data)");
  command.add_flag("--no-console", answers->no_console, "Do not let tallyd serve the web console");
  command.add_flag("--yes", answers->yes, "Accept the defaults without asking");
  command.add_flag("--json", line.json, "Print JSON instead of text");
  command.callback([answers, &line] { print_created_account(line, set_up_account(line, *answers)); });
}

}  // namespace tally
