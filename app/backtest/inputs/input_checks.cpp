// Warnings about backtest inputs that are valid but probably unintended: a wide default spread, a large lot and missing stop
// ratios.
#include "app/backtest/inputs/input_checks.hpp"

#include <algorithm>

#include "app/backtest/prices/bar_prefetch.hpp"
#include "app/backtest/results/run_warnings.hpp"
#include "files/time_text.hpp"

namespace tally::backtest {
namespace {

constexpr std::int64_t spreads_per_price_min = 200;  // 0.5 %
constexpr double lots_per_position_min = 5;

Price default_spread_of(const Config& config, ProductId product) {
  return Price::from_units(2 * config.profile.venue.half_spread_ticks * config.product(product)->tick.units());
}

// The default configuration gives every position the same capital. The parts of a plan spend their remainders together.
double capital_per_position(const Config& config) {
  if (!config.plans.empty()) return number_of(config.investors.front().deposit);
  if (!config.groups.empty()) return number_of(config.groups.front().capital) / static_cast<double>(config.groups.front().slots);
  return config.subscriptions.empty() ? 0 : number_of(config.subscriptions.front().capital);
}

// Returns the price above which one lot is large enough for a warning. Contracts and an account's products have no such price,
// because their lots are not inferred.
Price price_of_large_lot(const Config& config, const ProductDefined& product) {
  const double price =
      capital_per_position(config) / lots_per_position_min / number_of(notional(Price::whole(1), product.lot, 1));
  const bool inferred = !config.account && product.multiplier == 1 && config.is_traded(product.product);
  return Price::from_units(inferred && price < 9e9 ? static_cast<std::int64_t>(price * 1e9) : INT64_MAX);
}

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
  if (config_.has_default_costs) check_prices(chunk);
}

void InputChecks::check_prices(const MarketChunk& chunk) {
  for (std::size_t series = unremarkable_price_ranges_.size(); series < config_.bars.size(); ++series) {
    const ProductId product = config_.bars[series].product;
    const std::int64_t spread = std::min(default_spread_of(config_, product).units(), INT64_MAX / spreads_per_price_min);
    unremarkable_price_ranges_.emplace_back(Price::from_units(spread * spreads_per_price_min),
                                            price_of_large_lot(config_, *config_.product(product)));
  }
  for (std::size_t i = 0; i < chunk.bars.size(); ++i) {
    const BarObserved& bar = chunk.bars[i];
    prefetch_after(&bar);
    const auto [lowest, highest] = unremarkable_price_ranges_[chunk.series[i]];
    if (abs(bar.close) < lowest && !wide_spread_ && !chunk.quotes_of(i)) warn_of_spread(bar);
    if (bar.close > highest && !large_lot_) warn_of_lot(bar);
  }
}

void InputChecks::warn_of_spread(const BarObserved& bar) {
  wide_spread_ = "The default spread of " + default_spread_of(config_, bar.product).text() +
                 " is more than 0.5 % of the price of " + std::string(bar.product.text()) + ", which was " + bar.close.text() +
                 " on " + iso_date(bar.opened_at) + ". If the real spread is smaller, pass a smaller --tick.";
}

void InputChecks::warn_of_lot(const BarObserved& bar) {
  const Quantity lot = config_.product(bar.product)->lot;
  large_lot_ = "One lot (" + lot.text() + ") of " + std::string(bar.product.text()) + " cost " +
               notional(bar.close, lot, 1).text() + " on " + iso_date(bar.opened_at) +
               ", which is more than a fifth of a position's initial capital. Up to that amount " +
               "stays idle. Raise --capital, or pass a smaller --lot if your broker trades fractions.";
}

std::vector<std::string> InputChecks::warnings() const {
  std::vector<std::string> all;
  if (wide_spread_) all.push_back(*wide_spread_);
  if (large_lot_) all.push_back(*large_lot_);
  for (const SignalFileSource& file : config_.signal_files)
    if (auto warning = missing_stop_warning(config_, file)) all.push_back(std::move(*warning));
  return all;
}

std::vector<std::string> input_warnings(const Config& config, std::span<const MarketChunk> chunks) {
  InputChecks checks(config);
  for (const MarketChunk& chunk : chunks) checks.take(chunk);
  std::vector<std::string> all = config.notes;
  std::ranges::move(checks.warnings(), std::back_inserter(all));
  return all;
}

}  // namespace tally::backtest
