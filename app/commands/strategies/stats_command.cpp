#include <boost/json.hpp>
#include <cmath>
#include <cstdio>
#include <iostream>

#include "app/backtest/output/summary_text.hpp"
#include "app/commands/command_line.hpp"
#include "app/commands/other_file.hpp"
#include "app/commands/parser/parsed.hpp"
#include "app/commands/table_options.hpp"
#include "files/statistics/figure_text.hpp"
#include "files/tables/input_error.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct StatsAsked {
  std::string equity, zone = "Europe/Oslo", days, initial_equity, buckets, stamp;
  double periods_per_year = 0;
  double risk_free = 0;
  TableOptions words;
};

std::string json_of(const std::vector<Figure>& figures) {
  std::string text;
  for (const Figure& figure : figures) text += (text.empty() ? "{\"" : ",\"") + figure.name + "\":" + json_of(figure);
  return text + "}";
}

EquityTerms terms_of(const StatsAsked& asked) {
  EquityTerms terms;
  try {
    terms.zone = Zone(asked.zone);
  } catch (const ZoneError& error) {
    throw CommandFailed(exit_usage, std::string("--zone: ") + error.what());
  }
  terms.days = asked.days == "observed" ? statistics::Days::observed : statistics::Days::calendar;
  terms.periods_per_year = asked.periods_per_year;
  terms.risk_free = asked.risk_free;
  terms.midnight_ends_day = asked.stamp == "end";
  if (!(terms.periods_per_year > 0) || !std::isfinite(terms.periods_per_year))
    throw CommandFailed(exit_usage, "--periods-per-year must be positive");
  if (!(terms.risk_free > -1) || !std::isfinite(terms.risk_free))
    throw CommandFailed(exit_usage, "--risk-free must be an annual rate above -1, e.g. 0.02");
  terms.initial_equity = parsed_if<Money>(asked.initial_equity, "--initial-equity");
  if (terms.initial_equity && *terms.initial_equity <= Money{})
    throw CommandFailed(exit_usage, "--initial-equity must be positive");
  return terms;
}

void stats(const CommandLine& line, const StatsAsked& asked) {
  const EquityTerms terms = terms_of(asked);
  require_other_file("--buckets", asked.buckets, asked.equity);
  EquityReport report;
  try {
    report = read_equity(asked.equity, terms, asked.words);
  } catch (const InputError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
  if (!asked.buckets.empty()) write_daily_closes(report, terms, asked.buckets);
  std::vector<Figure> figures = figures_of(report);
  if (line.json) {
    figures.insert(figures.begin(), {{"series", report.series},
                                     {"zone", asked.zone},
                                     {"mode", asked.days},
                                     {"periods_per_year", terms.periods_per_year},
                                     {"risk_free", terms.risk_free},
                                     {"initial_equity", report.initial_equity.text()},
                                     {"first_day", std::string(report.first_day_is_start ? "start" : "return")},
                                     {"observations", report.observations}});
    std::cout << json_of(figures) << '\n';
    return;
  }
  Table table({{"STATISTIC"}, {"VALUE", true}});
  for (const Figure& figure : backtest::with_drawdown_dates(std::move(figures), report))
    table.row({backtest::statistic_label(figure.name), backtest::statistic_text(figure)});
  table.print(std::cout, on_terminal());
}

}  // namespace

void add_stats_command(Command app, CommandLine& line) {
  Command command = app.add_subcommand(
      "stats", "Compute performance statistics from the daily closes of an equity curve (docs/reference/statistics.md)");
  const auto asked = std::make_shared<StatsAsked>();
  command.add_option("--equity", asked->equity, "CSV file with the columns ts_utc and equity (plain or gzip)").required();
  command.add_option("--zone", asked->zone, "IANA time zone that defines day boundaries (default: Europe/Oslo)");
  command
      .add_option("--days", asked->days,
                  "Days to include: observed (only days with data) or calendar (all days, carrying equity forward)")
      .required()
      .one_of({"observed", "calendar"});
  command.add_option("--periods-per-year", asked->periods_per_year, "Days per year for annualizing, e.g. 252 or 365").required();
  command.add_option("--risk-free", asked->risk_free, "Annual risk-free rate, e.g. 0.02 (default: 0)");
  command.add_option("--initial-equity", asked->initial_equity,
                     "Equity before the first row (default: the first row is the starting point)");
  command
      .add_option(
          "--stamp", asked->stamp,
          "With end, a row at midnight closes the previous day. A backtest's equity.csv is always read that way (default: open)")
      .one_of({"open", "end"});
  command.add_option("--buckets", asked->buckets, "Also write the daily closes to this CSV file");
  command.add_flag("--json", line.json, "Print JSON instead of a table");
  add_table_options(command, asked->words);
  command.example("tally stats --equity equity.csv --days calendar --periods-per-year 365");
  command.callback([asked, &line] { stats(line, *asked); });
}

}  // namespace tally
