// Only today's rules decide, and the flags for old events (actors/rules/old_journals.hpp) never grow.
#include <regex>

#include "tests/support/catch.hpp"
#include "tests/support/structure/sources.hpp"

namespace {

// A comparison with zero is allowed, because zero means that the rules version is not known yet.
bool compares_rules_with_number(const std::string& line) {
  static const std::regex comparison(R"(rules(_|\(\))? *([<>]=?|[=!]=) *[1-9])"
                                     R"(|\b[1-9]\d* +([<>]=?|[=!]=) *(\w+(\(\))?(\.|->))*rules_?\b(?![.:]))");
  return line.find("rules") != std::string::npos && std::regex_search(line, comparison);
}

}  // namespace

TEST_CASE("A comparison of a rules version with a number is recognized in each of its forms") {
  for (const char* line :
       {"state.rules >= 8", "draft.rules() < 5", "rules_ == 7", "rules>6", "8 <= draft.moment().rules", "9 != batch->rules"}) {
    CAPTURE(line);
    CHECK(compares_rules_with_number(line));
  }
  for (const char* line : {"retries_exits(moment.rules)", "rules_ == 0", "std::array<Bits, 4> rules;", "1 < rules.size()"}) {
    CAPTURE(line);
    CHECK_FALSE(compares_rules_with_number(line));
  }
}

TEST_CASE("Only the frozen flags for old journals compare a rules version with a number") {
  std::size_t named = 0;
  for (const auto& file : tally::test::files_in(tally::test::layers)) {
    std::istringstream lines(file.text);
    for (std::string line; std::getline(lines, line);) {
      if (!compares_rules_with_number(line)) continue;
      if (file.path == "actors/rules/old_journals.hpp")
        ++named;
      else
        FAIL_CHECK(file.path << " must not depend on the rules version: " << line);
    }
  }
  CHECK(named == 58);
}
