// The optimization that skips a strategy's rules between its scheduled days.
#include "strategy/engine/compile.hpp"
#include "tests/support/catch.hpp"
#include "tests/lib/strategy/stage.hpp"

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

TEST_CASE("Skipping the ranks between scheduled days changes no intent and no state") {
  std::vector<AnchorBar> bars;
  for (std::uint32_t day = 1; day <= 200; ++day)
    for (std::uint32_t role = 0; role < 3; ++role)
      if (const double price = 1 + day * day * (role + 3) % 17; day > 40 * role && (day + role) % 11 != 0)
        bars.push_back({test::midnight + day * ns_per_day, role, {price, price, price, price, 1}});
  for (const auto& [place, skipped] : {std::pair{"rank(close)", true},
                                       {"rank(-rank(close))", true},
                                       {"rank(close)[1]", false},
                                       {"sma(rank(close), 3)", false},
                                       {"place[1]", false}}) {
    CAPTURE(place);
    StrategyDefinition definition = test::sample();
    definition.anchor = "1d";
    definition.timeframes.clear();
    definition.roles = {"a", "b", "c"};
    if (std::string_view(place).starts_with("place")) definition.indicators = {{"place", "rank(close)"}};
    const std::string monthly = std::string("first_of_month and ") + place;
    definition.rules = {{"*", monthly + " < 2", "", monthly + " >= 2", "", "", "", ""}};
    CHECK(strategy::Memory(strategy::compile(definition)).common_guard().has_value() == skipped);
    Strategy stepwise = test::started(definition), at_once = test::started(definition);
    std::vector<StrategyIntent> intents;
    at_once.foresee(bars, intents);
    CHECK(intents.size() > 2);
    CHECK(test::told(intents) == test::told(test::run(stepwise, bars)));
    CHECK(at_once.checkpoint() == stepwise.checkpoint());
  }
}
