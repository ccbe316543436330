// A decision that changed with a rules version has a name in actors/rules/rule_changes.hpp.
#include <regex>

#include "tests/support/catch.hpp"
#include "tests/support/structure/sources.hpp"

namespace {

// A comparison with zero is allowed, because zero means that the rules version is not known yet.
bool compares_rules_with_number(const std::string& line) {
  static const std::regex comparison(R"(rules(_|\(\)|_of_format\([^()]*\))? *([<>]=?|[=!]=) *[1-9])"
                                     R"(|\b[1-9]\d* +([<>]=?|[=!]=) *(\w+(\(\))?(\.|->))*rules(_|_of_format)?\b(?![.:]))");
  return line.find("rules") != std::string::npos && std::regex_search(line, comparison);
}

}  // namespace

TEST_CASE("A comparison of a rules version with a number is recognized in each of its forms") {
  for (const char* line : {"state.rules >= 8", "draft.rules() < 5", "rules_ == 7", "rules>6", "rules_of_format(format) < 7",
                           "8 <= draft.moment().rules", "9 != batch->rules"}) {
    CAPTURE(line);
    CHECK(compares_rules_with_number(line));
  }
  for (const char* line : {"retries_exits(moment.rules)", "rules_ == 0", "std::array<Bits, 4> rules;", "1 < rules.size()"}) {
    CAPTURE(line);
    CHECK_FALSE(compares_rules_with_number(line));
  }
}

TEST_CASE("Only rule_changes.hpp and formats.hpp compare a rules version with a number") {
  std::size_t named = 0;
  for (const auto& file : tally::test::files_in(tally::test::layers)) {
    std::istringstream lines(file.text);
    for (std::string line; std::getline(lines, line);) {
      if (!compares_rules_with_number(line)) continue;
      if (file.path == "actors/rules/rule_changes.hpp" || file.path == "messages/formats.hpp")
        ++named;
      else
        FAIL_CHECK(file.path << " needs a named function from actors/rules/rule_changes.hpp: " << line);
    }
  }
  CHECK(named > 100);
}
