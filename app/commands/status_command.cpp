#include "app/commands/status_command.hpp"

#include <boost/json.hpp>
#include <iostream>

#include "app/commands/submit.hpp"
#include "files/time_text.hpp"
#include "node/core/failure.hpp"
#include "node/core/health.hpp"

namespace tally {
namespace {

void print_strategy_states(const CommandLine& line, const HostedHealth& hosted) {
  if (hosted.strategies.empty()) return;
  Table table({{"STRATEGY"}, {"STATE"}, {"LAST BAR"}, {"DETAIL"}});
  for (const StrategyHealth& row : hosted.strategies)
    table.row({row.strategy, row.state, row.evaluated_through == 0 ? "-" : iso_time(Time{row.evaluated_through}), row.detail});
  std::cout << '\n';
  print(line, {}, table);
}

void print_differing_positions(const CommandLine& line, const HostedHealth& hosted) {
  if (hosted.mismatches.empty()) return;
  Table table({{"SUBSCRIPTION"}, {"PRODUCT"}, {"STATUS"}, {"REASON"}});
  for (const MismatchHealth& row : hosted.mismatches) table.row({row.subscription, row.product, row.status, row.reason});
  const MismatchCounts& counts = hosted.mismatch_counts;
  std::cout << "\nPositions that differ from their source: " << counts.working + counts.pending + counts.missed
            << " (see `tally subscription mismatches`)\n";
  print(line, {}, table);
}

void print_account_health(const CommandLine& line, const AccountHealth& account) {
  std::cout << "Account " << account.account << ": leader " << (account.leader.empty() ? "none" : account.leader) << ", broker "
            << account.hosted.broker << '\n';
  if (account.hosted.problems.empty()) std::cout << "No problems.\n";
  for (const HealthProblem& problem : account.hosted.problems)
    std::cout << problem.severity << ' ' << problem.code << ": " << problem.text << '\n';
  print_strategy_states(line, account.hosted);
  print_differing_positions(line, account.hosted);
}

void print_node_health(const CommandLine& line, bool check) {
  ControlClient node = running_node(data_directory(line.where), "nothing is traded. Start tallyd");
  NodeHealth health = health_in(node.ask({{"op", "health"}}));
  const std::string wanted = line.where.account.value_or("");
  if (!wanted.empty()) std::erase_if(health.accounts, [&](const AccountHealth& account) { return account.account != wanted; });
  if (health.accounts.empty())
    throw NotFound("the node has no account" + (wanted.empty() ? "" : " '" + wanted + "'") + ". Check --data and --account");
  std::size_t problems = 0;
  for (AccountHealth& account : health.accounts) {
    account.hosted.problems = problems_of(account);
    problems += account.hosted.problems.size();
    if (!line.json) print_account_health(line, account);
  }
  if (line.json) print_json(health_json(health));
  if (check && problems > 0) throw Damaged("problems found: " + std::to_string(problems));
}

}  // namespace

void add_account_status_command(Command app, CommandLine& line) {
  const auto check = std::make_shared<bool>(false);
  Command command = add_account_command(
      app, "status",
      "Show what prevents trading, the progress of catch-up and warm-up, and the positions that differ from their source", line);
  command.example("tally status");
  command.add_flag("--check", *check, "Exit with status 6 if there is a problem");
  command.callback([&line, check] { print_node_health(line, *check); });
}

}  // namespace tally
