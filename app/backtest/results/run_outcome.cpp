// The main figures of a backtest run, and a table that compares a run with a variant of it.
#include "app/backtest/results/run_outcome.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <cmath>
#include <sstream>

#include "app/backtest/output/chart.hpp"
#include "app/backtest/prices/market_feed.hpp"
#include "files/table.hpp"

namespace tally::backtest {
namespace {

constexpr std::array compared_figures{"total_return", "sharpe",         "max_drawdown_daily_close",
                                      "trades",       "trade_win_rate", "trade_profit_factor"};

std::string text_of_figure(const std::vector<Figure>& figures, const char* name) {
  const auto found = std::ranges::find(figures, name, &Figure::name);
  return found == figures.end() ? "-" : text_of(*found);
}

}  // namespace

RunOutcome outcome_of(Run& run) {
  run.finish();
  const auto mark = [&](ProductId product) { return run.mark(product); };
  const Money paid_in = run.record().initial() + (run.record().plan() ? run.record().plan()->net_payments() : Money{});
  return {run.record().equity(mark) - paid_in, run.record().fees(), run.figures(run.record().equity_report())};
}

RunOutcome outcome_of(const Config& config, const std::string& run_id, std::size_t chunk, Run::Listeners listeners) {
  std::vector<strategy::ProgramPtr> programs;
  std::ranges::transform(config.strategies, std::back_inserter(programs), &StrategyChoice::program);
  Run run(config, std::move(programs), run_id, std::move(listeners));
  MarketFeed feed(config);
  run.warm_up(*feed.history());
  for (MarketChunk bars; feed.next(bars, chunk) && run.take(bars);) {
  }
  return outcome_of(run);
}

boost::json::object outcome_json(const RunOutcome& outcome) {
  boost::json::object row{{"earned", outcome.earned.text()}, {"fees", outcome.fees.text()}};
  for (const char* name : compared_figures)
    if (const double value = figure_named(outcome.figures, name); std::isfinite(value)) row[name] = value;
  return row;
}

std::string outcomes_text(const std::string& subject, const std::string& currency, const RunOutcome& without,
                          const RunOutcome& with) {
  const auto cents = [](Money money) { return grouped(number_of(money), 2); };
  Table table({{subject}, {"WITHOUT", true}, {"WITH", true}});
  table.row({"P&L after fees, " + currency, cents(without.earned), cents(with.earned)});
  table.row({"fees, " + currency, cents(without.fees), cents(with.fees)});
  for (const char* name : compared_figures)
    table.row({name, text_of_figure(without.figures, name), text_of_figure(with.figures, name)});
  std::ostringstream out;
  table.print(out, false);
  return out.str();
}

}  // namespace tally::backtest
