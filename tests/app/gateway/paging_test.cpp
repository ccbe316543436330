// Tests of the API's cursor-based pagination.
#include "app/gateway/reads/paging.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

namespace {

// One page of a list whose keys are the letters of `keys`, and the next cursor.
std::pair<std::string, std::string> page_of(const std::string& keys, const char* limit, const std::string& cursor = "") {
  Rows rows;
  for (const char key : keys) rows.push_back({std::string(1, key), {}});
  RequestParameters parameters;
  parameters.set("limit", limit);
  parameters.set("cursor", cursor);
  std::string next = trim_to_page(rows, parameters, 0), page;
  for (const KeyedRow& row : rows) page += row.key;
  return {page, next};
}

}  // namespace

TEST_CASE("The next page continues after the last row, also if the list has changed") {
  const auto first = page_of("bcdef", "2");
  CHECK(first.first == "bc");
  CHECK(page_of("bcdef", "2", first.second).first == "de");
  CHECK(page_of("abcdef", "2", first.second).first == "de");
  CHECK(page_of("cdef", "2", first.second).first == "de");
  CHECK(page_of("bdef", "2", first.second).first == "de");
  CHECK(page_of("", "2", first.second).first.empty());
  CHECK(page_of("bcdef", "3", first.second).second.empty());
  CHECK(page_of("bcdef", "").first == "bcdef");
  for (const char* cursor : {"x", "1", "1-6", "-1-61"}) CHECK_THROWS_AS(page_of("abc", "1", cursor), BadRequest);
  CHECK_THROWS_AS(page_of("abc", "1001"), BadRequest);
}
