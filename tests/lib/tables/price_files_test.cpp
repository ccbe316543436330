// Price files as data vendors, pandas and spreadsheets write them.
#include "files/wall_time.hpp"
#include "tests/support/catch.hpp"
#include "tests/lib/tables/written_file.hpp"

using namespace tally;

namespace {

using Bars = std::vector<std::string>;

const Bars two_days{"2024-01-02T00:00:00Z 2 4 1 3 10", "2024-01-03T00:00:00Z 3 5 2 4 20"};
const std::string daily_header = "Date,Open,High,Low,Close,Volume\n";

TableOptions with(std::string TableOptions::*option, const std::string& value) {
  TableOptions options;
  options.*option = value;
  return options;
}

// Returns the period of the last bar in a file with these timestamps, such as "1w: 2024-01-01 to 2024-01-08".
std::string last_period(const std::vector<std::string>& stamps, bool at_end = false) {
  std::string text = daily_header;
  for (const std::string& stamp : stamps) text += stamp + ",2,4,1,3,10\n";
  const WrittenFile file(text);
  BarRows rows(file.path(), std::nullopt);
  if (rows.calendar_timeframe().empty()) return "none";
  bars::Bucket span;
  for (BarRow row; rows.next(row);) span = span_of(row, at_end, bars::bar_length_of(rows.calendar_timeframe()));
  CHECK(span.end % ns_per_day == 0);
  return rows.calendar_timeframe() + ": " + iso_date({span.start}) + " to " + iso_date({span.end});
}

std::vector<std::string> every(std::int64_t days, const char* first, std::int64_t count, const std::string& suffix = "") {
  std::vector<std::string> stamps;
  for (std::int64_t i = 0; i < count; ++i) stamps.push_back(date_text(day_of(first) + i * days) + suffix);
  return stamps;
}

std::string minute_rows(std::int64_t from, std::int64_t until, const std::string& middle = "") {
  std::string text;
  for (std::int64_t i = from; i < until; ++i) text += iso_time({(1'704'153'600 + 60 * i) * ns_per_s}) + middle + ",2,4,1,3,10\n";
  return text;
}

}  // namespace

TEST_CASE("Each layout of the same two bars is read alike") {
  const std::string rows = "2024-01-02,2,4,1,3,10\n2024-01-03,3,5,2,4,20\n";
  const std::vector<std::string> layouts{
      "Price,Open,High,Low,Close,Volume\nTicker,A,A,A,A,A\nDate,,,,,\n" + rows,
      "Ticker,7203,7203,7203,7203,7203\nPrice,Open,High,Low,Close,Volume\nDate,,,,,\n" + rows,
      daily_header + ",A,A,A,A,A\n" + rows,
      "Date,A.Open,A.High,A.Low,A.Close,A.Volume\n" + rows,
      "Date,Open_A,High_A,Low_A,Close_A,Volume_A\n" + rows,
      R"x(Date,"('Open', 'A')","('High', 'A')","('Low', 'A')","('Close', 'A')","('Volume', 'A')")x"
      "\n" +
          rows,
      "Data,Otwarcie,Najwyzszy,Najnizszy,Zamkniecie,Wolumen\n" + rows,
      "date,1. open,2. high,3. low,4. close,5. volume\n" + rows,
      "Session,Open,High,Low,Close,Volume\n" + rows,
      daily_header + "11:34,9,9,9,9,9\n" + rows,
      ",Date,Open,High,Low,Close,Volume\n1000,2024-01-02,2,4,1,3,10\n1001,2024-01-03,3,5,2,4,20\n",
      daily_header + "45293,2,4,1,3,10\n45294,3,5,2,4,20\n",
      "1704153600,2,4,1,3,2.5,10,7\n1704240000,3,5,2,4,3.5,20,9\n",
      "ts_event,rtype,open,high,low,close,volume\n1704153600000000000,35,2000000000,4000000000,1000000000,3000000000,10\n"
      "1704240000000000000,35,3000000000,5000000000,2000000000,4000000000,20\n",
      "ts_event,rtype,open,high,low,close,volume\n1704153600000000000,35,2,4,1,3,10\n1704240000000000000,35,3,5,2,4,20\n",
      "[[1704153600000,2.0,4.0,1.0,3.0,10.0],\n [1704240000000,3.0,5.0,2.0,4.0,20.0]]",
      R"({"results": [{"t":1704153600000,"o":2,"h":4,"l":1,"c":3,"v":10},
                           {"t":1704240000000,"o":3,"h":5,"l":2,"c":4,"v":20,"vw":NaN}]})",
      R"({"hd":{"ts_event":"2024-01-02T00:00:00Z"},"open":"2.0","high":"4.0","low":"1.0","close":"3.0","volume":"10"}
              {"hd":{"ts_event":"2024-01-03T00:00:00Z"},"open":"3.0","high":"5.0","low":"2.0","close":"4.0","volume":"20"})",
      R"({"about": {"symbol": "A"}, "days": {"2024-01-03": {"open":3,"high":5,"low":2,"close":4,"volume":20},
                                                  "2024-01-02": {"open":2,"high":4,"low":1,"close":3,"volume":10}}})",
      R"({"columns":["close","open","high","low","volume"],"index":[1704153600000,1704240000000],
               "data":[[3,2,4,1,10],[4,3,5,2,20]]})"};
  for (const std::string& text : layouts) {
    CAPTURE(text);
    CHECK(bars_in(text) == two_days);
  }
}

TEST_CASE("JSON without exactly one complete table is refused") {
  CHECK_THAT(refusal_of("[[1704153600000,2,4,1,3,10],[17042"), ContainsSubstring("invalid JSON"));
  CHECK_THAT(refusal_of(R"({"error": "no data"})"), ContainsSubstring("no list of rows"));
  CHECK_THAT(refusal_of(R"({"A": [{"o": 1}], "B": [{"o": 2}]})"), ContainsSubstring("several lists of rows (A and B)"));
}

TEST_CASE("One of several symbols is selected by --symbol or by the product's name") {
  const std::string wide =
      "Price,Close,Close,High,High,Low,Low,Open,Open,Volume,Volume\nTicker,A,B,A,B,A,B,A,B,A,B\nDate,,,,,,,,,,\n"
      "2024-01-02,7,3,7,4,7,1,7,2,7,10\n2024-01-03,7,4,7,5,7,2,7,3,7,20\n";
  const std::string stacked =
      "Date,Open,High,Low,Close,Volume,Ticker\n2024-01-02,7,7,7,7,7,A\n2024-01-03,7,7,7,7,7,A\n"
      "2024-01-02,2,4,1,3,10,B\n2024-01-03,3,5,2,4,20,B\n";
  for (const std::string& text : {wide, stacked}) {
    CAPTURE(text);
    CHECK(bars_in(text, with(&TableOptions::symbol, "B")) == two_days);
    CHECK(bars_in(text, with(&TableOptions::product, "B")) == two_days);
    CHECK_THAT(refusal_of(text, with(&TableOptions::product, "C")), ContainsSubstring("Select one with --symbol"));
    CHECK_THAT(refusal_of(text, with(&TableOptions::symbol, "C")), ContainsSubstring("symbol C"));
  }
}

TEST_CASE("Long floats are rounded with a note, and short decimals stay exact") {
  const auto read = [](const std::string& cells, std::string* note = nullptr) {
    return bars_in(daily_header + "2024-01-02," + cells + "\n", {}, note).at(0).substr(21);
  };
  std::string note;
  CHECK(read("110.5078125,110.5078125,110.5,110.5,1", &note) == "110.5078125 110.5078125 110.5 110.5 1");
  CHECK(note.empty());
  CHECK(read("37.029998779296875,37.77000045776367,36.31999969482422,37.209999084472656,1", &note) ==
        "37.03 37.77 36.32 37.21 1");
  CHECK_THAT(note, ContainsSubstring("prices rounded"));
  CHECK(read("0.0075299999999999999985,0.12345678951,0.007,0.1,1") == "0.00753 0.12345679 0.007 0.1 1");
  // An adjusted high that should equal the close, and misses it in the last digits.
  CHECK(read("37,37.20999908447264,36,37.209999084472656,1") == "37 37.21 36 37.21 1");
  CHECK(read("37,37.20999712345678,36,37.209999084472656,1") == "37 37.21 36 37.21 1");
  CHECK(read("0.0000000014,1,0.0000000014,1,1") == "0.0000000014 1 0.0000000014 1 1");
}

TEST_CASE("Excel's fractions of a day are times") {
  CHECK(bars_in(daily_header + "45293,2,4,1,3,10\n45293.604166667,2,4,1,3,10\n45293.6049,2,4,1,3,10\n") ==
        Bars{"2024-01-02T00:00:00Z 2 4 1 3 10", "2024-01-02T14:30:00Z 2 4 1 3 10", "2024-01-02T14:31:00Z 2 4 1 3 10"});
  CHECK(bars_in("Date,Time,Open,High,Low,Close\n45293,0.604166667,2,4,1,3\n") == Bars{"2024-01-02T14:30:00Z 2 4 1 3 0"});
}

TEST_CASE("A row's stamp includes a time of day from a second column") {
  const WrittenFile file("Date,Time,Open,High,Low,Close\n2024-01-02,15:35:00,2,4,1,3\n");
  BarRow row;
  REQUIRE(BarRows(file.path(), std::nullopt).next(row));
  CHECK(row.stamp == "2024-01-02T15:35:00Z");
}

TEST_CASE("A daily bar covers its trading day, however it is stamped") {
  const std::string friday = "1d: 2024-01-12 to 2024-01-13";
  for (const char* const time : {"", " 00:00:00-05:00", " 00:00:00+09:00", "T05:00:00Z", "T14:30:00Z", " 16:00"}) {
    CAPTURE(time);
    CHECK(last_period(every(1, "2024-01-08", 5, time)) == friday);
  }
  for (const char* const evening_before : {"T15:00:00Z", "T22:00:00Z"})
    CHECK(last_period(every(1, "2024-01-07", 5, evening_before)) == friday);
  CHECK(last_period({"2024-03-30 00:00:00+00:00", "2024-03-31 00:00:00+00:00", "2024-04-01 00:00:00+01:00"}) ==
        "1d: 2024-04-01 to 2024-04-02");
  CHECK(last_period({"2024-01-02 09:00", "2024-01-02 10:00", "2024-01-02 11:00"}) == "none");
}

TEST_CASE("Weekly and monthly bars cover their period, whether its first or last day names it") {
  const std::string week = "1w: 2024-01-29 to 2024-02-05", month = "1mo: 2024-05-01 to 2024-06-01";
  CHECK(last_period(every(7, "2024-01-01", 5)) == week);
  CHECK(last_period(every(7, "2024-01-05", 5)) == week);
  CHECK(last_period(every(7, "2024-01-05", 5), true) == week);
  CHECK(last_period({"2024-01-01", "2024-02-01", "2024-03-01", "2024-04-01", "2024-05-01"}) == month);
  CHECK(last_period({"2024-01-31", "2024-02-29", "2024-03-28", "2024-04-30", "2024-05-31"}) == month);
  CHECK(last_period({"2024-01", "2024-02", "2024-03", "2024-04", "May 2024"}) == month);
  std::vector<std::string> ambiguous;
  for (int i = 0; i < 17; ++i) ambiguous.push_back(std::to_string(i % 12 + 1) + "/01/" + std::to_string(2023 + i / 12));
  CHECK(last_period(ambiguous) == month);
}

TEST_CASE("A second row within a week is skipped, and so is an unfinished week if the bars are traded") {
  const auto count = [](const std::vector<std::string>& stamps, const TableOptions& options, const char* expected_note) {
    std::string text = daily_header, note;
    for (const std::string& stamp : stamps) text += stamp + ",2,4,1,3,10\n";
    const std::size_t read = bars_in(text, options, &note).size();
    CHECK_THAT(note, ContainsSubstring(expected_note));
    return read;
  };
  std::vector<std::string> stamps = every(7, "2024-01-01", 6);
  stamps.emplace_back("2024-02-08");
  CHECK(count(stamps, {}, "1 row within the period of the previous bar skipped") == 6);
  const std::int64_t today = wall_time().ns / ns_per_day;
  // The last week starts today, or on the Monday before if today is a Friday or a Saturday. It lasts beyond tomorrow.
  stamps = every(7, date_text(today - 35).c_str(), 6);
  CHECK(count(stamps, {}, "weekly bars") == 6);
  CHECK(count(stamps, with(&TableOptions::product, "A"), "1 row of a period that has not ended skipped") == 5);
}

TEST_CASE("Bars that are traded start on their grid, and last at most a month") {
  const TableOptions traded = with(&TableOptions::product, "A");
  std::string hours = daily_header, years = daily_header;
  for (int i = 10; i < 22; ++i) {
    hours += "2024-01-02 " + std::to_string(i) + (i == 15 ? ":05" : ":00") + ",2,4,1,3,10\n";
    years += "20" + std::to_string(i) + "-12-31,2,4,1,3,10\n";
  }
  hours += "2024-01-02 21:30,2,4,1,3,10\n";  // the interval already has a bar
  CHECK(bars_in(hours)[5].starts_with("2024-01-02T15:05"));
  CHECK(bars_in(hours, traded)[5].starts_with("2024-01-02T15:00"));
  CHECK(bars_in(hours, traded)[12].starts_with("2024-01-02T21:30"));
  CHECK(bars_in(years).size() == 12);
  CHECK_THAT(refusal_of(years, traded), ContainsSubstring("longer than a month"));
}

TEST_CASE("Rows out of order are sorted with a note, however late in the file they are") {
  const std::string header = "ts_utc,open,high,low,close,volume\n";
  for (const std::int64_t count : {4, 5'000}) {
    std::string note;
    const std::string swapped = minute_rows(0, count - 2) + minute_rows(count - 1, count) + minute_rows(count - 2, count - 1);
    CHECK(bars_in(header + swapped, {}, &note) == bars_in(header + minute_rows(0, count)));
    CHECK_THAT(note, ContainsSubstring("rows sorted by time"));
  }
  CHECK(bars_in(daily_header + "01/02/2024,2,4,1,3,10\n12/29/2023,2,4,1,3,10\n")[0].starts_with("2023-12-29"));
  CHECK(
      bars_in(daily_header + "2024-01-02 01:00 PM,2,4,1,3,10\n2024-01-02 11:00 AM,2,4,1,3,10\n")[0].starts_with("2024-01-02T11"));
  CHECK_THAT(refusal_of(daily_header + "01/13/2024,2,4,1,3,10\n02/01/2024,2,4,1,3,10\n15/01/2024,2,4,1,3,10\n"),
             ContainsSubstring("some dates have the day first and others the month"));
}

TEST_CASE("A file that lists one contract after another keeps its order") {
  const std::string header = "ts_utc,expiry_code,open,high,low,close,volume\n";
  CHECK(bars_in(header + minute_rows(0, 3, ",H") + minute_rows(0, 3, ",M"))[3].starts_with("2024-01-02T00:00"));
  CHECK(bars_in(header + minute_rows(0, 3, ",H") + minute_rows(2, 3, ",H")).size() == 3);
}

TEST_CASE("An invalid bar names --bad-bars, which skips or repairs it") {
  const std::string start = daily_header + "2024-01-02,2,4,1,3,10\n", end = "\n2024-01-04,3,5,2,4,20\n";
  const std::pair<std::string, std::string> cases[] = {{"2024-01-03,3,5,2,1.5,20", "3 5 1.5 1.5 20"},
                                                       {"2024-01-03,0,5,2,4,20", "4 5 2 4 20"},
                                                       {"2024-01-03,3,5,0,4,20", "3 5 3 4 20"},
                                                       {"2024-01-03,3,5,2,0,20", ""},
                                                       {"2024-01-03,3,oops,2,4,20", ""},
                                                       {"2024-01-03,3,5", ""},
                                                       {"2024-01-02,3,5,2,4,20", ""}};
  for (const auto& one : cases) {
    const std::string text = std::string(start).append(one.first).append(end), &repaired = one.second;
    CAPTURE(text);
    std::string note;
    CHECK_THAT(refusal_of(text), ContainsSubstring("line 3") && ContainsSubstring("--bad-bars"));
    CHECK(bars_in(text, with(&TableOptions::bad_bars, "skip"), &note).size() == 2);
    CHECK_THAT(note, ContainsSubstring("1 row with invalid data skipped"));
    const Bars bars = bars_in(text, with(&TableOptions::bad_bars, "repair"), &note);
    CHECK(bars.at(1).substr(21) == (repaired.empty() ? "3 5 2 4 20" : repaired));
    CHECK_THAT(note, ContainsSubstring(repaired.empty() ? "skipped" : "1 row repaired"));
  }
  CHECK_THAT(refusal_of("ts_utc,open,low,high,close,volume\n" + minute_rows(0, 20), with(&TableOptions::bad_bars, "repair")),
             ContainsSubstring("more than half of the file"));
}

TEST_CASE("A row of zeros is skipped and counted even if it has a volume") {
  std::string note;
  CHECK(bars_in(daily_header + "2024-01-02,0.000000,0,0,0,500\n2024-01-03,3,5,2,4,20\n", {}, &note)[0].ends_with(" -"));
  CHECK_THAT(note, ContainsSubstring("1 row without a price skipped"));
}

TEST_CASE("Daily files may lack the volume in some rows, or have only closes") {
  CHECK(bars_in(daily_header + "2024-01-02,2,4,1,3\n2024-01-03,3,5,2,4,20\n")[0].ends_with(" 2 4 1 3 0"));
  CHECK(bars_in("Date,Close\n2024-01-02,3\n2024-01-03,4\n")[1].ends_with(" 4 4 4 4 0"));
  CHECK_THAT(refusal_of("time,price,size\n2024-01-02 10:00:00,3,1\n2024-01-02 10:00:01,4,1\n"),
             ContainsSubstring("cannot find the price columns"));
}

TEST_CASE("An extra column before the prices divides the file only if it identifies contracts") {
  const auto contracts = [](const std::string& name, const std::vector<std::string>& cells, std::int64_t rows_per_minute = 1) {
    std::string text = "ts_utc," + name + ",open,high,low,close,volume\n";
    for (std::int64_t i = 0; i < 12; ++i)
      text += minute_rows(i / rows_per_minute, i / rows_per_minute + 1, ',' + cells[static_cast<std::size_t>(i) % cells.size()]);
    const WrittenFile file(text);
    return BarRows(file.path(), std::nullopt).contract_header();
  };
  CHECK(contracts("close_time", {"2024-01-02T00:00:59Z"}).empty());
  CHECK(contracts("trades", {"5", "7", "9"}).empty());
  CHECK(contracts("colour", {"red", "green"}).empty());
  CHECK(contracts("leg", {"near", "far"}, 2) == "leg");
  CHECK(contracts("leg", {"near"}) == "leg");
}

TEST_CASE("A row keeps its bid and ask, whichever side is read") {
  const WrittenFile file(
      "ts_utc,bid_open,bid_high,bid_low,bid_close,ask_open,ask_high,ask_low,ask_close\n"
      "2024-01-02T00:00:00Z,2,4,1,3,3,5,2,4\n2024-01-02T00:01:00Z,2,4,1,3,,,,\n");
  BarRows rows(file.path(), QuoteSide::bid);
  BarRow row;
  REQUIRE((rows.next(row) && row.quoted));
  CHECK(row.bid[3].text() + row.ask[3].text() + row.prices[3].text() == "343");
  REQUIRE((rows.next(row) && row.priced));
  CHECK_FALSE(row.quoted);
}

TEST_CASE("An equity file may have plain dates under ts_utc, in any order") {
  const WrittenFile file("ts_utc,equity\n2024-01-03,101\n2024-01-02,100\n");
  TableFile rows(file.path(), equity_table);
  rows.expect_order(true);
  REQUIRE(rows.next());
  CHECK(rows.dated());
  CHECK(iso_date(rows.time()) == "2024-01-02");
}
