// Reads and caches a backtest's price files. One pass infers a file's timeframe, tick size and lot size, hashes the file, and
// keeps its bars in memory if they fit the budget.
#include "app/backtest/prices/price_files.hpp"

#include "app/backtest/config/config.hpp"
#include "app/backtest/prices/hashed_bytes.hpp"
#include "app/backtest/prices/held_bars.hpp"
#include "app/backtest/prices/price_template.hpp"

namespace tally::backtest {

// A parsed file whose timestamps are reused for other files with the same dates.
struct KnownCalendar {
  PriceTemplate text;
  PriceFile file;
};

namespace {

constexpr std::size_t text_bytes_per_held_byte = 4;  // an estimate

// Updates the highest price and the number of decimals. Whole cents are skipped, because the meter starts at two decimals.
[[gnu::always_inline]] inline void measure_plain_prices(BarMeter& meter, const PlainBar& bar) {
  constexpr std::uint64_t cent = 10'000'000;
  meter.highest = std::max(meter.highest, bar.prices[1]);
#pragma GCC unroll 4
  for (const Price price : bar.prices)
    if (static_cast<std::uint64_t>(price.units()) % cent != 0) meter.see_price(price);
}

// Measures the shortest interval between rows, and the decimals of their prices and volumes.
class PriceRowMeter {
 public:
  explicit PriceRowMeter(const BarRows& rows)
      : rows_(rows), calendar_ns_(rows.calendar_timeframe().empty() ? 0 : bars::bar_length_of(rows.calendar_timeframe())) {}

  [[gnu::flatten]] void see(const BarRow& row) {
    if (!meter_.days.empty() && row.at != previous_time_ && !previous_had_period_)
      shortest_ns_ = std::min(shortest_ns_, std::abs(row.at.ns - previous_time_.ns));
    previous_time_ = row.at;
    previous_had_period_ = calendar_ns_ == 0 && row.period;
    if (row.plain)
      measure_plain_prices(meter_, *row.plain);
    else
      measure_parsed_prices(row);
    meter_.record_bar_volume_and_day({span_of(row, false, calendar_ns_).start},
                                     row.plain ? row.plain->volume : volume_of(row.volume));
  }

  PriceFile result() const {
    return {meter_, shortest_ns_ == INT64_MAX ? 0 : calendar_ns_ != 0 ? calendar_ns_ : std::min(shortest_ns_, ns_per_day)};
  }

 private:
  // The tick of quotes follows from the bids and asks, because their mid has one more decimal.
  [[gnu::noinline]] void measure_parsed_prices(const BarRow& row) try {
    for (std::size_t i = 0; i < row.prices.size(); ++i) {
      if (!rows_.middles()) meter_.see_price(price_of(row.prices[i], true));
      if (row.quoted) meter_.see_price(price_of(row.bid[i], true));
      if (row.quoted) meter_.see_price(price_of(row.ask[i], true));
    }
  } catch (const DecimalError& error) {
    throw TextFileError(rows_.where() + ": " + error.what());
  }

  const BarRows& rows_;
  std::int64_t calendar_ns_, shortest_ns_ = INT64_MAX;
  Time previous_time_;
  bool previous_had_period_ = false;  // the interval after a row with an explicit period is not measured
  BarMeter meter_;
};

PriceFile read_price_rows(BarRows& rows, std::size_t bytes_max, bool infers_settings) {
  rows.prefer_plain();
  PriceRowMeter meter(rows);
  auto held = bytes_max > 0 ? std::make_shared<HeldBars>(rows) : nullptr;
  for (BarRow row; (held || infers_settings) && rows.next(row);) {
    if (infers_settings && row.priced) meter.see(row);
    if (held && (!held->add(rows, row) || held->bytes() > bytes_max)) held.reset();
  }
  PriceFile file = meter.result();
  if (held) held->finish(rows);
  if (held && held->bytes() <= bytes_max) file.bars = std::move(held);
  return file;
}

// Fast path for a file with the same timestamps as an earlier file. Returns nullopt if they differ.
std::optional<PriceFile> read_with_calendar(KnownCalendar& calendar, std::string_view text, std::size_t bytes_max,
                                            bool infers_settings) {
  const std::span<const PlainBar> numbers = calendar.text.numbers_of(text);
  if (numbers.empty()) return std::nullopt;
  PriceFile file{{.days = calendar.file.meter.days}, calendar.file.distance_ns};
  if (infers_settings)
    for (const PlainBar& bar : numbers) {
      measure_plain_prices(file.meter, bar);
      file.meter.volumes.see(bar.volume.units());
    }
  file.bars = std::make_shared<HeldBars>(calendar.file.bars->with_numbers(numbers));
  if (file.bars->bytes() > bytes_max) file.bars.reset();
  return file;
}

// Null for a pipe, and for a file that cannot be read. BarRows then opens it, or reports the error.
std::shared_ptr<HashedBytes> hashed_bytes_of(const std::string& file) try {
  return std::filesystem::is_regular_file(file) ? std::make_shared<HashedBytes>(file) : nullptr;
} catch (const std::runtime_error&) {
  return nullptr;
}

PriceFile read_price_file(const std::string& file, const std::shared_ptr<HashedBytes>& bytes, std::optional<QuoteSide> side,
                          const TableOptions& options, std::size_t bytes_max, bool infers_settings,
                          std::shared_ptr<KnownCalendar>& calendar) {
  if (!bytes) {
    BarRows rows(file, side, options);
    return read_price_rows(rows, 0, infers_settings);
  }
  std::optional<PriceFile> read =
      calendar ? read_with_calendar(*calendar, bytes->whole(), bytes_max, infers_settings) : std::nullopt;
  try {
    if (!read) {
      BarRows rows(file, side, options, BarRows::Late::unexpected, bytes);
      read = read_price_rows(rows, bytes_max, infers_settings);
      if (read->bars && read->bars->is_plain())
        if (auto text = PriceTemplate::of(bytes->whole(), rows.table(), read->bars->size()))
          calendar = std::make_shared<KnownCalendar>(KnownCalendar{std::move(*text), *read});
    }
  } catch (const std::exception&) {  // retry with sorting, which fixes OrderNotIncreasing and may change other errors
    BarRows rows(file, side, options, BarRows::Late::refused, bytes);
    read = read_price_rows(rows, bytes_max, infers_settings);
  }
  return std::move(*read);
}

// In this case the bars are not needed before the run, so it is faster to parse them on a second thread during the run.
bool is_one_run_on_one_large_file(const Config& config) {
  if (config.bars.size() != 1 || !config.sweep.empty() || config.walk_forward || !config.fact_files.empty()) return false;
  std::error_code unreadable;
  return std::filesystem::file_size(config.bars.front().file, unreadable) > HashedBytes::whole_bytes_max;
}

}  // namespace

const PriceFile& PriceFiles::measure(const std::string& file, const TableOptions& options) try {
  return load(file, std::nullopt, options, true);
} catch (const TextFileError& error) {
  if (!options.bad_bars.empty() || small_bytes_ == 0 || !std::filesystem::is_regular_file(file)) throw;
  // attach_to() finds the invalid rows again, and they are reported with the problems of the other files.
  TableOptions lenient = options;
  lenient.bad_bars = "skip";
  try {
    if (const PriceFile& rest = load(file, std::nullopt, lenient, true); rest.distance_ns != 0) return rest;
  } catch (const TextFileError&) {
    throw TextFileError(error);
  }
  throw;
}

// A file that is read for a second product may have a column of closes for each.
std::optional<PriceFile> PriceFiles::read_next_column(const std::string& file, const TableOptions& options,
                                                      std::size_t bytes_max) {
  if (file != previous_.file || bytes_max == 0 || !options.columns.empty() || !options.symbol.empty()) return std::nullopt;
  if (!previous_.columns) previous_.columns.emplace(file, options.product);
  const std::shared_ptr<FileBytes> bytes = previous_.columns->take(options.product);
  if (!bytes) return std::nullopt;
  TableOptions of_column = options;
  if (previous_.columns->has_decimal_commas()) of_column.columns = "decimal=comma";
  BarRows rows(file, std::nullopt, of_column, BarRows::Late::refused, bytes);
  PriceFile read = read_price_rows(rows, bytes_max, true);
  read.sha256 = previous_.sha256;
  if (read.bars) bytes_left_ -= std::min(bytes_left_, read.bars->bytes());
  return read;
}

const PriceFile& PriceFiles::load(const std::string& file, std::optional<QuoteSide> side, TableOptions options,
                                  bool infers_settings) {
  const Key key{{std::filesystem::absolute(file).lexically_normal().string(), options.product, options.columns, options.time,
                 options.file_zone, options.symbol, options.bad_bars},
                side};
  if (const auto cached = files_.find(key); cached != files_.end() && (!infers_settings || cached->second.distance_ns != 0))
    return cached->second;
  options.say = {};  // the run prints the notes
  std::size_t bytes_max = std::max(bytes_left_, small_bytes_);
  if (std::error_code unreadable; std::filesystem::file_size(file, unreadable) / text_bytes_per_held_byte > bytes_max)
    bytes_max = 0;
  if (bytes_max == 0 && !infers_settings) return files_[key];
  if (auto column = side ? std::nullopt : read_next_column(file, options, bytes_max)) return files_[key] = std::move(*column);
  const auto bytes = hashed_bytes_of(file);
  // Files that are read with the same options share a calendar, so its key omits the path and the product name.
  Key options_key = key;
  options_key.first[0].clear();
  options_key.first[1] = options.product.empty() ? "" : "any product";
  PriceFile read =
      read_price_file(file, bytes, side, options, bytes_max, infers_settings, calendars_[{options_key, infers_settings}]);
  if (bytes) read.sha256 = bytes->finish();
  if (read.bars && read.bars->closes_only() && file != previous_.file) previous_ = {file, read.sha256, std::nullopt};
  if (read.bars) bytes_left_ -= std::min(bytes_left_, read.bars->bytes());
  return files_[key] = std::move(read);
}

void PriceFiles::attach_to(Config& config) {
  if (files_.empty() && is_one_run_on_one_large_file(config)) return;
  if (config.mode == Mode::matches_only) bytes_left_ = std::min(bytes_left_, matches_only_budget);
  for (BarSource& source : config.bars) {
    if (source.made || source.file.empty()) continue;
    try {
      const PriceFile& file = load(source.file, source.side, source.table_options(), false);
      source.held = file.bars;
      source.sha256 = file.sha256;
    } catch (const std::exception& error) {
      source.held = nullptr;
      if (!config.until) source.problems = error.what();  // otherwise the run may end before the invalid row
    }
  }
}

}  // namespace tally::backtest
