// Formats and prints the summary of a backtest: statistics, monthly returns, drawdowns and warnings.
#include "app/backtest/output/summary_text.hpp"

#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <iostream>

#include "app/backtest/output/chart.hpp"
#include "app/backtest/output/period_words.hpp"
#include "app/noun_count.hpp"
#include "files/table.hpp"
#include "files/time_text.hpp"
#include "messages/codes.hpp"
#include "messages/money_text.hpp"

namespace tally::backtest {
namespace {

void print(const Rows& rows) {
  if (rows.size() < 2) return;
  std::vector<Column> columns;
  for (const std::string& head : rows.front()) columns.push_back({head, !columns.empty()});
  Table table(columns);
  for (std::size_t i = 1; i < rows.size(); ++i) table.row(rows[i]);
  std::cout << '\n';
  table.print(std::cout, isatty(STDOUT_FILENO) != 0);
}

struct StatisticStyle {
  enum Kind { share, small_share, ratio, amount, count, seconds };  // shares are percentages with two or four decimals
  const char* key;
  const char* label;
  Kind kind;
};

constexpr StatisticStyle statistic_styles[] = {
    {"total_return", "total return", StatisticStyle::share},
    {"annual_return_compound", "annual return (CAGR)", StatisticStyle::share},
    {"deposits", "deposits", StatisticStyle::amount},
    {"withdrawals", "withdrawals", StatisticStyle::amount},
    {"net_deposits", "net deposits", StatisticStyle::amount},
    {"total_fees", "total fees", StatisticStyle::amount},
    {"net_profit", "net P&L", StatisticStyle::amount},
    {"money_weighted_return", "money-weighted return", StatisticStyle::share},
    {"annual_money_weighted_return", "annual money-weighted return", StatisticStyle::share},
    {"annual_turnover", "annual turnover", StatisticStyle::share},
    {"annual_volatility", "annual volatility", StatisticStyle::share},
    {"sharpe", "Sharpe ratio", StatisticStyle::ratio},
    {"sortino", "Sortino ratio", StatisticStyle::ratio},
    {"deflated_sharpe", "deflated Sharpe ratio", StatisticStyle::ratio},
    {"calmar", "Calmar ratio", StatisticStyle::ratio},
    {"max_drawdown_all_observations", "max drawdown (all samples)", StatisticStyle::share},
    {"max_drawdown_all_observations_peak_ts", "max drawdown peak (all samples)", StatisticStyle::count},
    {"max_drawdown_all_observations_trough_ts", "max drawdown trough (all samples)", StatisticStyle::count},
    {"max_drawdown_daily_close", "max drawdown (daily closes)", StatisticStyle::share},
    {"max_drawdown_peak_date", "max drawdown peak (daily closes)", StatisticStyle::count},
    {"max_drawdown_trough_date", "max drawdown trough (daily closes)", StatisticStyle::count},
    {"longest_underwater_days", "longest drawdown (daily closes)", StatisticStyle::count},
    {"days", "daily closes", StatisticStyle::count},
    {"positive_days", "winning days", StatisticStyle::count},
    {"negative_days", "losing days", StatisticStyle::count},
    {"zero_days", "unchanged days", StatisticStyle::count},
    {"daily_win_rate_nonzero", "daily win rate", StatisticStyle::share},
    {"daily_profit_factor", "daily profit factor", StatisticStyle::ratio},
    {"mean_daily_return", "mean daily return", StatisticStyle::small_share},
    {"stdev_daily_return_ddof1", "daily standard deviation", StatisticStyle::small_share},
    {"downside_deviation_daily", "daily downside deviation", StatisticStyle::small_share},
    {"buy_and_hold_return", "buy-and-hold return", StatisticStyle::share},
    {"buy_and_hold_return_cash_dividends", "buy-and-hold, dividends kept as cash", StatisticStyle::share},
    {"buy_and_hold_cagr", "buy-and-hold CAGR", StatisticStyle::share},
    {"buy_and_hold_max_drawdown", "buy-and-hold max drawdown", StatisticStyle::share},
    {"buy_and_hold_sharpe", "buy-and-hold Sharpe ratio", StatisticStyle::ratio},
    {"excess_return", "excess return", StatisticStyle::share},
    {"time_in_market", "time in market", StatisticStyle::share},
    {"mean_exposure", "mean exposure", StatisticStyle::share},
    {"largest_exposure", "max exposure", StatisticStyle::share},
    {"final_equity", "final equity", StatisticStyle::amount},
    {"fees", "fees", StatisticStyle::amount},
    {"cost_of_fees", "fees", StatisticStyle::amount},
    {"cost_of_spread", "spread cost", StatisticStyle::amount},
    {"cost_of_slippage", "slippage cost", StatisticStyle::amount},
    {"fills", "fills", StatisticStyle::count},
    {"trades", "trades", StatisticStyle::count},
    {"winning_trades", "winning trades", StatisticStyle::count},
    {"losing_trades", "losing trades", StatisticStyle::count},
    {"trade_win_rate", "win rate", StatisticStyle::share},
    {"trade_profit_factor", "profit factor", StatisticStyle::ratio},
    {"average_win", "average win", StatisticStyle::amount},
    {"average_loss", "average loss", StatisticStyle::amount},
    {"expectancy", "average P&L per trade", StatisticStyle::amount},
    {"best_trade", "best trade", StatisticStyle::amount},
    {"worst_trade", "worst trade", StatisticStyle::amount},
    {"longest_losing_streak", "longest losing streak (trades)", StatisticStyle::count},
    {"average_holding_s", "average holding time", StatisticStyle::seconds},
    {"average_best_moment", "average MFE", StatisticStyle::amount},
    {"average_worst_moment", "average MAE", StatisticStyle::amount},
    {"best_day", "best day", StatisticStyle::share},
    {"worst_day", "worst day", StatisticStyle::share},
    {"value_at_risk_95", "daily VaR (95 %)", StatisticStyle::share},
    {"expected_shortfall_95", "expected shortfall (95 %)", StatisticStyle::share},
    {"skewness", "skewness", StatisticStyle::ratio},
    {"excess_kurtosis", "excess kurtosis", StatisticStyle::ratio},
};

const StatisticStyle* statistic_style(const std::string& key) {
  for (const StatisticStyle& style : statistic_styles)
    if (key == style.key) return &style;
  return nullptr;
}

std::string holding_time_text(double seconds) {
  for (const auto& [length, name] : {std::pair{86'400.0, " days"}, {3'600.0, " hours"}, {60.0, " minutes"}})
    if (seconds >= length) return grouped(seconds / length, 1) + name;
  return grouped(seconds, 1) + " seconds";
}

// The statistics in the summary. statistics.json has all of them, under their keys and unrounded.
void add_figure_rows(Table& table, const Summary& summary) {
  for (const char* key : {"deposits",
                          "withdrawals",
                          "net_profit",
                          "total_return",
                          "annual_return_compound",
                          "annual_money_weighted_return",
                          "sharpe",
                          "sortino",
                          "max_drawdown_daily_close",
                          "buy_and_hold_return",
                          "buy_and_hold_return_cash_dividends",
                          "buy_and_hold_cagr",
                          "buy_and_hold_sharpe",
                          "buy_and_hold_max_drawdown",
                          "excess_return",
                          "time_in_market",
                          "mean_exposure",
                          "annual_turnover",
                          "cost_of_spread",
                          "cost_of_slippage",
                          "trades",
                          "trade_win_rate",
                          "trade_profit_factor",
                          "average_best_moment",
                          "average_worst_moment",
                          "value_at_risk_95",
                          "expected_shortfall_95"}) {
    if (std::string_view(key).ends_with("cash_dividends") && !benchmark_has_dividends(summary.figures)) continue;
    if (lacks_trade_figures(summary) && is_trade_figure(key)) continue;
    const auto figure = std::ranges::find(summary.figures, std::string_view(key), &Figure::name);
    if (figure != summary.figures.end())
      table.row({in_period_words(statistic_label(key), summary.period), statistic_text(*figure, summary.currency)});
  }
}

std::string open_position_text(const FinalPosition& position, const std::string& currency) {
  const RoundTrip& trip = position.open.trip;
  return trip.key.strategy + " is " + (trip.bought ? "long " : "short ") + abs(position.open.position).text() + ' ' +
         trip.key.symbol + " since " + iso_date(trip.opened_at) + ", entry " + rounded_price(trip.entry_price) + ", last " +
         rounded_price(number_of(position.mark)) + ", P&L " + grouped(number_of(position.pnl), 2) + ' ' +
         (trip.currency.empty() ? currency : trip.currency) + (is_beyond_stop(trip) ? ", went beyond its stop ratio" : "");
}

}  // namespace

std::string percent(double share) { return std::isnan(share) ? "–" : grouped(share * 100, 2) + " %"; }

std::string income_label(FactKind kind) {
  if (kind == FactKind::provider_share) return "signal provider's share";
  std::string label = boost::describe::enum_to_string(kind, "");
  std::ranges::replace(label, '_', ' ');
  return kind == FactKind::dividend || kind == FactKind::borrow_fee || kind == FactKind::account_charge ? label + 's' : label;
}

std::string statistic_label(const std::string& key) {
  if (const StatisticStyle* style = statistic_style(key)) return style->label;
  std::string label = key;
  std::ranges::replace(label, '_', ' ');
  return label;
}

std::string statistic_text(const Figure& figure, const std::string& currency) {
  if (const auto* text = std::get_if<std::string>(&figure.value)) return *text;
  const auto* count = std::get_if<std::uint64_t>(&figure.value);
  const double value = count ? static_cast<double>(*count) : std::get<double>(figure.value);
  if (!std::isfinite(value)) return "–";
  const StatisticStyle* style = statistic_style(figure.name);
  switch (style ? style->kind : StatisticStyle::ratio) {
    case StatisticStyle::share:
      return percent(value);
    case StatisticStyle::small_share:
      return grouped(value * 100, 4) + " %";
    case StatisticStyle::amount:
      return grouped(value, 2) + (currency.empty() ? "" : ' ' + currency);
    case StatisticStyle::count:
      return grouped(value, 0);
    case StatisticStyle::seconds:
      return holding_time_text(value);
    case StatisticStyle::ratio:
      break;
  }
  return grouped(value, 2);
}

Rows month_rows(const Summary& summary) {
  Rows rows{{"YEAR", "JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC", "TOTAL, %"}};
  const auto text = [](double earned) { return grouped(earned * 100, 1); };
  for (const statistics::PeriodReturn& year : summary.years) {
    std::vector<std::string> cells(14);
    cells.front() = std::to_string(year.year);
    cells.back() = text(year.earned);
    for (const statistics::PeriodReturn& month : summary.months)
      if (month.year == year.year) cells[month.month] = text(month.earned);
    rows.push_back(std::move(cells));
  }
  return rows;
}

// The table of the deepest drawdowns.
Rows fall_rows(const Summary& summary) {
  Rows rows{{"DRAWDOWN", "PEAK", "TROUGH", "RECOVERED", in_period_words("TRADING DAYS", summary.period)}};
  for (const statistics::Fall& drawdown : summary.falls)
    rows.push_back({percent(drawdown.depth), drawdown.peak ? date_text(*drawdown.peak) : "start", date_text(drawdown.trough),
                    drawdown.recovered ? date_text(*drawdown.recovered) : "not yet", std::to_string(drawdown.days)});
  return rows;
}

std::vector<Figure> with_drawdown_dates(std::vector<Figure> figures, const EquityReport& report) {
  statistics::DrawdownMeter meter(report.initial_equity);
  std::uint64_t days = 0;
  for (const statistics::DayClose& close : report.closes) {
    if (!close.observed) continue;
    meter.add(close.equity.value, close.day);
    ++days;
  }
  if (days != report.observations) return figures;
  const statistics::Drawdown& deepest = meter.deepest();
  for (Figure& figure : figures) {
    if (figure.name.ends_with("_peak_ts") && deepest.peak) figure.value = date_text(*deepest.peak);
    if (figure.name.ends_with("_trough_ts") && deepest.trough) figure.value = date_text(*deepest.trough);
  }
  return figures;
}

std::vector<RunNotice> notices_of(const Summary& summary) {
  using enum RunNotice::Severity;
  std::vector<RunNotice> all;
  all.reserve(summary.plan_notices.size());
  for (const std::string& text : summary.plan_notices) all.push_back({blocked, "Plan", text});
  const RuleId pause(Code::DAILY_LOSS_PAUSE);
  for (const TradingStop& stop : summary.stops)
    if (stop.rule != pause) all.push_back({blocked, "Halt", "trading halted " + text_of(stop)});
  for (const DenialsOfRule& denied : summary.denials)
    if (denied.rule != pause) all.push_back({blocked, "Denials", "denied " + text_of(denied)});
  if (const auto days = std::ranges::count(summary.stops, pause, &TradingStop::rule); days > 0)
    all.push_back(
        {warning, "Halt", "the daily loss limit paused entries until the end of the day on " + noun_count(days, "day")});
  for (const NoContract& failure : summary.no_contracts) all.push_back({blocked, "Contracts", text_of(failure)});
  for (const std::string& text : summary.warnings) all.push_back({warning, "Inputs", "warning: " + text});
  for (const DataGaps& gaps : summary.gaps) all.push_back({warning, "Gaps", "gaps in the data: " + text_of(gaps)});
  if (summary.stop_breaches.breached > 0) all.push_back({warning, "Stops", "warning: " + text_of(summary.stop_breaches)});
  const auto figure = [&](const char* name) { return figure_named(summary.figures, name); };
  if (const double max_exposure = figure("largest_exposure");
      !summary.has_plans && max_exposure > 0 && max_exposure < 0.5 && !std::isnan(figure("buy_and_hold_return")))
    all.push_back({warning, "Size",
                   "position size: the run invested " + percent(figure("mean_exposure")) + " of its capital on average and " +
                       percent(max_exposure) + " at most, but buy-and-hold invests all of it. To invest more, raise --risk " +
                       "(riskFraction in a configuration), up to 1."});
  if (!summary.no_statistics.empty()) all.push_back({warning, "Statistics", "no equity statistics: " + summary.no_statistics});
  return all;
}

void print_summary(const Summary& summary, const std::filesystem::path& directory, Money unit, bool as_json) {
  if (as_json) {
    std::cout << summary_json(summary, directory.string()) << '\n';
    return;
  }
  Table table({{"BACKTEST " + summary.name}, {"", true}});
  const auto row = [&](const char* what, const std::string& value) { table.row({what, value}); };
  const auto money = [&](const std::string& exact) { return money_text(Money::parse(exact), unit) + ' ' + summary.currency; };
  row("initial equity", money(summary.initial_equity));
  row("final equity", money(summary.final_equity));
  row("last fill", summary.last_fill.empty() ? "none" : summary.last_fill);
  if (summary.has_plans)  // signed like the income and the fees below
    row("commissions", money((-Money::parse(summary.fees)).text()));
  else
    row("fees", money(summary.fees));
  for (const IncomeLine& line : summary.income) table.row({income_label(line.kind), money(line.amount.text())});
  add_figure_rows(table, summary);
  row("run", summary.run_id);
  row("from", summary.first);
  row("until", summary.last);
  row("bars", std::to_string(summary.happened.bars));
  row("intents", std::to_string(summary.happened.intents));
  row("orders", std::to_string(summary.happened.orders));
  row("fills", std::to_string(summary.happened.fills));
  row("denied by risk checks", std::to_string(summary.happened.risk_rejections));
  table.print(std::cout, isatty(STDOUT_FILENO) != 0);
  for (const FinalPosition& position : summary.open_positions)
    std::cout << "open at the end: " << open_position_text(position, summary.currency) << '\n';
  for (const Roll& roll : summary.rolls)
    std::cout << (roll.left_at ? "rolled " : "could not roll ") << text_of(roll, summary.currency) << '\n';
  for (const RunNotice& notice : notices_of(summary)) std::cout << notice.line << '\n';
  for (const Rows& rows : {month_rows(summary), fall_rows(summary)}) print(rows);
  std::cout << (summary.complete ? "" : "INCOMPLETE: stopped before the last bar\n") << "Results are in " << directory.string()
            << '\n';
}

}  // namespace tally::backtest
