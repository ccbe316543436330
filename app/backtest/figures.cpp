#include "app/backtest/figures.hpp"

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
  const double net = number_of(trip.net());
  ++trades;
  winning += net > 0;
  losing += net < 0;
  if (net > 0) gains += net;
  if (net < 0) losses -= net;
  best = trades == 1 ? net : std::max(best, net);
  worst = trades == 1 ? net : std::min(worst, net);
  streak_ = net < 0 ? streak_ + 1 : 0;
  losing_streak = std::max(losing_streak, streak_);
  held_s += static_cast<double>(trip.closed_at - trip.opened_at) / 1e9;
  best_moments += number_of(trip.best.result);
  worst_moments += number_of(trip.worst.result);
}

void ExposureMeter::add(Money held, Money equity) {
  if (equity <= Money{}) return;
  const double share = statistics::ratio_of(held, equity);
  sum_.add(share);
  ++count_;
  largest_ = std::max(largest_, share);
}

double buy_and_hold(std::span<const FromTo> products) {
  statistics::Sum grown;
  for (const FromTo& product : products) {
    if (product.first <= Price{}) return Conduct::none;
    grown.add(number_of(product.last) / number_of(product.first));
  }
  return grown.value() / static_cast<double>(products.size()) - 1;
}

std::vector<Figure> figures_of(const TradeMeter& meter) {
  const auto count = [](std::uint64_t value) { return static_cast<double>(value); };
  return {{"trades", meter.trades},
          {"winning_trades", meter.winning},
          {"losing_trades", meter.losing},
          {"trade_win_rate", ratio(count(meter.winning), count(meter.winning + meter.losing))},
          {"trade_profit_factor", ratio(meter.gains, meter.losses)},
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

std::vector<Figure> figures_of(const std::optional<EquityReport>& equity, const Conduct& conduct, const TradeMeter& trades) {
  std::vector<Figure> all;
  const auto append = [&](const std::vector<Figure>& more) { all.insert(all.end(), more.begin(), more.end()); };
  if (equity) append(figures_of(*equity));
  append({{"buy_and_hold_return", conduct.buy_and_hold},
          {"excess_return", conduct.earned - conduct.buy_and_hold},
          {"time_in_market", conduct.time_in_market},
          {"mean_exposure", conduct.mean_exposure},
          {"largest_exposure", conduct.largest_exposure},
          {"cost_of_fees", conduct.fees},
          {"cost_of_spread", conduct.spread},
          {"cost_of_slippage", conduct.slippage}});
  append(figures_of(trades));
  if (!equity) return all;
  std::vector<double> returns;
  for (const statistics::DayClose& close : equity->closes) returns.push_back(close.daily_return);
  const statistics::Tails tails = statistics::tails_of(returns);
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

std::string check_statistic(const std::string& name) {
  std::string names;
  for (const Figure& figure : figures_of(EquityReport{}, {}, {})) {
    if (std::holds_alternative<std::string>(figure.value)) continue;
    if (figure.name == name) return name;
    names += (names.empty() ? "" : ", ") + figure.name;
  }
  throw std::invalid_argument("unknown statistic '" + name + "'. Choose one of: " + names);
}

}  // namespace tally::backtest
