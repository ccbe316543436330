// tally allocate: an investor's capital over the strategies that they follow, by the scoreboard's weights.
#include "app/commands/investors/allocate_command.hpp"

#include <boost/json.hpp>

#include <iostream>

#include "actors/risk_authority/exposure.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/subscription/subscription.hpp"
#include "app/commands/accounting/currency_unit.hpp"
#include "app/commands/submit.hpp"
#include "messages/money_text.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/fresh_key.hpp"
#include "node/views/paper/allocation.hpp"
#include "node/views/account_books.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/statement.hpp"
#include "node/views/table_source.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct AllocateAsked {
  std::string investor;
  bool budgets = false;
  bool apply = false;
};

std::map<SignalSourceId, Ratio> weights_now(const CommandLine& line, const OpenedJournal& opened) {
  std::map<SignalSourceId, Ratio> weights;
  table_source(tables::Row(tables::StrategyWeightsLatest{}).index(), line.where)
      ->catch_up(opened, [&](const tables::Change& change) {
        if (const auto* weight = std::get_if<tables::StrategyWeightsLatest>(&change.row))
          weights[weight->strategyId] = weight->weight;
      });
  return weights;
}

CommandFailed no_weight_yet(const std::string& which) {
  return CommandFailed(exit_not_found,
                       "no " + which + " has a weight yet. The scoreboard needs a full day of signals to assign one.");
}

struct CapitalPlan {
  std::vector<AllocationRow> rows;
  Money unit;
};

CapitalPlan planned(const CommandLine& line, InvestorId investor) {
  const OpenedJournal opened = open_journal(line.where);
  const AccountStatement statement = present_statement(opened, line.where);
  const auto theirs = std::ranges::find(statement.investors, investor, &InvestorStatement::investor);
  ShardReading reading(*opened.journal, opened.account);
  std::vector<Allotted> subscriptions;
  if (theirs != statement.investors.end())
    for (const SubscriptionStatement& one : theirs->subscriptions) {
      Subscription::State state = reading.state<Subscription>(one.subscription.symbol());
      state.price = one.mark.value_or(state.price);
      subscriptions.push_back({one.subscription, one.source, one.virtual_capital, free_cash(state)});
    }
  if (subscriptions.empty())
    throw CommandFailed(exit_not_found, "investor '" + std::string(investor.text()) +
                                            "' has no subscriptions. Add one with `tally subscription add`.");
  const auto weights = weights_now(line, opened);
  const Money unit = account_books(*opened.journal, opened.account, {}).account.minimum_unit;
  std::vector<AllocationRow> rows = allocation_of(subscriptions, weights, unit);
  if (rows.empty())
    throw no_weight_yet("strategy that this investor follows");
  return {std::move(rows), unit};
}

template <class Move>
void move(const CommandLine& line, NodeAccess& node, InvestorId investor, const AllocationRow& row, Money amount) {
  if (amount == Money{}) return;
  Move command;
  command.key = fresh_key();   // asked again, it moves what is left to be moved
  command.investor = investor;
  command.subscription = row.subscription;
  command.amount = amount;
  try {
    require_booked(node.submit(command, line.producer()), command);
  } catch (const CommandFailed& failed) {
    throw CommandFailed(failed.code, std::string(row.subscription.text()) + ": " + failed.what());
  }
}

struct BudgetRow {
  SignalSourceId source;
  std::optional<Ratio> was;
  Ratio weight;
  std::optional<Money> budget;      // none: the gross exposure has no limit
  std::optional<Money> exposed;     // none: nobody asks by source yet
};

struct BudgetPlan {
  std::vector<BudgetRow> rows;
  bool on = false;
  Money unit;
};

// Reads the journal and lets go of it.
BudgetPlan planned_budgets(const CommandLine& line) {
  const OpenedJournal opened = open_journal(line.where);
  const auto weights = weights_now(line, opened);
  if (weights.empty()) throw no_weight_yet("strategy");
  ShardReading reading(*opened.journal, opened.account);
  const RiskState& state = reading.state<RiskAuthority>(opened.account);
  BudgetPlan plan{{}, state.budgets_on, currency_unit(opened)};
  for (const auto& [source, weight] : weights) {
    BudgetRow row{source, {}, weight, {}, {}};
    if (const auto before = state.budgets.find(source); before != state.budgets.end()) row.was = before->second;
    if (const auto limit = gross_limit(state)) row.budget = share_of(*limit, weight);
    if (asks_by_source(state)) row.exposed = exposed_of(state, source);
    plan.rows.push_back(row);
  }
  return plan;
}

// Every strategy's weight as its source's budget. Budgets of sources without a weight stay as they are.
void allocate_budgets(const CommandLine& line, const AllocateAsked& asked) {
  if (!asked.investor.empty()) throw CommandFailed(exit_usage, "--budgets sets risk budgets for the whole account, so it cannot "
      "be combined with an INVESTOR. Omit one of them.");
  const BudgetPlan plan = planned_budgets(line);
  const auto text = [](const auto& value) { return value ? value->text() : std::string("none"); };
  ChangeBudgets command{fresh_key(), parsed<OperatorId>(line.by, "--by")};
  Table table({{"SOURCE"}, {"OLD WEIGHT", true}, {"WEIGHT", true}, {"BUDGET", true}, {"NOTIONAL", true}});
  json::array out;
  for (const BudgetRow& row : plan.rows) {
    if (row.was != row.weight) command.budgets.push_back({row.source, row.weight});
    const std::string exposed = row.exposed ? row.exposed->text() : "-";
    table.row({std::string(row.source.text()), text(row.was), row.weight.text(),
               row.budget ? money_text(*row.budget, plan.unit) : "none",
               row.exposed ? money_text(*row.exposed, plan.unit) : "-"});
    out.push_back(json::object{{"source", row.source.text()},
                               {"was", text(row.was)},
                               {"weight", row.weight.text()},
                               {"budget", text(row.budget)},
                               {"notional", exposed}});
  }
  print(line, json::object{{"on", plan.on}, {"apply", asked.apply}, {"rows", std::move(out)}}, table);
  if (!line.json && !plan.on) std::cout << "Budgets are not enforced. To enforce them, run: tally risk budget --on\n";
  if (!asked.apply || command.budgets.empty()) return;
  const auto node = open_account(line.where);
  require_booked(node->submit(command, line.producer()), command);
}

void allocate(const CommandLine& line, const AllocateAsked& asked) {
  if (asked.budgets) return allocate_budgets(line, asked);
  if (asked.investor.empty()) throw CommandFailed(exit_usage, "nothing to allocate. Specify an INVESTOR or --budgets.");
  const auto investor = parsed<InvestorId>(asked.investor, "INVESTOR");
  const CapitalPlan plan = planned(line, investor);
  const std::vector<AllocationRow>& rows = plan.rows;
  Table table(
      {{"SUBSCRIPTION"}, {"SOURCE"}, {"WEIGHT", true}, {"CAPITAL", true}, {"TARGET", true}, {"RELEASE", true}, {"ALLOT", true}});
  json::array out;
  for (const AllocationRow& row : rows) {
    table.row({std::string(row.subscription.text()), std::string(row.source.text()), row.weight.text(),
               money_text(row.capital, plan.unit), money_text(row.target, plan.unit), money_text(row.release, plan.unit),
               money_text(row.allot, plan.unit)});
    out.push_back(json::object{{"subscription", row.subscription.text()},
                               {"source", row.source.text()},
                               {"weight", row.weight.text()},
                               {"capital", row.capital.text()},
                               {"target", row.target.text()},
                               {"release", row.release.text()},
                               {"allot", row.allot.text()}});
  }
  print(line, json::object{{"investor", asked.investor}, {"apply", asked.apply}, {"rows", std::move(out)}}, table);
  if (!asked.apply) return;
  const auto node = open_account(line.where);
  for (const AllocationRow& row : rows) move<ReleaseCapital>(line, *node, investor, row, row.release);
  for (const AllocationRow& row : rows) move<AllotCapital>(line, *node, investor, row, row.allot);
}

}  // namespace

void add_allocate_command(Command app, CommandLine& line) {
  Command command = add_account_command(app, "allocate",
                                        "Rebalance capital or risk budgets across strategies, using the weights from `tally "
                                        "scoreboard`. With INVESTOR, the command spreads that investor's capital over the "
                                            "strategies that the investor follows. The command only prints its plan unless you "
                                            "pass --apply.",
                                        line);
  command.example("tally allocate ann")
      .example("tally allocate --budgets --apply");
  const auto asked = std::make_shared<AllocateAsked>();
  command.add_option("INVESTOR", asked->investor, "Investor whose capital is rebalanced");
  command.add_flag(
      "--budgets", asked->budgets,
      "Limit each signal source's exposure to its weight times the account's maximum gross exposure (see `tally risk budget`)");
  command.add_flag("--apply", asked->apply,
                   "Apply the plan. Capital is first taken from the strategies whose share shrinks, and then given to those "
                       "whose share grows.");
  command.callback([asked, &line] { allocate(line, *asked); });
}

}  // namespace tally
