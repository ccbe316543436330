#include "files/csv_text.hpp"
#include "files/html_text.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("A cell of CSV that holds a comma, a quote or any line end is quoted") {
  CHECK(csv_cell("plain") == "plain");
  CHECK(csv_cell("a,b") == "\"a,b\"");
  CHECK(csv_cell("a\"b") == "\"a\"\"b\"");
  CHECK(csv_cell("a\nb") == "\"a\nb\"");
  CHECK(csv_cell("a\rb") == "\"a\rb\"");
}

TEST_CASE("HTML special characters are escaped") { CHECK(escaped("<a href=\"x\">&") == "&lt;a href=&quot;x&quot;&gt;&amp;"); }
