// Bars that are read once and held in memory behave exactly like a streamed file.
#include "app/backtest/prices/held_bars.hpp"

#include <fstream>
#include <random>
#include <sstream>

#include "app/backtest/prices/batched_bars.hpp"
#include "app/backtest/prices/hashed_bytes.hpp"
#include "app/backtest/prices/market_feed.hpp"
#include "app/backtest/prices/price_files.hpp"
#include "files/bars/bars.hpp"
#include "files/time_text.hpp"
#include "messages/hex.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

constexpr std::int64_t row_count = 40;

Config config_for(const std::filesystem::path& file, std::int64_t bar_ns) {
  Config config;
  config.profile.products = {job::product_of("SPY")};
  config.timeframe_ns = bar_ns;
  config.bars.emplace_back().product = ProductId("SPY");
  config.bars.back().file = file.string();
  return config;
}

// Returns CSV bars of trades, quotes, or trades with corporate actions. About one row in `rarity` is malformed, repeated or out
// of order.
std::string random_prices(std::mt19937_64& random, std::int64_t bar_ns, int kind, std::uint64_t rarity) {
  const std::vector<std::string> odd{"", "0", "null", "1e2", "2", "300", "100.0299987792969", "x", "123456789012345"};
  std::vector<std::string> cells{"100", "103", "98", "101", "100", "103", "98", "101"};
  if (kind == 0) cells.resize(5);
  if (kind == 2) cells = {"100", "103", "98", "101", "101", "", ""};
  std::string text = kind == 0   ? "time,open,high,low,close,volume\n"
                     : kind == 1 ? "time,bid_open,bid_high,bid_low,bid_close,ask_open,ask_high,ask_low,ask_close\n"
                                 : "time,open,high,low,close,Adj Close,Dividends,Stock Splits\n";
  for (std::int64_t i = 0; i < row_count; ++i) {
    const Time at = job::default_start + (random() % rarity == 0 ? -i : i) * bar_ns;
    std::string row = exact_iso_time(at).substr(0, bar_ns < ns_per_day ? 19 : 10);
    for (const std::string& whole : cells) {
      const std::string usual = whole.empty() ? "0" : whole + '.' + std::to_string(random() % 1'000);
      row += ',' + (random() % (2 * rarity) == 0 ? odd[random() % odd.size()] : usual);
    }
    text += row + '\n';
    if (random() % rarity == 0) text += std::array<std::string, 4>{row, "", "a remark", row + ",1"}[random() % 4] + '\n';
  }
  return text;
}

// The bars, notes and error of a run, in their order.
std::string fed_text(Config config, std::size_t chunk_bars = 1) {
  std::ostringstream text;
  for (BarSource& source : config.bars) source.words.say = [&](const std::string& note) { text << note << '\n'; };
  try {
    MarketFeed feed(config);
    for (MarketChunk chunk; feed.next(chunk, chunk_bars); text << '\n')
      for (std::size_t i = 0; i < chunk.bars.size(); ++i) {
        const BarObserved& bar = chunk.bars[i];
        text << bar.product.text() << chunk.series.at(i) << ' ';
        const BarQuoted quotes = chunk.quotes_of(i) ? *chunk.quotes_of(i) : BarQuoted{};
        for (const QuoteBar& side : {QuoteBar{bar.open, bar.high, bar.low, bar.close}, quotes.bid, quotes.ask})
          for (const Price price : {side.open, side.high, side.low, side.close}) text << price.units() << ' ';
        text << bar.volume.text() << ' ' << bar.opened_at.ns << ' ' << bar.closed_at.ns << '\n';
      }
    text << feed.left_out();
  } catch (const std::exception& error) {
    text << error.what();
  }
  return text.str();
}

// Files with equal arguments have equal times. Some have a jump, a huge volume or a damaged character.
std::string member_prices(std::mt19937_64& random, std::int64_t bar_ns, std::int64_t rows, const char* line_end) {
  std::string text = std::string("time,open,high,low,close,volume") + line_end;
  for (std::int64_t i = 0; i < rows; ++i) {
    text += exact_iso_time(job::default_start + (i + i / 5) * bar_ns).substr(0, bar_ns < ns_per_day ? 19 : 10);
    const int factor = random() % 400 == 0 ? std::array{4, 10, 100}[random() % 3] : 1;
    for (const int whole : {100, 103, 98, 101})
      text += ',' + std::to_string(whole * factor) + '.' + std::to_string(random() % 101);
    text += ',' + std::to_string(random() % (i % 7 == 0 ? 100'000'000'000 : 1'000)) + line_end;
  }
  constexpr std::string_view damage = "09-.,\" e\r\n\xA0";
  if (random() % 5 == 0) text[random() % text.size()] = damage[random() % damage.size()];
  return text;
}

std::string measurements_text(PriceFiles& files, const BarSource& source) try {
  const PriceFile& file = files.measure(source.file, source.table_options());
  std::ostringstream text;
  text << file.sha256 << file.distance_ns << file.meter.highest.text() << file.meter.prices.decimals()
       << file.meter.volumes.decimals();
  for (const std::int32_t day : file.meter.days) text << ' ' << day;
  return text.str();
} catch (const TextFileError& error) {
  return error.what();
}

std::string history_text(const PriceHistory& history) {
  std::ostringstream text;
  text << std::hexfloat << history.columns() << history.bar_ns() << history.from_yfinance();
  for (const PriceHistory::Row& row : history.rows())
    text << row.opened_at.ns << ' ' << row.open << row.close << row.factor << row.error << ' ' << row.dividend.text() << ' '
         << (row.split ? row.split->text() : "") << ' ' << row.line << '\n';
  return text.str();
}

}  // namespace

TEST_CASE("Held bars give the bars, notes, errors and price history of the streamed file") {
  std::mt19937_64 random(49);
  const TemporaryDirectory directory;
  const std::filesystem::path file = directory.path() / "bars.csv";
  int held = 0, histories = 0;
  for (int round = 0; round < 400; ++round) {
    const std::int64_t bar_ns = std::array{60 * ns_per_s, ns_per_day, 7 * ns_per_day}[random() % 3];
    const std::string text = random_prices(random, bar_ns, round % 3, 50);
    std::ofstream(file) << text;
    Config config = config_for(file, bar_ns);
    BarSource& source = config.bars.front();
    source.words.bad_bars = std::array{"", "skip", "repair"}[random() % 3];
    source.stamped_at_end = random() % 4 == 0;
    if (random() % 2 == 0) config.until = job::default_start + row_count / 2 * bar_ns;
    CAPTURE(round, text);
    const std::string streamed = fed_text(config);
    PriceFiles().attach_to(config);
    if (!source.held) continue;
    ++held;
    const bool columns = source.held->has_action_columns();
    if (const auto history = source.held->history(source.stamped_at_end, bar_ns, columns)) {
      BarRows rows(file, std::nullopt, source.table_options());
      REQUIRE(history_text(*history) == history_text(PriceHistory(rows, source.stamped_at_end, bar_ns, columns)));
      ++histories;
    }
    std::filesystem::remove(file);
    REQUIRE(fed_text(config) == streamed);
  }
  CHECK(held > 200);
  CHECK(histories > 150);
}

TEST_CASE("Files that share their times give the same results as if each were read alone") {
  std::mt19937_64 random(63);
  const TemporaryDirectory directory;
  int shared = 0;
  for (int round = 0; round < 400; ++round) {
    CAPTURE(round);
    const std::int64_t rows = round % 10 == 0 ? 300 : row_count;
    Config config;
    config.timeframe_ns = std::array{60 * ns_per_s, ns_per_day, 7 * ns_per_day}[random() % 3];
    config.profile.account.price_jump_factor = Ratio::parse("2");
    if (random() % 4 == 0) config.from = job::default_start + 9 * config.timeframe_ns;
    if (random() % 4 == 0) config.until = job::default_start + 30 * config.timeframe_ns;
    PriceFiles together;
    for (const char* const name : {"A", "B", "C"}) {
      config.profile.products.push_back(job::product_of("SPY"));
      BarSource& source = config.bars.emplace_back();
      source.product = config.profile.products.back().product = ProductId(name);
      source.file = (directory.path() / name).string();
      source.stamped_at_end = round % 7 == 0;
      std::ofstream(source.file) << member_prices(random, config.timeframe_ns, rows, round % 3 == 0 ? "\r\n" : "\n");
      if (PriceFiles alone; round % 4 != 0) REQUIRE(measurements_text(together, source) == measurements_text(alone, source));
    }
    const std::size_t chunk_bars = 1 + random() % 300;
    const std::string streamed = fed_text(config, chunk_bars);
    together.attach_to(config);
    REQUIRE(fed_text(config, chunk_bars) == streamed);
    const auto &first = config.bars.front().held, &last = config.bars.back().held;
    if (first && last && first->shares_times_with(*last)) ++shared;
  }
  CHECK(shared > 150);
}

TEST_CASE("Reading in batches delivers each bar, note and error at the same call") {
  const auto calls = [](std::int64_t last, bool fails, bool batched) {
    std::string text;
    const BatchedBars::NoteCallback print = [&](const std::string& note) { text += note; };
    const auto open = [=](const BatchedBars::NoteCallback& report_note) -> BatchedBars::Read {
      return [=](BarObserved& bar, std::optional<BarQuoted>& quotes) {
        const std::int64_t number = ++bar.closed_at.ns;
        quotes = number % 3 == 0 ? std::optional(BarQuoted{{}, {}, {}, bar.closed_at}) : std::nullopt;
        if (number % 41 == 0) report_note("note ");
        if (number == last && fails) throw TextFileError("error");
        return number < last;
      };
    };
    const BatchedBars::Read read = batched ? BatchedBars::Read(BatchedBars(print, open)) : open(print);
    try {
      std::optional<BarQuoted> quotes;
      for (BarObserved bar{}; read(bar, quotes);) text += std::to_string(quotes ? -quotes->closed_at.ns : bar.closed_at.ns) + ' ';
    } catch (const TextFileError& error) {
      text += error.what();
    }
    return text;
  };
  for (std::int64_t last = 1; last < 90; ++last)
    for (const bool fails : {false, true}) REQUIRE(calls(last, fails, true) == calls(last, fails, false));
}

TEST_CASE("Files beyond the memory budget are measured and hashed, and held only if they are small") {
  std::mt19937_64 random(49);
  const TemporaryDirectory directory;
  const std::string text = random_prices(random, ns_per_day, 0, 1'000'000);
  const auto path = [&](int number) { return (directory.path() / std::to_string(number)).string(); };
  for (int number = 0; number < 4; ++number) std::ofstream(path(number)) << text;
  PriceFiles files(3 * PriceFiles().measure(path(0), {}).bars->bytes() - 1, 0);
  CHECK(PriceFiles(0).measure(path(0), {}).bars != nullptr);
  for (int number = 0; number < 4; ++number) {
    const PriceFile& file = files.measure(path(number), {});
    CHECK((file.bars != nullptr) == (number < 2));
    CHECK(file.distance_ns == ns_per_day);
    CHECK(file.meter.prices.decimals() == 3);
    CHECK(std::ssize(file.meter.days) == row_count);
    CHECK(file.sha256 == to_hex(sha256(std::as_bytes(std::span(text)))));
  }
}

TEST_CASE("Packed rows keep every value, in as few bytes as its steps need") {
  std::mt19937_64 random(49);
  for (const std::int64_t count : {1, 255, 256, 257, 2'000}) {
    std::vector<std::array<std::int64_t, 4>> rows;
    PackedRows<4> packed;
    for (std::int64_t i = 0; i < count; ++i) {
      const auto any = static_cast<std::int64_t>(random());
      rows.push_back({-7, i * ns_per_day, any >> (i / 256 * 8), i % 2 == 0 ? INT64_MIN : INT64_MAX});
      packed.add(rows.back());
    }
    packed.finish();
    for (std::size_t row = 0; row < rows.size(); ++row)
      for (std::size_t column = 0; column < 4; ++column) REQUIRE(packed.at(row, column) == rows[row][column]);
    CHECK(packed.bytes() < 10 * rows.size() + 300);
  }
}

TEST_CASE("A file's hash does not depend on which parts of it were read") {
  const TemporaryDirectory directory;
  const std::filesystem::path file = directory.path() / "bytes";
  constexpr std::size_t whole = HashedBytes::whole_bytes_max, window = HashedBytes::window_bytes;
  std::string all;
  while (all.size() < whole + window) all += std::to_string(all.size()) + " is the offset of this sentence. ";
  for (const std::size_t size : {std::size_t{0}, whole, whole + 1, whole + window}) {
    const std::string text = all.substr(0, size);
    std::ofstream(file) << text;
    HashedBytes bytes(file);
    for (const std::size_t offset : {window - 5, whole - 5, std::size_t{3}, 2 * window}) {
      std::string piece(100, ' ');
      piece.resize(bytes.read(offset, piece));
      CHECK(piece == text.substr(std::min(offset, size), 100));
    }
    CHECK(bytes.finish() == to_hex(sha256(std::as_bytes(std::span(text)))));
  }
}

TEST_CASE("A large file has no hash after a failed read, however often the caller retries") {
  const TemporaryDirectory directory;
  const std::filesystem::path file = directory.path() / "bytes";
  std::ofstream(file) << std::string(2 * HashedBytes::whole_bytes_max, 'x');
  CHECK(HashedBytes(file).whole().empty());        // the hashing thread ends although the file is not read to its end
  std::vector<std::unique_ptr<FileBytes>> others;  // so that each read opens the file again
  for (int i = 0; i < FileBytes::descriptors_max; ++i) others.push_back(std::make_unique<FileBytes>(file));
  HashedBytes bytes(file);
  std::filesystem::remove(file);
  for (int attempt = 0; attempt < 3; ++attempt) CHECK_THROWS_AS(bytes.finish(), TextFileError);
}

TEST_CASE("Only some input files stay open, and any other is refused once it has been replaced") {
  const TemporaryDirectory directory;
  const std::filesystem::path file = directory.path() / "a", other = directory.path() / "b";
  std::ofstream(file) << "old";
  std::ofstream(other) << "new";
  std::vector<std::unique_ptr<FileBytes>> readers;
  for (int i = 0; i <= FileBytes::descriptors_max; ++i) readers.push_back(std::make_unique<FileBytes>(file));
  std::string text(3, ' ');
  CHECK(readers.back()->read(1, text) == 2);
  std::filesystem::rename(other, file);
  CHECK_THROWS_AS(readers.back()->read(0, text), TextFileError);
  CHECK(readers.front()->read(0, text) == 3);
  CHECK(text == "old");
}
