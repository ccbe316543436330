// A table must be read the same in any format. The test varies the encoding, line endings, separators, quotes, number and time
// formats, column names and order, row order, and the filler between rows.
#include <zlib.h>
#include <zstd.h>

#include <algorithm>
#include <cstdio>

#include "tests/support/catch.hpp"
#include "tests/messages/random_value.hpp"
#include "tests/support/seed_rotation.hpp"
#include "tests/lib/tables/written_file.hpp"

using namespace tally;

namespace {

struct Bar {
  std::int64_t second;
  std::array<std::int64_t, 5> hundredths;  // open, high, low, close, volume
};

std::vector<Bar> random_bars(test::RandomValues& random) {
  std::vector<Bar> bars(3 + random.below(60));
  std::int64_t second = 1'600'000'020 + static_cast<std::int64_t>(random.below(100'000'000)) / 60 * 60;
  auto price = static_cast<std::int64_t>(1'000 + random.below(9'000'000));
  for (Bar& bar : bars) {
    const auto step = [&] { return static_cast<std::int64_t>(random.below(300)); };
    const std::int64_t close = std::max<std::int64_t>(price + step() - step(), 700);
    bar = {second, {price, std::max(price, close) + step(), std::min(price, close) - step(), close, step() * 12'345 + 1}};
    price = close;
    second += 60;
  }
  return bars;
}

class RandomFormat {
 public:
  explicit RandomFormat(test::RandomValues& random) : random_(random) {
    separator_ = one_of({",", ";", "\t", "|"});
    decimal_comma_ = separator_ != "," && chance();
    thousands_ = separator_ != "," || chance() ? one_of({"", decimal_comma_ ? "." : ",", " ", "'"}) : "";
    quotes_ = separator_ == "," && thousands_ == "," ? true : chance();
    time_ = random_.below(8);
    aliases_ = random_.below(3);
  }

  std::string file(std::vector<Bar> bars) {
    std::vector<std::size_t> columns{0, 1, 2, 3, 4, 5};
    if (time_ == 7) columns.push_back(6);
    if (chance())
      for (std::size_t i = columns.size(); i > 1; --i) std::swap(columns[i - 1], columns[random_.below(i)]);
    if (chance()) std::reverse(bars.begin(), bars.end());
    const std::string header = row(columns, [&](std::size_t column) { return name(column); });
    std::string text = chance() ? "Bars of something" + end() + end() : "";
    text += header;
    for (const Bar& bar : bars) {
      const std::string line = row(columns, [&](std::size_t column) { return cell(bar, column); });
      text += line;
      if (random_.below(20) == 0) text += line;
      if (random_.below(40) == 0) text += header;
      if (random_.below(40) == 0) text += end();
    }
    return packed(encoded(text));
  }

 private:
  bool chance() { return random_.below(2) == 1; }
  std::string one_of(std::vector<std::string> of) { return of[random_.below(of.size())]; }
  const std::string& end() { return line_end_; }

  template <class Cell>
  std::string row(const std::vector<std::size_t>& columns, Cell cell_of) {
    std::string text;
    for (const std::size_t column : columns) {
      const std::string cell = cell_of(column);
      text += (column == columns.front() ? "" : separator_) + (quotes_ ? '"' + cell + '"' : cell);
    }
    return text + end();
  }
  std::string name(std::size_t column) const {
    static const std::vector<std::string> names[] = {
        {"ts_utc", "open", "high", "low", "close", "volume", "time"},
        {"<DATE>", "<OPEN>", "<HIGH>", "<LOW>", "<CLOSE>", "<VOL>", "<TIME>"},
        {"Datum", "Er\xC3\xB6\x66\x66nung", "Hoch", "Tief", "Schluss", "Volumen", "Uhrzeit"}};
    if (time_ == 7 && column == 0) return "Date";
    return names[aliases_][column];
  }
  std::string cell(const Bar& bar, std::size_t column) const {
    if (column == 0 || column == 6) return time(bar.second, column == 6);
    const std::int64_t value = bar.hundredths[column - 1];
    std::string whole = std::to_string(value / 100);
    if (!thousands_.empty())
      for (std::size_t at = whole.size(); at > 3;) whole.insert(at -= 3, thousands_);
    const std::string decimals = std::to_string(value % 100 + 100).substr(1);
    return whole + (decimal_comma_ ? "," : ".") + decimals;
  }
  std::string time(std::int64_t second, bool of_day) const {
    std::string iso = iso_time({second * ns_per_s});
    const std::string year = iso.substr(0, 4), month = iso.substr(5, 2), day = iso.substr(8, 2), clock = iso.substr(11, 8);
    switch (time_) {
      case 0:
        return iso;
      case 1:
        return std::to_string(second);
      case 2:
        return std::to_string(second) + "000";
      case 3:
        return std::to_string(second) + "000000000";
      case 4:
        return iso_time({(second - 18'000) * ns_per_s}).substr(0, 19) + "-05:00";
      case 5:
        return iso.substr(0, 10) + " " + clock;
      case 6:
        return day + "." + month + "." + year + " " + clock.substr(0, 5);
      default:
        return of_day ? clock : year + month + day;
    }
  }

  std::string encoded(const std::string& text) {
    switch (random_.below(5)) {
      case 0:
        return "\xEF\xBB\xBF" + text;
      case 1:
        return utf16(text, false);
      case 2:
        return utf16(text, true);
      case 3: {  // Latin-1
        std::string one_byte;
        for (const char c : text)
          if (c != '\xC3') one_byte += c == '\xB6' ? '\xF6' : c;
        return one_byte;
      }
      default:
        return text;
    }
  }
  static std::string utf16(const std::string& text, bool big) {
    std::string out = big ? "\xFE\xFF" : "\xFF\xFE";
    for (const char c : text) {
      if (c == '\xC3') continue;
      const char letter = c == '\xB6' ? '\xF6' : c;
      out += big ? '\0' : letter;
      out += big ? letter : '\0';
    }
    return out;
  }
  std::string packed(const std::string& bytes) {
    const std::uint64_t how = random_.below(6);
    if (how == 0) return deflated(bytes, 16 + MAX_WBITS);
    if (how == 1) {
      std::string out(ZSTD_compressBound(bytes.size()), '\0');
      out.resize(ZSTD_compress(out.data(), out.size(), bytes.data(), bytes.size(), 3));
      return out;
    }
    return how == 2 ? zipped(bytes, chance()) : bytes;
  }
  static std::string deflated(const std::string& bytes, int window_bits) {
    z_stream stream{};
    deflateInit2(&stream, 6, Z_DEFLATED, window_bits, 8, Z_DEFAULT_STRATEGY);
    std::string out(deflateBound(&stream, bytes.size()) + 32, '\0');
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream.avail_in = static_cast<uInt>(bytes.size());
    stream.next_out = reinterpret_cast<Bytef*>(out.data());
    stream.avail_out = static_cast<uInt>(out.size());
    deflate(&stream, Z_FINISH);
    out.resize(stream.total_out);
    deflateEnd(&stream);
    return out;
  }
  static std::string zipped(const std::string& bytes, bool stored) {
    const std::string data = stored ? bytes : deflated(bytes, -MAX_WBITS), name = "bars.csv";
    const auto number = [](std::size_t value, int size) {
      std::string out;
      for (int i = 0; i < size; ++i, value >>= 8) out += static_cast<char>(value & 0xFF);
      return out;
    };
    const auto checksum = crc32(0, reinterpret_cast<const Bytef*>(bytes.data()), static_cast<uInt>(bytes.size()));
    const std::string about = number(20, 2) + number(0, 2) + number(stored ? 0 : 8, 2) + number(0, 4) + number(checksum, 4) +
                              number(data.size(), 4) + number(bytes.size(), 4) + number(name.size(), 2) + number(0, 2);
    const std::string local = "PK\x03\x04" + about + name + data;
    const std::string entry = "PK\x01\x02" + number(20, 2) + about + number(0, 10) + number(0, 4) + name;
    return local + entry + "PK\x05\x06" + number(0, 4) + number(1, 2) + number(1, 2) + number(entry.size(), 4) +
           number(local.size(), 4) + number(0, 2);
  }

  test::RandomValues& random_;
  std::string separator_, thousands_, line_end_ = one_of({"\n", "\r\n", "\r"});
  bool decimal_comma_ = false, quotes_ = false;
  std::uint64_t time_ = 0, aliases_ = 0;
};

std::vector<std::string> expected_of(const std::vector<Bar>& bars) {
  std::string text = "ts_utc,open,high,low,close,volume\n";
  for (const Bar& bar : bars) {
    text += iso_time({bar.second * ns_per_s});
    for (const std::int64_t value : bar.hundredths) {
      char number[40];
      std::snprintf(number, sizeof number, ",%lld.%02lld", static_cast<long long>(value / 100),
                    static_cast<long long>(value % 100));
      text += number;
    }
    text += '\n';
  }
  return bars_in(text);
}

}  // namespace

TEST_CASE("The same bars are read alike in any file format") {
  for (std::uint64_t seed = 1; seed <= 2'000; ++seed) {
    if (!seed_rotation::includes(seed)) continue;
    test::RandomValues random(seed);
    const std::vector<Bar> bars = random_bars(random);
    const std::string file = RandomFormat(random).file(bars);
    CAPTURE(seed, file.substr(0, 600));
    REQUIRE(bars_in(file) == expected_of(bars));
  }
}
