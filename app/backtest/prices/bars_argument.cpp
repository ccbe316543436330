// Parses one --bars argument of a backtest, and infers the timeframe, tick and lot from its prices.
#include "app/backtest/prices/bars_argument.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include "app/backtest/prices/price_files.hpp"
#include "app/exit_code.hpp"
#include "files/tables/product_name.hpp"
#include "node/account/feeds/tape_bars.hpp"

namespace tally::backtest {
namespace {

namespace fs = std::filesystem;

constexpr int volume_decimals_max = 5;  // volumes with more decimals do not indicate the lot size

[[noreturn]] void refuse_bars(const std::string& why) { throw CommandFailed(exit_usage, why); }

BarsArgument parse_bars_argument(const std::string& text) {
  BarsArgument bars;
  const auto [product, from] = split_product_and_file(text);
  const std::string file_name = fs::path(from).filename().string();
  bars.product = from == text ? product_name_of(file_name.substr(0, file_name.find('.'))) : product;
  if (from.empty() || bars.product.empty())
    refuse_bars("--bars: '" + text + "' is not in the form PRODUCT=FILE, e.g. AAPL=prices.csv");
  if (from != "generate" && !from.starts_with("generate:")) {
    bars.file = from;
    bars.tape = is_tape_directory(from);
    return bars;
  }
  const std::size_t count = from.find(':'), seed = count == std::string::npos ? count : from.find(':', count + 1);
  if (count != std::string::npos) bars.count = from.substr(count + 1, seed == std::string::npos ? seed : seed - count - 1);
  if (seed != std::string::npos) bars.seed = from.substr(seed + 1);
  bars.distance_ns = 60 * ns_per_s;
  return bars;
}

// Chooses a tick that divides every price, and a lot that costs at most 1 % of the default deposit at the highest price.
void apply_measurements(BarsArgument& bars, const BarMeter& meter) {
  bars.days = meter.days;
  bars.price_decimals = meter.prices.decimals();
  bars.volume_decimals = meter.volumes.decimals() > volume_decimals_max ? 0 : meter.volumes.decimals();
  const double highest = static_cast<double>(meter.highest.units()) / 1e9,
               lot_value_max = static_cast<double>(default_deposit) / 100;
  while (bars.volume_decimals < 9 && highest > lot_value_max * std::pow(10, bars.volume_decimals)) ++bars.volume_decimals;
}

void measure_file(BarsArgument& bars, TableOptions table_options, PriceFiles& files) {
  table_options.product = bars.product;
  const PriceFile& file = files.measure(bars.file, table_options);
  if (file.distance_ns == 0) refuse_bars(bars.file + " has fewer than two bars with a price. Check the symbol and the dates");
  bars.distance_ns = file.distance_ns;
  apply_measurements(bars, file.meter);
}

// A tape (a market data recording) is read at the strategy's timeframe, or at its own resolution if that is coarser.
void measure_tape(BarsArgument& bars, const std::string& symbol, std::int64_t anchor_ns) {
  bars.distance_ns = std::max(anchor_ns, tape_resolution_ns(bars.file, symbol, bars.product));
  const TapeBars read = read_tape_bars(bars.file, symbol, bars.product, bars.distance_ns);
  const bool has_trades = std::ranges::any_of(read.bars, [](const BarObserved& bar) { return bar.volume != Quantity{}; });
  BarMeter meter;
  for (const BarObserved& bar : read.bars) {
    if (has_trades || read.quotes.empty())
      for (const Price price : {bar.open, bar.high, bar.low, bar.close}) meter.see_price(price);
    meter.record_bar_volume_and_day(bar.opened_at, bar.volume);
  }
  for (const BarQuoted& quotes : read.quotes)
    for (const QuoteBar& side : {quotes.bid, quotes.ask})
      for (const Price price : {side.open, side.high, side.low, side.close}) meter.see_price(price);
  apply_measurements(bars, meter);
}

}  // namespace

std::vector<std::string> with_directories_listed(const std::vector<std::string>& arguments) {
  std::vector<std::string> all;
  for (const std::string& text : arguments) {
    if (std::error_code unreadable; !fs::is_directory(text, unreadable) || is_tape_directory(text)) {
      all.push_back(text);
      continue;
    }
    std::set<std::string> files;
    for (const fs::directory_entry& entry : fs::directory_iterator(text))
      if (const std::string name = entry.path().filename().string(); name.find(".csv") != std::string::npos)
        files.insert(product_name_of(name.substr(0, name.find(".csv"))) + '=' + entry.path().string());
    if (files.empty())
      refuse_bars("--bars: directory " + text + " has no CSV files. Pass a file, a tape or a directory of price files.");
    all.insert(all.end(), files.begin(), files.end());
  }
  return all;
}

BarsArgument measured_bars(const std::string& text, const TableOptions& table_options, std::int64_t anchor_ns,
                           PriceFiles* files) {
  BarsArgument bars = parse_bars_argument(text);
  PriceFiles without_memory(0, 0);
  if (bars.tape)
    measure_tape(bars, table_options.symbol, anchor_ns);
  else if (!bars.file.empty())
    measure_file(bars, table_options, files ? *files : without_memory);
  return bars;
}

}  // namespace tally::backtest
