// Columns of type and status in opening balances and in a vendor's corporate actions.
#include "files/facts/fact_file.hpp"
#include "files/lots/opening_file.hpp"
#include "tests/lib/files/report_files.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

// The number of rows, or the error.
std::string opening_rows_in(const std::string& table, const std::string& columns = "") try {
  const TemporaryDirectory directory;
  write_text(directory.path() / "table", table);
  TableOptions options;
  options.columns = columns;
  return std::to_string(read_opening_file(directory.path() / "table", options, {Zone("UTC"), "USD"}).rows.size());
} catch (const InputError& error) {
  return error.cause;
}

}  // namespace

TEST_CASE("An opening balance that is marked as sold, short or withdrawn is not imported as a holding") {
  const std::string lots = "investor,product,quantity,cost,date,Status,Side\nann,A,5,1,2024-01-02,Open,Long\n";
  CHECK(opening_rows_in(lots + "ann,B,-5,1,2024-01-02,Open,Short") == "2");
  CHECK(opening_rows_in(lots + "ann,B,5,1,2024-01-02,Open,Short").starts_with("Side is 'Short', but the number is positive"));
  CHECK(opening_rows_in(lots + "ann,B,5,1,2024-01-02,Sold,Long").starts_with("Status is 'Sold', so the row may not apply"));
  CHECK(opening_rows_in(lots + "ann,B,5,1,2024-01-02,Sold,Long", "Sold=skip") == "1");
  CHECK(opening_rows_in("investor,Type,cash\nann,Withdrawal,800").starts_with("Type is 'Withdrawal'"));
  CHECK(opening_rows_in("investor,Type,cash\nann,Individual,800") == "1");
}

TEST_CASE("A table of opening balances names the column that it lacks") {
  CHECK(opening_rows_in("Our club\nMember,Money\nann,800").starts_with("column 'cash' is missing"));
  CHECK(opening_rows_in("Member,What,Shares\nann,A,8").starts_with("column 'product' is missing"));
}

TEST_CASE("A dividend that a vendor lists as cancelled is skipped") {
  const TemporaryDirectory directory;
  write_text(directory.path() / "table", "ex_date,symbol,dividend,status\n2024-01-02,A,1,Paid\n2024-04-02,A,2,Cancelled\n");
  CHECK(read_fact_file(directory.path() / "table", {}, {}).size() == 1);
}
