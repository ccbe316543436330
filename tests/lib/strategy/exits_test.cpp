// Tests of a strategy's stop-loss, take-profit, trailing stop, time limit and position variables. Expected signals are written as
// "BAR:DIRECTION", so "0:+1 7:0" means long at bar 0 and flat at bar 7. A "role" is one of the strategy's products.
#include <random>

#include "tests/support/catch.hpp"
#include "tests/lib/strategy/stage.hpp"

using namespace tally;
using namespace tally::test;

namespace {

StrategyExtensions exits(const char* stop, const char* take_profit = "", const char* trail = "", const char* bars = "") {
  return {{{"", stop, take_profit, trail, bars}}};
}

std::string with_exits(const StrategyDefinition& definition, const StrategyExtensions& extensions,
                       const std::vector<double>& prices) {
  Strategy strategy = started(definition, extensions);
  return told(run(strategy, closes(prices)));
}

}  // namespace

TEST_CASE("Each exit triggers at the first close that reaches its threshold, for longs and shorts") {
  const std::vector<double> longs{100, 101.50, 104, 106, 103.10, 102.82, 99, 97.90, 108};
  const std::vector<double> shorts{100, 98.50, 96, 94, 96.81, 96.82, 101.99, 102, 92};
  const std::pair<StrategyExtensions, std::string> rows[] = {
      {exits("0.02"), "7:0"}, {exits("", "0.06"), "3:0"}, {exits("", "", "0.03"), "5:0"}, {exits("", "", "", "4"), "4:0"}};
  for (const auto& [extensions, exit] : rows) {
    CHECK(with_exits(with_rules("close > 0"), extensions, longs) == "0:+1 " + exit);
    CHECK(with_exits(with_rules("", "close > 0"), extensions, shorts) == "0:-1 " + exit);
  }
}

TEST_CASE("The position variables express the same exits") {
  const std::vector<double> prices{100, 101.50, 104, 106, 103.10, 102.80, 99, 97.90, 108};
  const auto exit_when = [&](const char* rule) { return over(with_rules("close == 100", "", rule), prices); };
  CHECK(exit_when("close <= entry * 0.98") == "0:+1 7:0");
  CHECK(exit_when("close <= highest * 0.97") == "0:+1 5:0");
  CHECK(exit_when("bars_held >= 4 and direction == 1") == "0:+1 4:0");
  CHECK(exit_when("lowest < entry") == "0:+1 6:0");
}

TEST_CASE("After an exit, the same side is entered again only when its condition has been false") {
  CHECK(with_exits(with_rules("close > 50"), exits("0.1"), {100, 90, 95, 100, 40, 60}) == "0:+1 1:0 5:+1");
  CHECK(with_exits(with_rules("close > 95"), exits("0.1"), {100, 90, 100}) == "0:+1 1:0 2:+1");
  CHECK(with_exits(with_rules("close > 95", "close < 95"), exits("0.1"), {100, 90, 90}) == "0:+1 1:0 2:-1");
}

TEST_CASE("An exit level is fixed at the entry, and an entry without a valid one is withheld") {
  StrategyDefinition definition = with_rules("close > 0");
  definition.rules[0].stop_loss_ratio = "(close - 90) / 100";
  Strategy strategy = started(definition, exits("true"));
  const auto intents = run(strategy, closes({100, 91, 90}));
  REQUIRE(told(intents) == "0:+1 2:0");
  CHECK(intents[1].rule == "stop");
  CHECK(intents[1].evidence[1].name + '=' + intents[1].evidence[1].value + ' ' + intents[1].evidence[2].value == "entry=100 0.1");
  CHECK(with_exits(with_rules("close > 0"), exits("(close - 90) / 100"), {80, 100, 91, 90}) == "1:+1 3:0");
}

TEST_CASE("An exit works while the role's rules wait for another role") {
  StrategyDefinition definition = with_rules("leader.close > 0");
  definition.roles = {"main", "leader"};
  Strategy strategy = started(definition, exits("0.1"));
  CHECK(told(run(strategy, std::vector{bar_at(0, 100), bar_at(0, 1, 1), bar_at(1, 80), bar_at(2, 80)})) == "0:+1 1:0");
}

TEST_CASE("A new version keeps the entry and applies its own levels, even if the old one had no exits") {
  const StrategyDefinition definition = with_rules("close == 100");
  const auto bars = closes({100, 110, 105, 104, 99, 90});
  for (const StrategyExtensions& before : {StrategyExtensions{}, exits("0.5")}) {
    Strategy strategy = started(definition, before);
    run(strategy, std::span(bars).first(3));
    strategy.adopt(strategy.adoption_of(*strategy::compile(definition, exits("", "", "0.1")), bound(definition)), bars);
    CHECK(told(run(strategy, std::span(bars).subspan(3))) == "4:0");
  }
}

TEST_CASE("Exits continue after a restart at any bar, from a checkpoint or from the journal alone") {
  std::mt19937 random(1);
  std::vector<double> prices{100};
  while (prices.size() < 150) prices.push_back(prices.back() + static_cast<double>(random() % 7) - 3);
  const auto bars = closes(prices);
  const StrategyDefinition definition = with_rules("close > sma(8)", "close < sma(20) - 2", "bars_held > 2 and close == lowest");
  const StrategyExtensions extensions = exits("0.03", "0.05", "atr(3) / close", "6");
  Strategy whole = started(definition, extensions);
  const auto expected = run(whole, bars);
  REQUIRE(expected.size() > 20);
  for (std::size_t cut = 0; cut < bars.size(); ++cut)
    for (const std::size_t saved_at : {std::size_t{0}, cut / 2, cut}) {
      Strategy before = started(definition, extensions), after = started(definition, extensions);
      auto intents = run(before, std::span(bars).first(saved_at));
      after.resume(before.checkpoint());
      for (const StrategyIntent& intent : run(before, std::span(bars).subspan(saved_at, cut - saved_at)))
        after.record(intents.emplace_back(intent));
      std::ranges::copy(run(after, std::span(bars).subspan(saved_at)), std::back_inserter(intents));
      CAPTURE(cut, saved_at);
      REQUIRE(told(intents) == told(expected));
    }
}

TEST_CASE("Invalid exits are refused with their place") {
  CHECK(mistakes_in(sample(), exits("2")) == "exits.stop:1: stop must be a fraction above 0 and at most 1, such as 0.02 for 2 %");
  CHECK(mistakes_in(sample(), exits("", "", "", "0")) == "exits.bars:1: bars must be a positive number of bars");
  CHECK(mistakes_in(sample(), exits("true")).starts_with("exits.stop:1: 'true' uses the rule's stop_loss_ratio"));
  CHECK(mistakes_in(sample(), exits("1 / entry")).starts_with("exits.stop:5: 'entry' cannot be used in an exit level"));
  CHECK(mistakes_in(with_rules("sma(entry, 3) > 1")).starts_with("rules.main.long:5: 'entry' cannot be used in an indicator"));
}
