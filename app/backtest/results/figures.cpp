#include "app/backtest/results/figures.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>

#include "strategy/statistics/ratio.hpp"
#include "strategy/statistics/tails.hpp"

namespace tally::backtest {
namespace {

// Zero by zero has no value, anything else by zero is infinite.
double ratio(double above, double below) { return above / below; }

}  // namespace

void TradeMeter::add(const RoundTrip& trip) {
  const double net = number_of(trip.net()) * trip.rate;
  count(net);
  best = trades == 1 ? net : std::max(best, net);
  worst = trades == 1 ? net : std::min(worst, net);
  streak_ = net < 0 ? streak_ + 1 : 0;
  losing_streak = std::max(losing_streak, streak_);
  held_s += static_cast<double>(trip.closed_at - trip.opened_at) / 1e9;
  best_moments += number_of(trip.best.result) * trip.rate;
  worst_moments += number_of(trip.worst.result) * trip.rate;
}

void ExposureMeter::add(Money gross_exposure, Money equity) {
  if (equity <= Money{}) return;
  const double share = statistics::ratio_of(gross_exposure, equity);
  sum_.add(share);
  ++count_;
  largest_ = std::max(largest_, share);
}

std::vector<Figure> figures_of(const TradeMeter& meter) {
  const auto count = [](std::uint64_t value) { return static_cast<double>(value); };
  return {{"trades", meter.trades},
          {"winning_trades", meter.winning},
          {"losing_trades", meter.losing},
          {"trade_win_rate", meter.win_rate()},
          {"trade_profit_factor", meter.profit_factor()},
          {"average_win", ratio(meter.gains, count(meter.winning))},
          {"average_loss", ratio(-meter.losses, count(meter.losing))},
          {"expectancy", ratio(meter.gains - meter.losses, count(meter.trades))},
          {"best_trade", meter.best},
          {"worst_trade", meter.worst},
          {"longest_losing_streak", meter.losing_streak},
          {"average_holding_s", ratio(meter.held_s, count(meter.trades))},
          {"average_best_moment", ratio(meter.best_moments, count(meter.trades))},
          {"average_worst_moment", ratio(meter.worst_moments, count(meter.trades))}};
}

bool is_trade_figure(std::string_view name) { return std::ranges::count(figures_of(TradeMeter{}), name, &Figure::name) > 0; }

std::vector<Figure> figures_of(const std::optional<EquityReport>& equity, const Conduct& conduct, const TradeMeter& trades,
                               Detail detail) {
  std::vector<Figure> all;
  const auto append = [&](const std::vector<Figure>& more) { all.insert(all.end(), more.begin(), more.end()); };
  if (equity) append(figures_of(*equity));
  if (!equity && conduct.ruin)
    for (Figure& figure : figures_of(*conduct.ruin))
      if (figure.name == "total_return" || figure.name.starts_with("max_drawdown")) all.push_back(std::move(figure));
  append({{"buy_and_hold_return", conduct.buy_and_hold},
          {"excess_return", conduct.earned - conduct.buy_and_hold},
          {"time_in_market", conduct.time_in_market},
          {"mean_exposure", conduct.mean_exposure},
          {"largest_exposure", conduct.largest_exposure},
          {"cost_of_fees", conduct.fees},
          {"cost_of_spread", conduct.spread},
          {"cost_of_slippage", conduct.slippage}});
  const auto& benchmark = conduct.benchmark;
  append({{"buy_and_hold_return_cash_dividends", conduct.buy_and_hold_cash_dividends},
          {"buy_and_hold_cagr", benchmark ? benchmark->annual_return : Conduct::none},
          {"buy_and_hold_max_drawdown", benchmark ? benchmark->drawdown.depth : Conduct::none},
          {"buy_and_hold_sharpe", benchmark ? benchmark->sharpe : Conduct::none}});
  append(figures_of(trades));
  if (!equity) return all;
  std::vector<double> returns;
  returns.reserve(equity->closes.size());
  for (const statistics::DayClose& close : equity->closes) returns.push_back(close.daily_return);
  const statistics::Tails tails = detail == Detail::sweep_row ? statistics::moments_of(returns) : statistics::tails_of(returns);
  append({{"best_day", tails.best},
          {"worst_day", tails.worst},
          {"value_at_risk_95", tails.value_at_risk},
          {"expected_shortfall_95", tails.expected_shortfall},
          {"skewness", tails.skewness},
          {"excess_kurtosis", tails.excess_kurtosis}});
  return all;
}

double figure_named(const std::vector<Figure>& figures, const std::string& name) {
  for (const Figure& figure : figures) {
    if (figure.name != name) continue;
    if (const double* value = std::get_if<double>(&figure.value)) return *value;
    if (const std::uint64_t* value = std::get_if<std::uint64_t>(&figure.value)) return static_cast<double>(*value);
  }
  return std::numeric_limits<double>::quiet_NaN();
}

bool benchmark_has_dividends(const std::vector<Figure>& figures) {
  return std::abs(figure_named(figures, "buy_and_hold_return") - figure_named(figures, "buy_and_hold_return_cash_dividends")) > 0;
}

std::string check_statistic(const std::string& name) {
  if (name == "max_drawdown") return "max_drawdown_daily_close";
  if (name == "cagr") return "annual_return_compound";
  std::string names;
  for (const Figure& figure : figures_of(EquityReport{}, {}, {})) {
    if (std::holds_alternative<std::string>(figure.value)) continue;
    if (figure.name == name) return name;
    names += (names.empty() ? "" : ", ") + figure.name;
  }
  throw std::invalid_argument("unknown statistic '" + name + "'. Choose one of: " + names);
}

bool is_minimized(const std::string& statistic) {
  static constexpr std::string_view minimized[] = {
      "annual_volatility", "stdev_daily_return_ddof1", "downside_deviation_daily", "excess_kurtosis", "longest_underwater_days",
      "negative_days", "losing_trades", "longest_losing_streak", "cost_of_fees", "cost_of_spread", "cost_of_slippage",
      "time_in_market", "mean_exposure", "largest_exposure", "average_holding_s"};
  return std::ranges::find(minimized, std::string_view(statistic)) != std::end(minimized);
}

double ranking_value(const std::vector<Figure>& figures, const std::string& statistic) {
  return figure_named(figures, "max_drawdown_all_observations") <= -1 ? Conduct::none : figure_named(figures, statistic);
}

bool is_better(const std::string& statistic, double value, double other) {
  if (std::isnan(value) || std::isnan(other)) return !std::isnan(value);
  return is_minimized(statistic) ? value < other : value > other;
}

}  // namespace tally::backtest
