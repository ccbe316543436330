#include "app/backtest/summary_text.hpp"

#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <iostream>

#include "app/backtest/chart.hpp"
#include "files/table.hpp"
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

std::string summary_ratio_text(double value) { return std::isfinite(value) ? grouped(value, 2) : "–"; }

// The statistics in the summary. statistics.json has all of them, under their keys and unrounded.
void add_figure_rows(Table& table, const Summary& summary) {
  enum Kind { share, ratio, amount, count };
  static constexpr struct {
    const char *key, *label;
    Kind kind;
  } shown[] = {{"total_return", "total return", share},
               {"sharpe", "Sharpe ratio", ratio},
               {"sortino", "Sortino ratio", ratio},
               {"max_drawdown_daily_close", "max drawdown (daily closes)", share},
               {"buy_and_hold_return", "buy-and-hold return", share},
               {"excess_return", "excess return", share},
               {"time_in_market", "time in market", share},
               {"mean_exposure", "mean exposure", share},
               {"cost_of_spread", "spread cost", amount},
               {"cost_of_slippage", "slippage cost", amount},
               {"trades", "trades", count},
               {"trade_win_rate", "win rate", share},
               {"trade_profit_factor", "profit factor", ratio},
               {"average_best_moment", "average MFE", amount},
               {"average_worst_moment", "average MAE", amount},
               {"value_at_risk_95", "daily VaR (95 %)", share},
               {"expected_shortfall_95", "expected shortfall (95 %)", share}};
  for (const auto& [key, label, kind] : shown) {
    if (std::ranges::find(summary.figures, std::string_view(key), &Figure::name) == summary.figures.end()) continue;
    const double value = figure_named(summary.figures, key);
    std::string text = kind == share ? percent(value) : kind == count ? grouped(value, 0) : summary_ratio_text(value);
    if (kind == amount && std::isfinite(value)) text += ' ' + summary.currency;
    table.row({label, text});
  }
}

}  // namespace

std::string percent(double share) { return std::isnan(share) ? "–" : grouped(share * 100, 2) + " %"; }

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

Rows fall_rows(const Summary& summary) {
  Rows rows{{"DRAWDOWN", "PEAK", "TROUGH", "RECOVERED", "DAYS"}};
  for (const statistics::Fall& fall : summary.falls)
    rows.push_back({percent(fall.depth), fall.peak ? date_text(*fall.peak) : "start", date_text(fall.trough),
                    fall.recovered ? date_text(*fall.recovered) : "not yet", std::to_string(fall.days)});
  return rows;
}

void print_summary(const Summary& summary, const std::filesystem::path& directory, Money unit, bool as_json) {
  if (as_json) {
    std::cout << summary_json(summary, directory.string()) << '\n';
    return;
  }
  Table table({{"BACKTEST " + summary.name}, {"", true}});
  const auto row = [&](const char* what, const std::string& value) { table.row({what, value}); };
  const auto money = [&](const std::string& exact) { return money_text(Money::parse(exact), unit) + ' ' + summary.currency; };
  row("run", summary.run_id);
  row("from", summary.first);
  row("until", summary.last);
  row("bars", std::to_string(summary.happened.bars));
  row("intents", std::to_string(summary.happened.intents));
  row("orders", std::to_string(summary.happened.orders));
  row("fills", std::to_string(summary.happened.fills));
  row("denied by risk checks", std::to_string(summary.happened.risk_rejections));
  row("initial equity", money(summary.initial_equity));
  row("final equity", money(summary.final_equity));
  row("last fill", summary.last_fill.empty() ? "none" : summary.last_fill);
  row("fees", money(summary.fees));
  add_figure_rows(table, summary);
  table.print(std::cout, isatty(STDOUT_FILENO) != 0);
  for (const TradingStop& stop : summary.stops) std::cout << "trading halted " << text_of(stop) << '\n';
  for (const DataGaps& gaps : summary.gaps) std::cout << "gaps in the data: " << text_of(gaps) << '\n';
  for (const Roll& roll : summary.rolls) std::cout << "rolled " << text_of(roll, summary.currency) << '\n';
  for (const NoContract& none : summary.no_contracts) std::cout << text_of(none) << '\n';
  for (const DenialsOfRule& denied : summary.denials) std::cout << "denied " << text_of(denied) << '\n';
  for (const Rows& rows : {month_rows(summary), fall_rows(summary)}) print(rows);
  if (!summary.no_statistics.empty()) std::cout << "no equity statistics: " << summary.no_statistics << '\n';
  std::cout << (summary.complete ? "" : "INCOMPLETE: stopped before the last bar\n") << "Results are in " << directory.string()
            << '\n';
}

}  // namespace tally::backtest
