// The line numbers of a strategy file's rules, which are used to show the rule behind a signal.
#include "node/strategies/rule_lines.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("Each rule of a strategy file is found by its line") {
  const RuleLines lines = rule_lines(
      "strategy: x\nrules:\n  main:\n    long: a > b\n\n    short: >\n      a\n      < b\n  other: {long: c, exit: d}\n");
  CHECK(lines == RuleLines{{"main", {{"long", 4}, {"short", 6}}}, {"other", {{"exit", 9}, {"long", 9}}}});
}

TEST_CASE("An incomplete file yields no rule lines") {
  for (const char* text : {"", "rules", "rules: [", "rules: 1", "rules:\n  main: 1", "- a"}) {
    CAPTURE(text);
    CHECK(rule_lines(text).empty());
  }
}
