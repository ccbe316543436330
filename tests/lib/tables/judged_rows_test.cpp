// What is no row, which order rows have, and the doubts that are refused with the option that settles them.
#include "tests/support/catch.hpp"
#include "tests/lib/tables/written_file.hpp"

using namespace tally;

namespace {

const std::string head = "ts_utc,open,high,low,close,volume\n";

std::string minute(int i, const std::string& prices = "2,3,1,2,5") {
  return iso_time({(1'704'205'800 + 60 * i) * ns_per_s}) + "," + prices + "\n";
}
std::string minutes(int from, int until) {
  std::string text;
  for (int i = from; i < until; ++i) text += minute(i, std::to_string(i + 2) + ",99,1,2,5");
  return text;
}
bool says(const std::string& text, const std::string& what) { return text.find(what) != std::string::npos; }

}  // namespace

TEST_CASE("Titles, blank rows, the header again, totals and remarks are no rows") {
  const std::string rows = minutes(0, 5), expected = head + rows;
  std::string said;
  CHECK(bars_in("My bars\nfrom somewhere, 2024\n\n" + head + minutes(0, 2) + ",,,,,\n" + head + minutes(2, 5) +
                    "Total,,,,,25\nDownloaded today\n",
                {}, &said) == bars_in(expected));
  CHECK(says(said, "1 repeated header skipped"));
  CHECK(says(said, "1 row with totals skipped"));
  CHECK(says(said, "1 comment line skipped"));
  said.clear();
  bars_in(expected, {}, &said);
  CHECK(said.empty());
}

TEST_CASE("A row that comes again is counted once, and one that differs at the same time is refused") {
  std::string said;
  CHECK(bars_in(head + minutes(0, 40) + minutes(30, 60), {}, &said) == bars_in(head + minutes(0, 60)));
  CHECK(says(said, "10 duplicate rows skipped"));
  CHECK(says(refusal_of(head + minutes(0, 4) + minute(2, "7,8,6,7,1")), "line 6: duplicate timestamp"));
  CHECK(says(refusal_of(head + minutes(0, 4) + minute(3, "7,8,6,7,1")), "appears twice with different values"));
}

TEST_CASE("A file that begins with its newest row is reversed") {
  std::string said;
  CHECK(bars_in(head + minute(2) + minute(1) + minute(0), {}, &said) == bars_in(head + minute(0) + minute(1) + minute(2)));
  CHECK(says(said, "rows reversed (the file is sorted newest first)"));
}

TEST_CASE("Bars that cannot be are refused with their line") {
  CHECK(says(refusal_of(head + minute(0) + minute(1, "2,1,3,2,5")), "line 3: invalid bar: the high is not the highest price"));
  CHECK(says(refusal_of(head + minute(0, "2,3,2.5,2,5")), "line 2: invalid bar: the low is not the lowest price"));
}

TEST_CASE("Zeros are no prices where others are, and prices where all are zero") {
  std::string said;
  const std::string zeros = minute(1, "0,0,0,0,0");
  CHECK(bars_in(head + minute(0) + zeros + minute(2), {}, &said)[1] == "2024-01-02T14:31:00Z -");
  CHECK(says(said, "1 row without a price skipped"));
  CHECK(bars_in(head + zeros)[0] == "2024-01-02T14:31:00Z 0 0 0 0 0");
}

TEST_CASE("Which comes first, the day or the month, is a doubt unless some date tells") {
  const std::string first = "Date,Open,High,Low,Close\n01/02/2024,2,3,1,2\n", doubt = first + "02/02/2024,2,3,1,2\n";
  CHECK(says(refusal_of(doubt), "--time day-first or --time month-first"));
  CHECK(bars_in(doubt, {"", "day-first", "", "", nullptr})[0] == "2024-02-01T00:00:00Z 2 3 1 2 0");
  CHECK(bars_in(doubt, {"", "month-first", "", "", nullptr})[1] == "2024-02-02T00:00:00Z 2 3 1 2 0");
  CHECK(bars_in(first + "01/13/2024,2,3,1,2\n")[0] == "2024-01-02T00:00:00Z 2 3 1 2 0");
}

TEST_CASE("Times without a zone are UTC, and said to be, or those of --file-zone") {
  const std::string file = "Time,Open,High,Low,Close\n2024-03-10 01:30,2,3,1,2\n2024-03-10 03:30,2,3,1,2\n";
  std::string said;
  CHECK(bars_in(file, {}, &said)[0] == "2024-03-10T01:30:00Z 2 3 1 2 0");
  CHECK(says(said, "times read as UTC"));
  said.clear();
  const auto there = bars_in(file, {"", "", "America/New_York", "", nullptr}, &said);
  CHECK(there[0] == "2024-03-10T06:30:00Z 2 3 1 2 0");
  CHECK(there[1] == "2024-03-10T07:30:00Z 2 3 1 2 0");
  CHECK_FALSE(says(said, "read as UTC"));
  // The hour that comes twice in autumn.
  const std::string autumn =
      "Time,Open,High,Low,Close\n2024-11-03 01:30,2,3,1,2\n2024-11-03 01:00,2,3,1,2\n2024-11-03 02:00,2,3,1,2\n";
  CHECK(bars_in(autumn, {"", "", "America/New_York", "", nullptr})[1] == "2024-11-03T06:00:00Z 2 3 1 2 0");
  CHECK(says(refusal_of("Time,Open,High,Low,Close\n2024-03-10 01:30 CST,2,3,1,2\n"), "--file-zone"));
}

TEST_CASE("Of several symbols one must be named") {
  const std::string file =
      "time,open,high,low,close,volume,ticker\n2024-01-02T14:30:00Z,2,3,1,2,1,A\n2024-01-02T14:30:00Z,5,6,4,5,1,B\n";
  CHECK(says(refusal_of(file), "Select one with --symbol"));
  CHECK(bars_in(file, {"", "", "", "B", nullptr}) == std::vector<std::string>{"2024-01-02T14:30:00Z 5 6 4 5 1"});
  CHECK(says(refusal_of(head + minute(0), {"", "", "", "B", nullptr}), "the file has no symbol column"));
}

TEST_CASE("Columns are what --columns says") {
  const std::string file = "Zeit,A,B,C,D,close\n2024-01-02 14:30,2,3,1,2.5,77\n";
  CHECK(bars_in(file, {"open=A,high=B,low=C,close=D", "", "", "", nullptr})[0] == "2024-01-02T14:30:00Z 2 3 1 2.5 0");
  CHECK(bars_in("2024-01-02 14:30,x,2.5,2,3,1\n", {"time,name,close,open,high,low", "", "", "", nullptr})[0] ==
        "2024-01-02T14:30:00Z 2 3 1 2.5 0");
}

TEST_CASE("A table without a header is known by its times and prices, in both orders of venues") {
  CHECK(bars_in("1704205800000,2,3,1,2.5,7,1704205859999,9,1,1,1,0\n1704205860000,2,4,1,2.5,7,1704205919999,9,1,1,1,0\n")[1] ==
        "2024-01-02T14:31:00Z 2 4 1 2.5 7");
  CHECK(bars_in("1704205800,1,3,2,2.5,7\n1704205860,1,4,2,2.5,7\n")[0] ==
        "2024-01-02T14:30:00Z 2 3 1 2.5 7");  // low, high, open, close
  CHECK(bars_in("2024.01.02,14:30,2,3,1,2.5,7\n")[0] == "2024-01-02T14:30:00Z 2 3 1 2.5 7");
  CHECK(says(refusal_of("2024.01.02,14:30,2,1,5,2.5,7\n"), "cannot find the price columns"));
}

TEST_CASE("Once times told their zone, one without is refused") {
  CHECK(says(refusal_of(head + minute(0) + "2024-01-02 14:31:00,2,3,1,2,5\n"),
             "line 3: '2024-01-02 14:31:00' is not a valid UTC time"));
}

TEST_CASE("A quoted cell may go on over the end of its line") {
  CHECK(bars_in("time,open,high,low,close,note\n2024-01-02T14:30:00Z,2,3,1,2,\"a\nb\"\n2024-01-02T14:31:00Z,2,3,1,2,5\" pipe\n")
            .size() == 2);
}

TEST_CASE("What only other programs read is refused with what to do") {
  CHECK(says(refusal_of("\xD0\xCF\x11\xE0"
                        "xxxx"),
             "Export the sheet as CSV"));
  CHECK(says(refusal_of("PAR1xxxx"), "Convert it to CSV"));
  CHECK(says(refusal_of("PK\x03\x04xxxx"), "is corrupt"));
}

TEST_CASE("Figures that other programs have before the prices make no contracts of rows") {
  const std::string file =
      "sep=;\nDate;Bid;Ask;Opening price;High price;Low price;Closing price;\n"
      "2024-01-02;2,1;2,2;2,00;3,00;1,00;2,50;\n2024-01-03;2,3;2,4;2,00;3,00;1,00;2,50;\n";
  const WrittenFile written(file);
  BarRows rows(written.path(), std::nullopt);
  CHECK(rows.key_header() == "date");
  CHECK(rows.contract_header().empty());
  CHECK(bars_in(file)[1] == "2024-01-03T00:00:00Z 2 3 1 2.5 0");
}
