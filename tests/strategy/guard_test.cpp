// Which rules a strategy may skip between its scheduled days.
#include "strategy/engine/compile.hpp"
#include "tests/catch.hpp"
#include "tests/strategy/stage.hpp"

using namespace tally;

TEST_CASE("Rules are skipped only if each needs the same calendar condition, and none has a crossing") {
  struct Row {
    const char* exit;
    bool skipped;
  };
  for (const Row& row : {Row{"", true},
                         {"first_of_month", true},
                         {"not if(close > 2, -abs(close), 3) > 1 and first_of_month", true},
                         {"(first_of_month and close < 1) or (close > 9 and first_of_month)", true},
                         {"close < 1", false},
                         {"close != 0", false},
                         {"first_of_month or close < 1", false},
                         {"not first_of_month and close < 1", false},
                         {"first_of_week", false},
                         {"first_of_month[1]", false},
                         {"first_of_month and crosses_below(close, 1)", false}}) {
    StrategyDefinition definition = test::sample();
    definition.anchor = "1d";
    definition.timeframes.clear();
    definition.indicators.clear();
    definition.roles = {"a"};
    definition.rules = {{"a", "first_of_month and close > 1", "", row.exit, "", "", "", ""}};
    CAPTURE(row.exit);
    CHECK(strategy::compile(definition)->roles[0].guard.has_value() == row.skipped);
  }
}
