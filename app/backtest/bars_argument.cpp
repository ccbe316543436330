#include "app/backtest/bars_argument.hpp"

#include <algorithm>
#include <cmath>

#include "app/exit_code.hpp"
#include "files/bar_rows.hpp"
#include "files/tables/product_name.hpp"
#include "market/bars/timeframe.hpp"
#include "messages/fixed_divisor.hpp"
#include "node/feeds/tape_bars.hpp"

namespace tally::backtest {
namespace {

namespace fs = std::filesystem;

constexpr int volume_decimals_max = 5;  // volumes with more decimals say nothing about the lot size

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

// Finds the tick that fits every price, and a lot that is small enough at the highest price.
class ProductMeter {
 public:
  void price(Price price) {
    highest_ = std::max(highest_, abs(price));
    if (std::uint64_t ticks = 0; tick_.of(price.units(), ticks)) return;
    for (; price.units() % tick_units_ != 0; tick_units_ /= 10) ++price_decimals_;
    tick_ = ExactDivisor(tick_units_);
  }
  void volume(Quantity volume) {
    if (std::uint64_t lots = 0; lot_.of(volume.units(), lots)) return;
    for (; volume.units() % lot_units_ != 0; lot_units_ /= 10) ++volume_decimals_;
    lot_ = ExactDivisor(lot_units_);
  }

  void write_to(BarsArgument& bars) const {
    bars.price_decimals = price_decimals_;
    bars.volume_decimals = volume_decimals_ > volume_decimals_max ? 0 : volume_decimals_;
    const double highest = static_cast<double>(highest_.units()) / 1e9,
                 lot_value_max = static_cast<double>(default_deposit) / 100;
    while (bars.volume_decimals < 9 && highest > lot_value_max * std::pow(10, bars.volume_decimals)) ++bars.volume_decimals;
  }

 private:
  int price_decimals_ = 2;  // whole prices are no reason for a spread of two currency units
  std::int64_t tick_units_ = 10'000'000;
  int volume_decimals_ = 0;
  std::int64_t lot_units_ = 1'000'000'000;
  ExactDivisor tick_{10'000'000}, lot_{1'000'000'000};  // the same units, tested without a division
  Price highest_;
};

void note_day(BarsArgument& bars, Time opened_at) {
  const std::int64_t day = opened_at.ns / ns_per_day - (opened_at.ns % ns_per_day < 0 ? 1 : 0);
  if (bars.days.empty() || *bars.days.rbegin() != day) bars.days.insert(bars.days.end(), day);
}

// Reads the whole file once. The tick of quotes follows from the bids and asks, because their mid has one more decimal.
void measure_file(BarsArgument& bars, TableOptions words) {
  words.say = {};  // the run prints the notes
  words.product = bars.product;
  BarRows rows(bars.file, std::nullopt, words);
  rows.prefer_plain();
  const std::string calendar(rows.calendar_timeframe());
  const std::int64_t calendar_ns = calendar.empty() ? 0 : bars::bar_length_of(calendar);
  ProductMeter meter;
  std::optional<Time> last;
  std::int64_t shortest = INT64_MAX;
  for (BarRow row; rows.next(row);) {
    if (!row.priced) continue;
    const std::int64_t distance = last ? std::abs(row.at.ns - last->ns) : 0;
    if (distance > 0) shortest = std::min(shortest, distance);
    last = row.at;
    try {
      for (std::size_t i = 0; i < row.prices.size(); ++i) {
        if (!rows.middles()) meter.price(row.plain ? row.plain->prices[i] : price_of(row.prices[i], true));
        if (row.quoted) meter.price(price_of(row.bid[i], true));
        if (row.quoted) meter.price(price_of(row.ask[i], true));
      }
    } catch (const DecimalError& error) {
      throw TextFileError(rows.where() + ": " + error.what());
    }
    meter.volume(row.plain ? row.plain->volume : volume_of(row.volume));
    note_day(bars, calendar.empty() ? row.at : Time{span_of(row, false, calendar_ns).start});
  }
  if (shortest == INT64_MAX) refuse_bars(bars.file + " has fewer than two bars with a price");
  bars.distance_ns = calendar.empty() ? std::min(shortest, ns_per_day) : calendar_ns;
  meter.write_to(bars);
}

// A tape's bars get the strategy's timeframe, unless the tape has only longer ones.
void measure_tape(BarsArgument& bars, const std::string& symbol, std::int64_t anchor_ns) {
  bars.distance_ns = std::max(anchor_ns, tape_resolution_ns(bars.file, symbol, bars.product));
  const TapeBars read = read_tape_bars(bars.file, symbol, bars.product, bars.distance_ns);
  const bool has_trades = std::ranges::any_of(read.bars, [](const BarObserved& bar) { return bar.volume != Quantity{}; });
  ProductMeter meter;
  for (const BarObserved& bar : read.bars) {
    if (has_trades || read.quotes.empty())
      for (const Price price : {bar.open, bar.high, bar.low, bar.close}) meter.price(price);
    meter.volume(bar.volume);
    note_day(bars, bar.opened_at);
  }
  for (const BarQuoted& quotes : read.quotes)
    for (const QuoteBar& side : {quotes.bid, quotes.ask})
      for (const Price price : {side.open, side.high, side.low, side.close}) meter.price(price);
  meter.write_to(bars);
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

BarsArgument measured_bars(const std::string& text, const TableOptions& words, std::int64_t anchor_ns) {
  BarsArgument bars = parse_bars_argument(text);
  if (bars.tape)
    measure_tape(bars, words.symbol, anchor_ns);
  else if (!bars.file.empty())
    measure_file(bars, words);
  return bars;
}

}  // namespace tally::backtest
