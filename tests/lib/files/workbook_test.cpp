// Workbooks that XlsxWriter and LibreOffice wrote (workbooks/write.py), and parts that no spreadsheet would write.
#include "files/tables/workbook.hpp"

#include <map>

#include "files/plans/plan_table.hpp"
#include "files/tables/file_bytes.hpp"
#include "files/tables/table_file.hpp"
#include "tests/lib/files/report_files.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

std::filesystem::path sample_workbook(const std::string& name) {
  return std::filesystem::path(TALLY_SOURCE_DIR) / "tests/lib/files/workbooks" / ("club-" + name + ".xlsx");
}

TableOptions sheet_option(const std::string& sheet) {
  TableOptions options;
  options.columns = "sheet=" + sheet;
  return options;
}

// The CSV of a workbook with one sheet, or the error. Styles 1 to 4 are a date, euros, a number with a unit and francs.
std::string csv_of_rows(const std::string& rows, const std::string& strings = "") try {
  std::map<std::string, std::string> parts{
      {workbook_part, R"(<calcPr fullCalcOnLoad="1"/><sheet name="a>b" r:id="1"/>)"},
      {"xl/_rels/workbook.xml.rels", R"(<Relationship Id="1" Target="/sheet"/>)"},
      {"xl/styles.xml", R"(<numFmts><numFmt numFmtId="70" formatCode="[$-409]d\-mmm"/><numFmt numFmtId="71" formatCode=")"
                        R"(#,##0 [$€-407];[Red]-0"/><numFmt numFmtId="72" formatCode="0 &quot;days&quot;"/>)"
                        R"(<numFmt numFmtId="73" formatCode="[$CHF-807] 0.00"/></numFmts><cellXfs>)"
                        R"(<xf/><xf numFmtId="70"/><xf numFmtId="71"/><xf numFmtId="72"/><xf numFmtId="73"/></cellXfs>)"},
      {"xl/sharedStrings.xml", strings},
      {"sheet", "<x:sheetData>" + rows + "</x:sheetData>"}};
  return sheet_as_csv("w", {}, [&](const std::string& name) { return parts[name]; }).substr(3);
} catch (const TextFileError& error) {
  return error.what();
}

}  // namespace

TEST_CASE("A sheet gives its stored values, with each row on its own line") {
  for (const char* writer : {"xlsxwriter", "1904-inline", "libreoffice"}) {
    CAPTURE(writer);
    const std::filesystem::path file = sample_workbook(writer);
    CHECK(TextLines(open_table_bytes(file, sheet_option("march"))).read_all() ==
          "\"Payments; March\",,,\n\nDate,Member,Amount,Note\n2026-03-02,Ann Lee,1200,\"two lines, \"\"quoted\"\"\"\n"
          "2026-03-16,Bob Ray,150.5,\n,Total,1350.5,\n");
    CHECK(read_plan_table(file, {sheet_option("Weights")}).parts.at(0).weight.text() == "0.6");
    TableFile bars(file, bar_table, sheet_option("Bars"));
    bars.expect_order();
    REQUIRE(bars.next());
    CHECK(bars.cell(0) == "2024-01-02 14:30:00");
    CHECK(bars.cell(4) == "1.2");
  }
}

TEST_CASE("A product reads its own sheet, and any other choice among several is refused") {
  TableOptions options = sheet_option("March,sheet=Bars");
  const auto text = [&] { return TextLines(open_table_bytes(sample_workbook("xlsxwriter"), options)).read_all(); };
  CHECK_THROWS_WITH(text(), ContainsSubstring("names both 'Bars' and 'March'"));
  options.product = "BARS";
  CHECK(text().find("2024-01-02 14:30:00") != std::string::npos);
  options.columns = "sheet=March";
  CHECK_THROWS_WITH(text(), ContainsSubstring("BARS has its own sheet"));
  options.columns.clear();
  CHECK(text().find("2024-01-02 14:30:00") != std::string::npos);
}

TEST_CASE("A stored number keeps its currency code, and its point cannot separate thousands") {
  CHECK(csv_of_rows(R"(<row><c s="4"><v>200</v></c><c><v>123.456</v></c></row>)") == "200 CHF,123.4560\n");
}

TEST_CASE("With several sheets of data the reader asks which, and offers no hidden sheet or note") {
  try {
    const TableFile table(sample_workbook("libreoffice"));
    FAIL("a sheet was guessed");
  } catch (const UnclearTable& unclear) {
    CHECK(unclear.questions.at(0).choices == std::vector<std::string>{"March", "April", "Weights", "Bars"});
  }
  CHECK(TableFile(sample_workbook("xlsxwriter"), bar_table, sheet_option("April")).written().at(2) == "Gross");
  CHECK_THROWS_WITH(TableFile(sample_workbook("xlsxwriter"), plain_table, sheet_option("May")),
                    ContainsSubstring("no sheet 'May'"));
}

TEST_CASE("A cell's format marks a date or a currency, and a formula without a result is no number") {
  CHECK(csv_of_rows(R"(<x:row><x:c s="1"><x:v>46083</x:v></x:c><c s="2"><v>1.5E-2</v></c><c s="3"><v>7</v></c></x:row>)") ==
        "2026-03-02,€0.015,7\n");
  for (const char* result : {"", "<v>0</v>"})
    CHECK(csv_of_rows("<row><c><f>A2*2</f>" + std::string(result) + "</c></row>").starts_with("formula without a result"));
}

TEST_CASE("A damaged workbook is refused") {
  for (const std::string& rows : std::vector<std::string>{
           "<row><c>", "<row><c></row>", R"(<row><c t="s"><v>0</v></c></row>)", R"(<row r="2"/><row r="1"/>)",
           R"(<row r="9999999"/>)", R"(<row><c r="ZZZZ1"/></row>)", "<row>" + std::string(1 << 20, ' ') + "</row>"})
    CHECK(csv_of_rows(rows).starts_with("w is a damaged workbook"));
}

TEST_CASE("A small workbook that would grow past the limit is refused") {
  std::string wide, repeated;
  for (int row = 0; row < 5'000; ++row) {
    wide += R"(<row><c><v>1</v></c><c r="XFD1"><v>1</v></c></row>)";
    repeated += R"(<row><c t="s"><v>0</v></c></row>)";
  }
  CHECK(csv_of_rows(wide) == "w " + workbook_too_large_text());
  CHECK(csv_of_rows(repeated, "<si><t>" + std::string(30'000, 'x') + "</t></si>") == "w " + workbook_too_large_text());
}
