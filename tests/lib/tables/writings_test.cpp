// Parsing of times and numbers in the formats that other programs write.
#include "files/tables/number_text.hpp"
#include "files/tables/written_time.hpp"
#include "files/time_text.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

// Returns the parsed time in ISO form, such as "2024-01-31T14:30:00Z", or only the date or time of day if the text has no more. A
// missing zone counts as UTC, and " ?" marks an ambiguous date.
std::string parsed_as_iso(std::string_view text, DateOrder order = DateOrder::unknown) {
  const auto time = written_time(text, order);
  if (!time) return "none";
  if (!time->of_day) return iso_date({*time->day * ns_per_day}) + (time->doubtful ? " ?" : "");
  if (!time->day) return exact_iso_time({*time->of_day}).substr(11);
  return exact_iso_time({*time->day * ns_per_day + *time->of_day - time->east_ns.value_or(0)});
}

std::string number(std::string_view cell, char decimal = '.') {
  const auto found = number_text(cell, decimal);
  return found ? found->text + (found->unit.empty() ? "" : " " + std::string(found->unit)) : "none";
}

}  // namespace

TEST_CASE("A timestamp is read in every common format") {
  for (const char* const text : {"2024-01-31T14:30:00Z",
                                 "2024-01-31T14:30:00.000Z",
                                 "2024-01-31 14:30:00",
                                 "2024-01-31 14:30",
                                 "2024/01/31 14:30:00",
                                 "20240131 143000",
                                 "20240131;143000",
                                 "20240131-14:30:00",
                                 "2024-01-31, 14:30:00",
                                 "31.01.2024 14:30",
                                 "31/01/2024 14:30:00",
                                 "01/31/2024 2:30:00 PM",
                                 "1/31/2024 14:30",
                                 "31-Jan-2024 14:30",
                                 "Jan 31, 2024 2:30 PM",
                                 "Wed Jan 31 2024 15:30:00 GMT+0100",
                                 "Wed, 31 Jan 2024 14:30:00 GMT",
                                 "2024-01-31T09:30:00-05:00",
                                 "2024-01-31 20:00:00 +0530",
                                 "2024-01-31 09:30:00 EST",
                                 "20240131143000",
                                 "202401311430",
                                 "1706711400",
                                 "1706711400000",
                                 "1706711400000000",
                                 "1706711400000000000",
                                 "1706711400.0",
                                 "2024-01-31T15:30:00+01:00[Europe/Oslo]"}) {
    CAPTURE(text);
    CHECK(parsed_as_iso(text) == "2024-01-31T14:30:00Z");
  }
  CHECK(parsed_as_iso("1706711400.25") == "2024-01-31T14:30:00.250Z");
  CHECK(parsed_as_iso("20240131 143000123") == "2024-01-31T14:30:00.123Z");
  CHECK(parsed_as_iso("12/31/2024 12:00 AM") == "2024-12-31T00:00:00Z");
}

TEST_CASE("Dates are distinguished from times of day, and an ambiguous date is flagged") {
  for (const char* const text :
       {"2024-01-31", "20240131", "31.01.2024", "31/1/2024", "01/31/24", "31 January 2024", "31. Januar 2024"}) {
    CAPTURE(text);
    CHECK(parsed_as_iso(text) == "2024-01-31");
  }
  CHECK(parsed_as_iso("02/01/2024") == "2024-01-02 ?");
  CHECK(parsed_as_iso("02/01/2024", DateOrder::month_first) == "2024-02-01");
  CHECK(parsed_as_iso("02.01.2024") == "2024-01-02");
  CHECK(parsed_as_iso("03/03/2024") == "2024-03-03");
  CHECK(parsed_as_iso("14:30") == "14:30:00Z");
  CHECK(parsed_as_iso("930") == "09:30:00Z");
  CHECK(parsed_as_iso("143000") == "14:30:00Z");
}

TEST_CASE("Invalid times are refused") {
  for (const char* const text : {"", "yesterday", "2024-13-02", "2024-02-30", "2024-01-02T25:00:00Z", "31/31/2024", "1", "12.5",
                                 "Total", "-", "2024-01-02T14:30:00 7", "99999999999999999999", "2024-01-02T14:3"}) {
    CAPTURE(text);
    CHECK(parsed_as_iso(text) == "none");
  }
}

TEST_CASE("A number is read in every common format, and keeps its decimals") {
  struct Row {
    const char* cell;
    char decimal;
    const char* text;
  };
  for (const Row& row : std::vector<Row>{{"1234.50", '.', "1234.50"},
                                         {"1,234.50", '.', "1234.50"},
                                         {"1.234,50", ',', "1234.50"},
                                         {"1 234,50", ',', "1234.50"},
                                         {"1'234.50", '.', "1234.50"},
                                         {"1\xC2\xA0"
                                          "234,50",
                                          ',', "1234.50"},
                                         {"12,34,567.8", '.', "1234567.8"},
                                         {"$185.64", '.', "185.64"},
                                         {"185.64 USD", '.', "185.64 USD"},
                                         {"185,64 \xE2\x82\xAC", ',', "185.64"},
                                         {"(12.5)", '.', "-12.5"},
                                         {"-$12.5", '.', "-12.5"},
                                         {"12.5-", '.', "-12.5"},
                                         {"+7", '.', "7"},
                                         {".5", '.', "0.5"},
                                         {"23.45K", '.', "23450"},
                                         {"1.2M", '.', "1200000"},
                                         {"1.5e-05", '.', "0.000015"},
                                         {"1.0E7", '.', "10000000"},
                                         {"0.0123BTC", '.', "0.0123 BTC"},
                                         {"0.1%", '.', "0.1 %"},
                                         {"1e2", '.', "1 e2"}}) {
    CAPTURE(row.cell);
    CHECK(number(row.cell, row.decimal) == row.text);
  }
  for (const char* const cell : {"", "x", "1.2.3", "1,2", "12,3456", "-", "1.2 3", "$"}) {
    CAPTURE(cell);
    CHECK(number(cell) == "none");
  }
}

TEST_CASE("The decimal separator is inferred from a cell unless it is ambiguous") {
  CHECK(decimal_sign_in("1.234,5") == ',');
  CHECK(decimal_sign_in("1,234.5") == '.');
  CHECK(decimal_sign_in("43210,5") == ',');
  CHECK(decimal_sign_in("0,123") == ',');
  CHECK(decimal_sign_in("1,234,567") == '.');
  CHECK_FALSE(decimal_sign_in("1,234"));
  CHECK_FALSE(decimal_sign_in("1234"));
  CHECK_FALSE(decimal_sign_in("-0.0009296.0025941"));
}

TEST_CASE("Placeholders such as null and NaN count as empty cells") {
  for (const char* const cell : {"", "null", "NaN", "N/A", "#N/A", "-", "None"}) CHECK(is_missing_value(cell));
  for (const char* const cell : {"0", "-1", "x", "nullify"}) CHECK_FALSE(is_missing_value(cell));
}
