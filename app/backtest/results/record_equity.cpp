// The part of the backtest's Recorder that values the account and samples its equity.
#include <algorithm>

#include "actors/rules/capital.hpp"
#include "app/backtest/results/record.hpp"
#include "app/backtest/results/trading_day.hpp"
#include "files/time_text.hpp"
#include "strategy/statistics/ratio.hpp"

namespace tally::backtest {

// Summarizes the run's return, benchmark, exposure and costs.
Conduct Recorder::conduct(Time began, Time now, const Mark& mark) const {
  Conduct conduct;
  const Money grown = plan_ ? plan_->without_payments(equity(mark)) : equity(mark);
  if (initial_ > Money{}) conduct.earned = statistics::ratio_of(grown - initial_, initial_);
  conduct.buy_and_hold = benchmark_.total_return(first_, mark, Benchmark::Dividends::reinvested);
  conduct.buy_and_hold_cash_dividends = benchmark_.total_return(first_, mark, Benchmark::Dividends::kept_as_cash);
  conduct.benchmark = benchmark_.performance(first_);
  if (now > began) conduct.time_in_market = static_cast<double>(trips_.held_ns(now)) / static_cast<double>(now - began);
  conduct.mean_exposure = exposure_.mean();
  conduct.largest_exposure = exposure_.largest();
  conduct.fees = number_of(fees_);
  conduct.spread = costs_known_ ? number_of(spread_) : Conduct::none;
  conduct.slippage = costs_known_ ? number_of(slippage_) : Conduct::none;
  if (!no_statistics_.empty()) conduct.ruin = drawdown_report();
  return conduct;
}

[[gnu::flatten]] void Recorder::add_to_price_curves(const strategy::Closes& closes, Time until) {
  for (std::uint32_t series = 0; series < prices_.size(); ++series) {
    const strategy::Closes::Series* const series_closes = closes.of(series);
    const auto is_due = [&](std::size_t i) {
      return series_closes && i < series_closes->size() && series_closes->closed_at[i] <= until.ns;
    };
    const auto number = [](std::int64_t units) { return number_of(Price::from_units(units)); };
    for (std::size_t i = 0; is_due(i);) {
      const std::size_t first = i, end = i + prices_[series].room();
      std::int64_t low = series_closes->units[i], high = low;
      while (++i < end && is_due(i)) {
        low = std::min(low, series_closes->units[i]);
        high = std::max(high, series_closes->units[i]);
      }
      prices_[series].add({series_closes->closed_at[i - 1], number(low), number(high), number(series_closes->units[i - 1])},
                          i - first);
    }
  }
}

Money Recorder::in_account(Money amount, std::string_view currency) const {
  return currency.empty() ? amount : in_account_currency(amount, rate_of_(std::string(currency)));
}

double Recorder::rate_of(const std::string& currency) const { return currency.empty() ? 1 : number_of(rate_of_(currency)); }

// `positions`: market values by currency. Each currency is added up first and converted once.
Money Recorder::value_of(Money cash, const OtherBalances& other, std::map<std::string, Money> positions) const {
  for (const auto* balances : {&other.cash, &other.owed})
    for (const auto& [currency, amount] : *balances) positions[currency] += amount;
  for (const auto& [currency, amount] : positions) cash += in_account(amount, currency);
  return cash;
}

// Returns the investor's equity.
Money Recorder::worth(const InvestorResult& investor, const Mark& mark) const {
  std::map<std::string, Money> positions;
  for (const auto& [id, quantity] : investor.position)
    positions[product(id).currency] += notional(mark(id), quantity, multiplier_of(product(id)));
  return value_of(investor.cash, investor.other, std::move(positions));
}

Money Recorder::equity(const Mark& mark) const {
  if (!other_.cash.empty() || !other_.owed.empty()) return equity_in_currencies(mark);
  Money equity = cash_;
  for (const OpenPosition& open : open_) {
    if (!open.product->currency.empty()) return equity_in_currencies(mark);
    equity += notional(mark(open.product->product), open.quantity, open.multiplier);
  }
  return equity;
}

Money Recorder::equity_in_currencies(const Mark& mark) const {
  Money equity = cash_;
  std::map<std::string, Money> foreign;
  for (const auto& [product, multiplier, quantity] : open_)
    (product->currency.empty() ? equity : foreign[product->currency]) += notional(mark(product->product), quantity, multiplier);
  return value_of(equity, other_, std::move(foreign));
}

// Sets the trading day of the next equity sample from the latest bars. The sample's own time will not do, because daily samples
// are taken at midnight UTC, which may already be the next day.
[[gnu::flatten]] void Recorder::advance_sample_day() {
  if (config_.equity_every_ns < ns_per_day || !bar_of_) return;
  const BarSource* previous = nullptr;
  Time previous_close;
  for (const BarSource& source : config_.bars) {
    const BarObserved* bar = source.of == BarsOf::contract ? nullptr : bar_of_(source.product);
    if (!bar) continue;
    const bool same_close = previous && bar->closed_at == previous_close;
    if (same_close && (previous_close.ns % ns_per_day == 0 || have_same_trading_days(source, *previous))) continue;
    sample_day_ = std::max(sample_day_.value_or(INT64_MIN), trading_day_of(config_, source, bar->closed_at));
    previous = &source;
    previous_close = bar->closed_at;
  }
}

Money Recorder::gross_exposure(const Mark& mark) const {
  Money gross;
  for (const auto& [product, multiplier, quantity] : open_)
    gross += in_account(abs(notional(mark(product->product), quantity, multiplier)), product->currency);
  return gross;
}

std::vector<Money> Recorder::market_values(const Mark& mark) const {
  std::vector<Money> values(config_.bars.size());
  for (const auto& [product, multiplier, quantity] : open_)
    values[series_of_.at(product->product)] =
        in_account(notional(mark(product->product), quantity, multiplier), product->currency);
  return values;
}

void Recorder::add_to_curves(Time at, Money equity) {
  const double number = number_of(equity);
  curve_.add(at.ns, number);
  peak_equity_ = std::max({peak_equity_, number_of(initial_), number});
  if (peak_equity_ > 0) drawdowns_.add(at.ns, number / peak_equity_ - 1);
}

[[gnu::always_inline]] inline void Recorder::add_to_statistics(Time at, Money equity) {
  if (equity <= Money{} && no_statistics_.empty())
    no_statistics_ = "equity was zero or negative at " + exact_iso_time(at) + ", so returns are undefined";
  equity_->add(at, {equity, 0}, sample_day_);
}

void Recorder::sample(Time at, const Mark& mark) {
  advance_sample_day();
  const Money current_equity = equity(mark);
  const Money grown = plan_ ? plan_->without_payments(current_equity) : current_equity;
  if (plan_) plan_->sample(at, current_equity, [&] { return market_values(mark); });
  if (listeners_.detail >= Detail::statistics) {
    exposure_.add(gross_exposure(mark), current_equity);
    benchmark_.sample(at, sample_day_);
  }
  if (listeners_.detail == Detail::report) add_to_curves(at, grown);
  if (listeners_.equity)
    listeners_.equity(at, current_equity, other_.cash.empty() ? cash_ : value_of(cash_, {other_.cash, {}}, {}), sample_day_);
  if (!equity_) {
    EquityTerms terms = config_.statistics;
    terms.midnight_ends_day = true;
    terms.daily_drawdowns = listeners_.detail == Detail::report;
    equity_.emplace(terms, initial_);
    no_statistics_.clear();
  }
  add_to_statistics(at, grown);
}

// Handles only a sweep's usual case, which needs nothing but the equity of one position in the account's currency.
[[gnu::flatten]] bool Recorder::sample_closes(std::span<const BarObserved> bars) {
  if (listeners_.detail != Detail::sweep_row || listeners_.equity || !equity_ || !sample_day_) return false;
  if (open_.size() != 1 || !open_.front().product->currency.empty() || !other_.cash.empty() || !other_.owed.empty()) return false;
  for (const BarObserved& bar : bars) {
    *sample_day_ = std::max(*sample_day_, trading_day_of(config_, config_.bars.front(), bar.closed_at));
    add_to_statistics(bar.closed_at, cash_ + notional(bar.close, open_.front().quantity, open_.front().multiplier));
  }
  return true;
}

std::optional<EquityReport> Recorder::drawdown_report() const {
  if (!equity_ || initial_ <= Money{}) return std::nullopt;
  return equity_->report();
}

std::optional<EquityReport> Recorder::equity_report() const {
  if (!no_statistics_.empty()) return std::nullopt;
  return equity_->report();
}

}  // namespace tally::backtest
