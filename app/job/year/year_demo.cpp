#include "app/job/year/year_demo.hpp"

#include <spdlog/fmt/fmt.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <iostream>

#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/treasury.hpp"
#include "app/exit_code.hpp"
#include "app/job/closing_note.hpp"
#include "app/job/performance.hpp"
#include "app/job/progress.hpp"
#include "app/job/year/year_prices.hpp"
#include "app/job/year/year_script.hpp"
#include "files/table.hpp"
#include "market/calendar/zone.hpp"
#include "messages/money_text.hpp"
#include "node/client/command_result.hpp"
#include "node/core/command_intake.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/statements/closing.hpp"

namespace tally {
namespace job {
namespace {

std::vector<Message> commands_of_cue(const YearCue& cue, const AccountNode& node, const Where& where) {
  if (const auto* message = std::get_if<Message>(&cue.act)) return {*message};
  if (std::holds_alternative<SendPayouts>(cue.act)) return payout_commands(node);
  const std::string& period = std::get<CloseMonth>(cue.act).period;
  ClosePeriod close = prepare_close(report_source({node.shared_journal(), node.account(), node.venue()}, where), period);
  close.key = IdempotencyKey("demo-" + period);
  close.by = OperatorId(demo_operator);
  return {close};
}

void play_year_cue(const YearCue& cue, AccountNode& node, const Where& where) try {
  for (const Message& command : commands_of_cue(cue, node, where)) {
    const Outcome outcome = node.command(command, std::string("cli:") + demo_operator);
    throw_if_not_recorded(outcome);
    require_booked({outcome.cascade, outcome.waits, outcome.notes}, command);
    node.settle();
  }
} catch (const std::runtime_error& error) {
  throw CommandFailed(exit_failed, "the demo failed at the step '" + cue.note + "': " + error.what());
}

// Each input waits until the node is idle, so a seed always gives the same balances.
void play_demo_year(const Where& where, const RunOptions& options) {
  spdlog::set_level(spdlog::level::err);  // omits the warning that a new account is created
  const auto node = start_node(where, "job");
  const std::vector<Moment> days = year_prices(options.seed);
  const YearScript script = year_script();
  Progress progress(stderr, isatty(STDERR_FILENO) != 0, days.size(), "days", 0);
  auto next = script.begin();
  for (std::size_t day = 0; day < days.size(); ++day) {
    node->play(days[day], {}, "job:bars");
    node->settle();
    const Time now = days[day].front().closed_at;
    const bool is_weekend = day + 1 < days.size() && days[day + 1].front().opened_at > now;
    for (; !is_weekend && next != script.end() && next->first <= now; ++next) {
      if (options.verbose) progress.note(date_text(now.ns / ns_per_day) + ' ' + next->second.note);
      play_year_cue(next->second, *node, where);
    }
    progress.reached(day + 1);
  }
  progress.erase();
}

std::string year_return_text(const std::optional<Ratio>& ratio) {
  if (!ratio) return "";
  return fmt::format("{:.1f}%", 100 * static_cast<double>(ratio->units()) / static_cast<double>(Ratio::whole(1).units()));
}

void print_year_investors(const Where& where, const ClosingNote& note, bool bold) {
  const OpenedJournal opened = open_journal(where);
  ShardReading reading(*opened.journal, opened.account);
  const TreasuryState& treasury = reading.state<Treasury>(opened.account);
  const ReturnsReport report = returns_report(report_source(opened, where), std::nullopt, "all");
  const auto money = [&](Money amount) { return money_text(amount, report.minimum_unit); };
  Table table({{"INVESTOR"}, {"PLAN"}, {"DEPOSITED", true}, {"WITHDRAWN", true}, {"EQUITY", true}, {"RETURN", true}});
  std::size_t investors = 0;
  Money manager_equity;
  for (const auto& [investor, name, returns] : report.investors) {
    if (returns.deposits == Money{}) {
      manager_equity += returns.closing;
      continue;
    }
    ++investors;
    const InvestmentPlan* plan = plan_of(treasury, investor);
    table.row({name, plan ? std::string(plan->name.text()) : "(has left)", money(returns.deposits), money(returns.withdrawals),
               money(returns.closing), year_return_text(returns.time_weighted)});
  }
  std::cout << "Demo finished: one year with " << investors << " investors, " << note.happened.orders << " orders and "
            << closed_periods(*opened.journal, opened.account).size() << " closed months.\n\n";
  table.print(std::cout, bold);
  std::cout << "Returns are time-weighted, after fees. The manager has earned " << money(manager_equity) << ' ' << report.currency
            << ".\nThe prices are synthetic and made to rise, so the returns say nothing about the plans.\n"
               "The clock stays at 31 December 2024, and new orders fill at once at its prices.\n\n";
}

void print_year_summary(const Where& where, const ClosingNote& note, bool verbose) {
  const bool bold = isatty(STDOUT_FILENO) != 0;
  if (verbose) print_details(std::cout, note, bold);
  print_year_investors(where, note, bold);
  print_checks(std::cout, note, bold);
  std::cout << '\n';
  print_next_steps(std::cout, data_directory(where), "start the node and the web console",
                   {{"statement ann --period 2024-11", "show a sealed statement"}, {"tree", "list the actors"}});
}

}  // namespace
}  // namespace job

int run_year_demo(const RunOptions& options) {
  if (!options.bars.empty() || options.minutes != RunOptions{}.minutes || options.keep || options.profile)
    throw CommandFailed(exit_usage,
                        "--year starts a new account with its own profile and prices. Omit --bars, --bars-count, --keep and "
                        "--profile. For other prices, pass --seed.");
  const std::filesystem::path examples = profile_file({}, {}).parent_path();
  const std::filesystem::path profile = examples / "demo-year.yaml", strategy = "strategies/trend.yaml";
  for (const std::filesystem::path& file : {profile, examples / strategy})
    if (!std::filesystem::exists(file))
      throw CommandFailed(exit_usage, file.string() + " does not exist. Run the demo in a folder without its own cfg/.");
  const DataDirectory data{options.data.value_or(read_profile(profile).storage.data_directory)};
  prepare_demo_directory(data, false);
  std::filesystem::create_directory(data.path / "strategies");
  std::filesystem::copy_file(examples / strategy, data.path / strategy);
  job::play_demo_year({data.path, profile}, options);

  const job::ClosingNote note = job::closing_note(data);
  if (options.json)
    std::cout << serialize(job::to_json(note)) << '\n';
  else
    job::print_year_summary({data.path, {}}, note, options.verbose);
  return note.sound() ? exit_done : exit_differs;
}

}  // namespace tally
