// The reports of returns and realized gains. They are computed in this process, so they put no load on a running node.
#include "app/commands/accounting/report_commands.hpp"

#include <boost/json.hpp>
#include <iostream>

#include "app/commands/current_reads.hpp"
#include "app/commands/parser/parsed.hpp"
#include "app/commands/row_table.hpp"
#include "messages/money_text.hpp"
#include "node/core/failure.hpp"
#include "node/views/accounting_rows.hpp"
#include "node/views/statements/equity_history.hpp"
#include "node/views/statements/reports.hpp"
#include "node/views/statements/statement_tables.hpp"
#include "node/views/statements/yearly_export.hpp"

namespace tally {
namespace {

struct ReturnsAndGainsOptions {
  std::string period, investor, source;
  bool income = false, dividends = false, whole_account = false, monthly = false;
};

Table monthly_returns_table(const PerformanceReport& report, Money unit) {
  std::vector<PeriodPerformance> rows = report.months;
  if (report.today) rows.push_back(*report.today);
  rows.push_back(report.total);
  ListColumns<PeriodPerformance> columns{
      {{"PERIOD"}, &PeriodPerformance::period},
      {{"TIME-WEIGHTED", true}, [](const auto& row) { return return_text(row.time_weighted, "undefined"); }}};
  if (report.total.profit)
    columns.emplace_back(Column{"NET P&L", true}, [&](const auto& row) { return money_text(*row.profit, unit); });
  return row_table(rows, columns);
}

// Reports on the whole account if neither an investor nor a source is given.
void print_monthly_returns(const CommandLine& line, std::optional<InvestorId> investor, std::optional<SignalSourceId> source) {
  const OpenedJournal opened = open_journal(line.where);
  EquityHistory history;
  history.follow(report_source(opened, line.where), std::atomic<bool>{false});
  const EquityQuery query{.investor = investor, .source = source};
  if (!history.knows(query))
    throw NotFound(source ? "nobody follows the source '" + std::string(source->text()) + "'. See `tally subscription list`"
                          : "there is no investor '" + std::string(investor->text()) + "'. `tally statement` lists them");
  const PerformanceReport report = history.performance(query);
  const Money unit = history.books().account.minimum_unit;
  boost::json::value json = state_json(report);
  if (!source) return print(line, json, monthly_returns_table(report, unit));

  ShardReading reading(*opened.journal, opened.account);
  const ProviderShare share = provider_share_of(reading, history.books(), source->text());
  json.as_object()["share"] = state_json(share);
  print(line, json, monthly_returns_table(report, unit));
  if (!line.json && (share.rate || share.earned + share.accrued != Money{}))
    std::cout << "\nProvider's share: paid " << money_text(share.paid, unit) << ", due " << money_text(share.due, unit)
              << ", accrued " << money_text(share.accrued, unit) << '\n';
}

Table returns_report_table(const ReturnsReport& report) {
  Table table({{"INVESTOR"},
               {"OPENING", true},
               {"DEPOSITS", true},
               {"WITHDRAWALS", true},
               {"NET P&L", true},
               {"CLOSING", true},
               {"TIME-WEIGHTED", true},
               {"MONEY-WEIGHTED", true}});
  const auto rounded = [&](Money amount) { return rounded_to_unit(amount, report.minimum_unit); };
  const auto shown = [&](Money amount) { return money_text(amount, report.minimum_unit); };
  const auto add = [&](std::string_view name, const PeriodReturns& one) {
    // Use the rounded amounts, so that the printed columns add up.
    const Money profit = rounded(one.closing) - rounded(one.opening) - one.deposits + one.withdrawals;
    table.row({std::string(name), shown(one.opening), shown(one.deposits), shown(one.withdrawals), shown(profit),
               shown(one.closing), time_weighted_text(one), money_weighted_text(one)});
  };
  for (const InvestorReturns& investor : report.investors) add(investor.investor.text(), investor.returns);
  if (report.account) add("(account)", *report.account);
  return table;
}

void print_account_gains(const CommandLine& line, const AccountGains& year) {
  if (line.json) return print_json(state_json(year));
  std::cout << account_gains_csv(year);
  const auto shown = [&](Money amount) { return money_text(amount) + ' ' + year.currency; };
  std::cerr << "The account realized " << shown(year.total.account_total) << ", and the investors "
            << shown(year.total.investors_total) << ". The difference is " << shown(year.total.difference) << ".\n";
}

}  // namespace

void add_returns_command(Command app, CommandLine& line) {
  Command command =
      add_account_command(app, "returns",
                          "Show time-weighted and money-weighted returns, net of fees. The money-weighted return is "
                          "annualized (p.a.) for a year or more.",
                          line);
  command.example("tally returns").example("tally returns ann --period 2026-Q1").example("tally returns ann --monthly");
  const auto options = std::make_shared<ReturnsAndGainsOptions>();
  options->period = "all";
  command.add_option("INVESTOR", options->investor, "Show only this investor (default: all, and the account)");
  command.add_option("--period", options->period, any_period_help).shows_default();
  command.add_flag("--monthly", options->monthly, "Show each month and the last day, of the investor or else the account");
  command.add_option("--source", options->source, "Show the monthly returns of a strategy or signal provider, and its share");
  command.callback([options, current = add_current(command), &line] {
    await_current(*current, line.where);
    const auto only = parsed_if<InvestorId>(options->investor, "INVESTOR");
    const auto source = parsed_if<SignalSourceId>(options->source, "--source");
    if (only && source) throw CommandFailed(exit_usage, "pass either an INVESTOR or --source.");
    if (options->monthly || source) {
      if (options->period != "all") throw CommandFailed(exit_usage, "--monthly and --source show every month. Omit --period.");
      return print_monthly_returns(line, only, source);
    }
    const OpenedJournal opened = open_journal(line.where);
    const ReturnsReport report = returns_report(report_source(opened, line.where), only, options->period);
    print(line, state_json(report), returns_report_table(report));
  });
}

void add_gains_command(Command app, CommandLine& line) {
  Command command =
      add_account_command(app, "gains",
                          "Export a year's realized gains, income or dividends as CSV, for a tax adviser. Lots are matched FIFO "
                          "across each investor's subscriptions.",
                          line);
  command.example("tally gains ann --year 2026 > gains.csv").example("tally gains ann --year 2026 --income > income.csv");
  const auto options = std::make_shared<ReturnsAndGainsOptions>();
  command.add_option("INVESTOR", options->investor, "Export only this investor (default: all)");
  command.add_option("--year,--period", options->period, "A year, or a range such as 2025-04-06..2026-04-05").required();
  command.add_flag("--income", options->income, "Export income, tax, costs and fees by kind instead of the gains");
  command.add_flag("--dividends", options->dividends, "Export each dividend with its pay date and tax instead of the gains");
  command.add_flag("--whole-account", options->whole_account,
                   "Match lots across all investors, as the broker does, and add the difference to the investors' gains");
  command.callback([options, current = add_current(command), &line] {
    if (options->whole_account && (options->income || options->dividends || !options->investor.empty()))
      throw CommandFailed(exit_usage,
                          "--whole-account exports the gains of all investors. Omit INVESTOR, --income and --dividends.");
    if (options->income && options->dividends)
      throw CommandFailed(exit_usage, "--income and --dividends write different tables. Pass one of them.");
    await_current(*current, line.where);
    const auto only = parsed_if<InvestorId>(options->investor, "INVESTOR");
    const OpenedJournal opened = open_journal(line.where);
    if (options->whole_account)
      return print_account_gains(line, account_gains({opened.journal.get(), opened.account}, options->period));
    const YearlyExport year = yearly_export({opened.journal.get(), opened.account}, only, options->period);
    if (line.json) return print_json(state_json(year));
    std::cout << (options->income ? income_csv(year) : options->dividends ? dividends_csv(year) : gains_csv(year));
  });
}

}  // namespace tally
