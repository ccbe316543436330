// The reader's shortcuts give the same results as its general code.
#include <ctime>
#include <fstream>
#include <random>

#include "files/bar_rows.hpp"
#include "files/tables/quick_decimal.hpp"
#include "files/tables/row_cells.hpp"
#include "files/tables/row_time.hpp"
#include "files/time_text.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

std::string printed_time(std::time_t seconds, const char* format) {
  std::tm utc{};
  gmtime_r(&seconds, &utc);
  std::array<char, 64> text{};
  return {text.data(), std::strftime(text.data(), text.size(), format, &utc)};
}

// The UTC and local time of a cell; none if it is refused.
std::optional<std::pair<Time, std::int64_t>> times_in(RowTime& reader, const std::string& cell) try {
  const Time utc = reader.at(cell);
  return std::pair{utc, reader.local_ns()};
} catch (const TimeError&) {
  return std::nullopt;
}

// Minute or daily bars in which some cells are odd or wrong.
std::string random_bars_text(std::mt19937_64& random) {
  const std::vector<std::string> odd{"",  "0",   "-1", "null", "1e2", "99", "103", "100.123456789", "100.0299987792969",
                                     "x", "1e30"};
  std::string text = "time,open,high,low,close,volume\n";
  const std::time_t step = random() % 2 == 0 ? 60 : 86'400;
  for (std::time_t row = 0; row < 40; ++row) {
    text += printed_time(1'709'100'000 + step * row + (random() % 50 == 0 ? 5 : 0), "%Y-%m-%d %H:%M:%S");
    for (const char* whole : {"100", "102", "99", "101", "5"})
      text += ',' + (random() % 60 == 0 ? odd[random() % odd.size()] : whole + ('.' + std::to_string(random() % 10'000'000)));
    text += '\n';
  }
  return text;
}

// The rows, notes and error of a file, as text. Counts the plain rows if `plain_rows` is given.
std::string bars_read(const std::filesystem::path& file, const char* bad_bars, std::size_t* plain_rows) {
  std::string text;
  TableOptions options;
  options.say = [&](const std::string& note) { text += note; };
  options.bad_bars = bad_bars;
  options.product = "X";
  try {
    BarRows rows(file, std::nullopt, options);
    if (plain_rows != nullptr) rows.prefer_plain();
    for (BarRow row; rows.next(row);) {
      text += '\n' + exact_iso_time(row.at);
      if (!row.priced) continue;
      for (std::size_t i = 0; i < 4; ++i)
        text += ' ' + (row.plain ? row.plain->prices[i] : price_of(row.prices[i], false)).text();
      text += ' ' + (row.plain ? row.plain->volume : volume_of(row.volume)).text();
      if (row.plain && plain_rows != nullptr) ++*plain_rows;
    }
  } catch (const std::runtime_error& error) {
    text += error.what();
  }
  return text;
}

}  // namespace

TEST_CASE("Reading plain bars gives the rows, notes and errors of the general reader") {
  std::mt19937_64 random(35);
  const TemporaryDirectory directory;
  const std::filesystem::path file = directory.path() / "bars.csv";
  std::size_t plain_rows = 0;
  for (int round = 0; round < 200; ++round) {
    const std::string text = random_bars_text(random);
    std::ofstream(file) << text;
    CAPTURE(text);
    for (const char* bad_bars : {"", "skip", "repair"})
      REQUIRE(bars_read(file, bad_bars, &plain_rows) == bars_read(file, bad_bars, nullptr));
  }
  CHECK(plain_rows > 10'000);
}

TEST_CASE("Reading eight digits at a time accepts exactly the plain decimals, with their values") {
  std::mt19937_64 random(35);
  std::size_t accepted = 0;
  for (int round = 0; round < 50'000; ++round) {
    std::string text;
    for (std::size_t size = 1 + random() % 18; size > 0; --size) text += static_cast<char>('0' + random() % 10);
    for (std::size_t changes = random() % 3; changes > 0; --changes)
      text[random() % text.size()] = random() % 3 == 0 ? static_cast<char>(random() % 256) : '.';
    if (text.front() == '-') continue;
    const bool plain = text.find_first_not_of("0123456789.") == std::string::npos && std::ranges::count(text, '.') <= 1 &&
                       text.front() != '.' && text.back() != '.';
    WrittenDecimal number;
    CAPTURE(text);
    REQUIRE(quick_decimal(text, number) == plain);
    if (!plain) continue;
    REQUIRE(number.value == WrittenDecimal::parse(text).value);
    REQUIRE(number.decimals == WrittenDecimal::parse(text).decimals);
    ++accepted;
  }
  CHECK(accepted > 20'000);
}

TEST_CASE("A number is read the same whichever cells precede it in its column") {
  std::mt19937_64 random(49);
  for (const char decimal : {'.', ','}) {
    DecimalColumn column;
    for (int round = 0; round < 30'000; ++round) {
      std::string text;
      for (std::size_t size = 1 + random() % 9; size > 0; --size) text += static_cast<char>('0' + random() % 10);
      if (const std::size_t at = random() % 12; at < text.size()) text[at] = decimal;
      if (const std::size_t at = random() % 30; at < text.size()) text[at] = "-.,/: +*\xFF"[random() % 9];
      Written<Price> expected;
      Price price;
      CAPTURE(text);
      REQUIRE(column.read(text, price, decimal) == quick_decimal(text, expected, decimal));
      REQUIRE(price == expected.value);
    }
  }
}

TEST_CASE("A date in the month of the previous one is read as the general parser reads it") {
  RowTime reader;
  for (const char* month : {"2023-02-", "2024-02-", "2024-04-", "1969-12-", "2024-13-", "2262-01-", "20x4-01-"})
    for (int day = 0; day < 70; ++day) {
      const std::string cell = month + std::to_string(100 + day % 35).substr(1);
      const auto general = written_time(cell);
      const auto fast = times_in(reader, cell);
      CAPTURE(cell);
      REQUIRE(fast.has_value() == general.has_value());
      if (fast) REQUIRE(fast->first.ns == *general->day * ns_per_day);
    }
}

TEST_CASE("The shortcut for plain lines finds the lines of the general reader") {
  std::mt19937_64 random(49);
  const TemporaryDirectory directory;
  const std::filesystem::path file = directory.path() / "lines";
  std::string text;
  while (text.size() < 150'000) text += std::array{"1", "2,3", "4.5,6.7", "\n", "\r\n", "\r\r\n"}[random() % 6];
  std::ofstream(file) << text;
  TextLines fast(file), general(file);
  std::size_t plain = 0;
  for (std::string_view line, expected; general.next(expected);) {
    if (fast.next_plain(line))
      ++plain;
    else
      REQUIRE(fast.next(line));
    REQUIRE(line == expected);
  }
  CHECK(fast.number() == general.number());
  CHECK(plain > 5'000);
}

TEST_CASE("A time that resembles the previous one is read as it is on its own") {
  std::mt19937_64 random(35);
  RowTime::Settings settings;
  settings.dates = DateOrder::day_first;
  std::size_t accepted = 0, refused = 0;
  for (const char* format :
       {"%Y-%m-%d %H:%M:%S", "%Y-%m-%d %H:%M", "%Y-%m-%dT%H:%M:%S+05:30", "%Y-%m-%d %H:%M:%S.250", "%Y%m%d %H:%M:%S",
        "%d.%m.%Y %H:%M:%S.000 GMT-0500", "%d/%m/%Y %I:%M:%S %p", "%Y-%m-%dT%H:%M:%SZ", "%Y-%m-%d %H:%M UTC"}) {
    std::time_t seconds = 1'709'100'000;
    for (int pair = 0; pair < 1'000; ++pair) {
      const std::string previous = printed_time(seconds, format);
      std::string cell = printed_time(seconds += static_cast<std::time_t>(random() % 20'000), format);
      if (random() % 3 == 0) cell[random() % cell.size()] = "0123456789: x"[random() % 13];
      RowTime warm(settings), fresh(settings);
      REQUIRE(times_in(warm, previous));
      const auto fast = times_in(warm, cell), general = times_in(fresh, cell);
      CAPTURE(previous, cell);
      if (fast) REQUIRE(fast == general);
      if (cell == printed_time(seconds, format)) REQUIRE(fast);
      ++(fast ? accepted : refused);
    }
  }
  CHECK(accepted > 6'000);
  CHECK(refused > 500);
}

TEST_CASE("Splitting a row in blocks finds the cells that splitting it byte by byte finds") {
  std::mt19937_64 random(35);
  const std::vector<std::string> pieces{"1", "23.5", "4567", ",", ",", ";", "\t", " ", "\xC2\xA0", "\xC3\xA9"};
  for (const char separator : {',', ';', '\t'})
    for (int round = 0; round < 5'000; ++round) {
      std::string row;
      const std::size_t kinds = round % 2 == 0 ? 6 : pieces.size();
      for (std::size_t count = random() % 100; count > 0; --count) row += pieces[random() % kinds];
      if (round % 4 == 0) row.insert(random() % (row.size() + 1), " ");
      std::vector<std::string_view> expected;
      for (std::size_t begin = 0, end = 0; end != std::string::npos; begin = end + 1) {
        end = row.find(separator, begin);
        expected.push_back(trimmed(std::string_view(row).substr(begin, end - begin)));
      }
      RowCells cells(separator);
      CAPTURE(row);
      REQUIRE(cells.split(row));
      REQUIRE(std::vector(cells.begin(), cells.end()) == expected);
    }
}

TEST_CASE("Converting a written price or volume equals parsing its text") {
  std::mt19937_64 random(35);
  for (int round = 0; round < 10'000; ++round) {
    const Price price = Price::from_units(static_cast<std::int64_t>(random()) >> (random() % 64));
    const auto written = WrittenDecimal::parse(price.text());
    REQUIRE(price_of(written, false) == price);
    REQUIRE(volume_of(written) == Quantity::parse(price.text()));
  }
  CHECK_THROWS_AS(price_of(WrittenDecimal::parse("9223372036.854775808"), false), DecimalError);
}

TEST_CASE("Times are printed as the C library prints them") {
  std::mt19937_64 random(35);
  for (int round = 0; round < 10'000; ++round) {
    const std::time_t seconds = static_cast<std::int64_t>(random()) / ns_per_s;
    REQUIRE(exact_iso_time({seconds * ns_per_s}) == printed_time(seconds, "%Y-%m-%dT%H:%M:%SZ"));
  }
  CHECK(exact_iso_time({-1}) == "1969-12-31T23:59:59.999999999Z");
}
