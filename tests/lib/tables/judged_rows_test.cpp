// Validation of a table's rows: skipped lines, row order, and ambiguities. An ambiguity is refused with the option that resolves
// it.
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
bool mentions(const std::string& text, const std::string& what) { return text.find(what) != std::string::npos; }

}  // namespace

TEST_CASE("Titles, blank rows, repeated headers, totals and remarks are skipped") {
  const std::string rows = minutes(0, 5), expected = head + rows;
  std::string note;
  CHECK(bars_in("My bars\nfrom somewhere, 2024\n\n" + head + minutes(0, 2) + ",,,,,\n" + head + minutes(2, 5) +
                    "Total,,,,,25\nDownloaded today\n",
                {}, &note) == bars_in(expected));
  CHECK(mentions(note, "1 repeated header skipped"));
  CHECK(mentions(note, "1 row with totals skipped"));
  CHECK(mentions(note, "1 comment line skipped"));
  note.clear();
  bars_in(expected, {}, &note);
  CHECK(note.empty());
}

TEST_CASE("A duplicate row is skipped, and a different row with the same time is refused") {
  std::string note;
  CHECK(bars_in(head + minutes(0, 40) + minutes(30, 60), {}, &note) == bars_in(head + minutes(0, 60)));
  CHECK(mentions(note, "10 duplicate rows skipped"));
  CHECK(mentions(refusal_of(head + minutes(0, 4) + minute(2, "7,8,6,7,1")), "line 6: duplicate timestamp"));
  CHECK(mentions(refusal_of(head + minutes(0, 4) + minute(3, "7,8,6,7,1")), "appears twice with different values"));
}

TEST_CASE("A file that begins with its newest row is reversed") {
  std::string note;
  CHECK(bars_in(head + minute(2) + minute(1) + minute(0), {}, &note) == bars_in(head + minute(0) + minute(1) + minute(2)));
  CHECK(mentions(note, "rows reversed (the file is sorted newest first)"));
}

TEST_CASE("Invalid bars are refused with their line number") {
  CHECK(
      mentions(refusal_of(head + minute(0) + minute(1, "2,1,3,2,5")), "line 3: invalid bar: the high is not the highest price"));
  CHECK(mentions(refusal_of(head + minute(0, "2,3,2.5,2,5")), "line 2: invalid bar: the low is not the lowest price"));
}

TEST_CASE("A row of zeros has no price, unless all rows are zero") {
  std::string note;
  const std::string zeros = minute(1, "0,0,0,0,0");
  CHECK(bars_in(head + minute(0) + zeros + minute(2), {}, &note)[1] == "2024-01-02T14:31:00Z -");
  CHECK(mentions(note, "1 row without a price skipped"));
  CHECK(bars_in(head + zeros)[0] == "2024-01-02T14:31:00Z 0 0 0 0 0");
}

TEST_CASE("The order of day and month is ambiguous unless a date in the file settles it") {
  const std::string first = "Date,Open,High,Low,Close\n01/02/2024,2,3,1,2\n", ambiguous = first + "02/02/2024,2,3,1,2\n";
  CHECK(mentions(refusal_of(ambiguous), "--time day-first or --time month-first"));
  CHECK(bars_in(ambiguous, {"", "day-first", "", "", nullptr})[0] == "2024-02-01T00:00:00Z 2 3 1 2 0");
  CHECK(bars_in(ambiguous, {"", "month-first", "", "", nullptr})[1] == "2024-02-02T00:00:00Z 2 3 1 2 0");
  CHECK(bars_in(first + "01/13/2024,2,3,1,2\n")[0] == "2024-01-02T00:00:00Z 2 3 1 2 0");
}

TEST_CASE("Times without a zone are read in --file-zone, or as UTC with a note") {
  const std::string file = "Time,Open,High,Low,Close\n2024-03-10 01:30,2,3,1,2\n2024-03-10 03:30,2,3,1,2\n";
  std::string note;
  CHECK(bars_in(file, {}, &note)[0] == "2024-03-10T01:30:00Z 2 3 1 2 0");
  CHECK(mentions(note, "times read as UTC"));
  note.clear();
  const auto there = bars_in(file, {"", "", "America/New_York", "", nullptr}, &note);
  CHECK(there[0] == "2024-03-10T06:30:00Z 2 3 1 2 0");
  CHECK(there[1] == "2024-03-10T07:30:00Z 2 3 1 2 0");
  CHECK_FALSE(mentions(note, "read as UTC"));
  // The hour that comes twice in autumn.
  const std::string autumn =
      "Time,Open,High,Low,Close\n2024-11-03 01:30,2,3,1,2\n2024-11-03 01:00,2,3,1,2\n2024-11-03 02:00,2,3,1,2\n";
  CHECK(bars_in(autumn, {"", "", "America/New_York", "", nullptr})[1] == "2024-11-03T06:00:00Z 2 3 1 2 0");
  CHECK(mentions(refusal_of("Time,Open,High,Low,Close\n2024-03-10 01:30 CST,2,3,1,2\n"), "--file-zone"));
}

TEST_CASE("A file with several symbols needs --symbol") {
  const std::string file =
      "time,open,high,low,close,volume,ticker\n2024-01-02T14:30:00Z,2,3,1,2,1,A\n2024-01-02T14:30:00Z,5,6,4,5,1,B\n";
  CHECK(mentions(refusal_of(file), "Select one with --symbol"));
  CHECK(bars_in(file, {"", "", "", "B", nullptr}) == std::vector<std::string>{"2024-01-02T14:30:00Z 5 6 4 5 1"});
  CHECK(mentions(refusal_of(head + minute(0), {"", "", "", "B", nullptr}), "the file has no symbol column"));
}

TEST_CASE("The option --columns assigns the columns") {
  const std::string file = "Zeit,A,B,C,D,close\n2024-01-02 14:30,2,3,1,2.5,77\n";
  CHECK(bars_in(file, {"open=A,high=B,low=C,close=D", "", "", "", nullptr})[0] == "2024-01-02T14:30:00Z 2 3 1 2.5 0");
  CHECK(bars_in("2024-01-02 14:30,x,2.5,2,3,1\n", {"time,name,close,open,high,low", "", "", "", nullptr})[0] ==
        "2024-01-02T14:30:00Z 2 3 1 2.5 0");
}

TEST_CASE("The columns of a table without a header are inferred, in both price orders that venues use") {
  CHECK(bars_in("1704205800000,2,3,1,2.5,7,1704205859999,9,1,1,1,0\n1704205860000,2,4,1,2.5,7,1704205919999,9,1,1,1,0\n")[1] ==
        "2024-01-02T14:31:00Z 2 4 1 2.5 7");
  CHECK(bars_in("1704205800,1,3,2,2.5,7\n1704205860,1,4,2,2.5,7\n")[0] ==
        "2024-01-02T14:30:00Z 2 3 1 2.5 7");  // low, high, open, close
  CHECK(bars_in("2024.01.02,14:30,2,3,1,2.5,7\n")[0] == "2024-01-02T14:30:00Z 2 3 1 2.5 7");
  CHECK(mentions(refusal_of("2024.01.02,14:30,2,1,5,2.5,7\n"), "cannot find the price columns"));
}

TEST_CASE("A time without a zone is refused after times with one") {
  CHECK(mentions(refusal_of(head + minute(0) + "2024-01-02 14:31:00,2,3,1,2,5\n"),
                 "line 3: '2024-01-02 14:31:00' is not a valid UTC time"));
}

TEST_CASE("A quoted cell may span lines") {
  CHECK(bars_in("time,open,high,low,close,note\n2024-01-02T14:30:00Z,2,3,1,2,\"a\nb\"\n2024-01-02T14:31:00Z,2,3,1,2,5\" pipe\n")
            .size() == 2);
}

TEST_CASE("An unsupported file format is refused with a remedy") {
  CHECK(mentions(refusal_of("\xD0\xCF\x11\xE0"
                            "xxxx"),
                 "Export the sheet as CSV"));
  CHECK(mentions(refusal_of("PAR1xxxx"), "Convert it to CSV"));
  CHECK(mentions(refusal_of("PK\x03\x04xxxx"), "is corrupt"));
}

TEST_CASE("Numeric columns before the prices are not taken for contract identifiers") {
  const std::string file =
      "sep=;\nDate;Bid;Ask;Opening price;High price;Low price;Closing price;\n"
      "2024-01-02;2,1;2,2;2,00;3,00;1,00;2,50;\n2024-01-03;2,3;2,4;2,00;3,00;1,00;2,50;\n";
  const WrittenFile written(file);
  BarRows rows(written.path(), std::nullopt);
  CHECK(rows.key_header() == "date");
  CHECK(rows.contract_header().empty());
  CHECK(bars_in(file)[1] == "2024-01-03T00:00:00Z 2 3 1 2.5 0");
}
