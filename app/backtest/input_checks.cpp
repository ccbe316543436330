#include "app/backtest/input_checks.hpp"

#include <algorithm>

#include "files/time_text.hpp"

namespace tally::backtest {
namespace {

constexpr std::int64_t spreads_per_price_min = 200;  // 0.5 %

std::optional<std::string> missing_stop_warning(const Config& config, const SignalFileSource& file) {
  std::size_t entries = 0, lacking = 0;
  for (const ScheduledSignal& signal : config.signals) {
    if (signal.source != file.source || signal.direction.value == 0) continue;
    ++entries;
    if (!signal.stop_loss_ratio) ++lacking;
  }
  if (lacking == 0 || lacking == entries) return std::nullopt;
  return "In " + std::filesystem::path(file.file).filename().string() + ", the stop ratio is empty in " +
         std::to_string(lacking) + " of " + std::to_string(entries) +
         " entries. By default, no position is then sized by its stop, and each uses all of its capital. Fill in those cells.";
}

}  // namespace

void InputChecks::take(const MarketChunk& chunk) {
  if (config_.has_default_costs && !wide_spread_) check_spreads(chunk);
  if (!config_.signals.empty()) check_stamps(chunk);
}

void InputChecks::check_spreads(const MarketChunk& chunk) {
  for (std::size_t series = spreads_.size(); series < config_.bars.size(); ++series) {
    const Price tick = config_.product(config_.bars[series].product)->tick;
    spreads_.push_back(Price::from_units(2 * config_.profile.venue.half_spread_ticks * tick.units()));
  }
  for (std::size_t i = 0; i < chunk.bars.size() && !wide_spread_; ++i) {
    const BarObserved& bar = chunk.bars[i];
    const Price spread = spreads_[chunk.series[i]];
    if (abs(bar.close).units() / spreads_per_price_min < spread.units() && !chunk.quotes_of(i))
      wide_spread_ = "The default spread of " + spread.text() + " is more than 0.5 % of the price of " +
                     std::string(bar.product.text()) + ", which was " + bar.close.text() + " on " + iso_date(bar.opened_at) +
                     ". If the real spread is smaller, pass a smaller --tick.";
  }
}

bool InputChecks::has_assumed_signal(Time at) const {
  return std::ranges::any_of(std::ranges::equal_range(config_.signals, at, {}, &ScheduledSignal::at),
                             &ScheduledSignal::stamp_is_assumed);
}

void InputChecks::check_stamps(const MarketChunk& chunk) {
  for (const BarObserved& bar : chunk.bars) {
    if (!last_close_ || *last_close_ < bar.opened_at) {
      if (has_assumed_signal(bar.opened_at)) signals_at_session_open_ = true;
      if (last_close_ && has_assumed_signal(*last_close_)) signals_at_session_close_ = true;
    }
    last_close_ = bar.closed_at;
  }
}

std::vector<std::string> InputChecks::warnings() const {
  std::vector<std::string> all;
  if (wide_spread_) all.push_back(*wide_spread_);
  for (const SignalFileSource& file : config_.signal_files)
    if (auto warning = missing_stop_warning(config_, file)) all.push_back(std::move(*warning));
  if (signals_at_session_open_ && !signals_at_session_close_)
    all.emplace_back(
        "The signals seem to have the opening times of their bars. If a signal uses its own bar's close, this run looks ahead by "
        "one bar. Pass --signal-stamp open, or confirm the times with --signal-stamp end.");
  return all;
}

}  // namespace tally::backtest
