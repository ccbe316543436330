// RapidCheck reports a false property only by its return value, so a test that drops that value cannot fail.
#include <regex>
#include <string>

#include "tests/support/catch.hpp"
#include "tests/support/structure/sources.hpp"

namespace {

const std::string property_call = std::string("rc::") + "check";  // in two parts, so that this file does not match

// The number of property calls in `code` that are not the whole argument of an assertion.
int unasserted_properties(const std::string& code) {
  static const std::regex assertion(R"(\b(REQUIRE|CHECK)(_FALSE)?\(\s*$)");
  int count = 0;
  for (std::size_t at = code.find(property_call); at != std::string::npos; at = code.find(property_call, at + 1)) {
    const std::size_t context = std::min<std::size_t>(at, 60);
    count += !std::regex_search(code.substr(at - context, context), assertion);
  }
  return count;
}

}  // namespace

TEST_CASE("A property whose result is not asserted is detected") {
  CHECK(unasserted_properties("{\n  " + property_call + "([] {});") == 1);
  CHECK(unasserted_properties("const bool unused = " + property_call + "([] {});") == 1);
  CHECK(unasserted_properties("REQUIRE(" + property_call + "([] {}));") == 0);
  CHECK(unasserted_properties("CHECK(\n    " + property_call + "([] {}));") == 0);
}

TEST_CASE("Every property test asserts its result") {
  int files_with_properties = 0;
  for (const tally::test::SourceFile& file : tally::test::files_in({"tests"})) {
    CAPTURE(file.path);
    CHECK(unasserted_properties(file.text) == 0);
    files_with_properties += file.text.find(property_call) != std::string::npos;
  }
  CHECK(files_with_properties > 20);
}
