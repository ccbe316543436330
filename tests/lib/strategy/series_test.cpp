// Tests of the series in strategy rules: indicators of expressions, functions, ranks, the clock, weekly and monthly bars, and
// their adjustment for splits. A "role" is the strategy's name for a product, and the "anchor" is its base timeframe.
#include <cmath>
#include <random>

#include "strategy/indicators/number_text.hpp"
#include "tests/support/catch.hpp"
#include "tests/lib/strategy/stage.hpp"

using namespace tally;
using namespace tally::test;

namespace {

// The value of an expression after each bar, as text. "-" is unknown, and a condition is written as if(x, 1, 0).
std::string values(const std::string& expression, const std::vector<AnchorBar>& bars, StrategyDefinition definition = sample(),
                   const StrategyExtensions& extensions = {}) {
  definition.rules[0].confidence = expression;
  const auto program = strategy::compile(definition, extensions);
  strategy::Memory memory(program);
  std::string text;
  for (const AnchorBar& bar : bars) {
    memory.take(bar.role, bar.closed_at, bar.bar);
    const strategy::Evaluated value = memory.evaluate(program->roles[0].confidence);
    text += (text.empty() ? "" : " ") + (value.known ? indicators::number_text(std::round(value.value * 1e4) / 1e4) : "-");
  }
  return text;
}

AnchorBar bar_on(const char* date, double hours, double close = 1, double volume = 1) {
  return {day_of(date) * ns_per_day + std::llround(hours * 60) * minute, 0, {close, close, close, close, volume}};
}

StrategyDefinition in_new_york(const char* anchor, std::vector<std::string> coarser = {}) {
  StrategyDefinition definition = sample();
  definition.anchor = anchor;
  definition.timeframes = std::move(coarser);
  definition.zone = "America/New_York";
  return definition;
}

// Good Friday 2024 is a holiday, and the day before closes early.
StrategyExtensions stock_hours() {
  StrategyExtensions extensions{{}, {{"2024-03-29", 0, 0}, {"2024-03-28", 570, 780}}};
  for (const char* day : {"monday", "tuesday", "wednesday", "thursday", "friday"}) extensions.calendar.push_back({day, 570, 960});
  return extensions;
}

}  // namespace

TEST_CASE("Functions and indicators of expressions have the values of their formulas") {
  StrategyDefinition definition = sample();
  definition.indicators = {{"twice", "2 * close"}, {"smooth", "sma(twice, 2)"}, {"rank", "sma(2)"}};
  const std::pair<const char*, const char*> rows[] = {
      {"log(close - 1)", "- 1.0986 2.0794 1.0986"},
      {"sqrt(close - 4)", "- 0 2.2361 0"},
      {"if(close != 4, 8 / (close - 4), 7)", "-2.6667 7 1.6 7"},
      {"stddev(2)", "- 1.5 2.5 2.5"},
      {"highest(3) - lowest(close, 2)", "- - 5 5"},
      {"sma(sma(2), 2)", "- - 4.5 6.5"},
      {"sma(close - close[1], 2)[1]", "- - - 4"},
      {"sma(1 / (close - 4), 2)", "- - -0.0667 -"},
      {"twice[1] + smooth", "- 7 21 31"},
      {"rank + rank(close)", "- 3.5 7.5 7.5"},
  };
  for (const auto& [expression, expected] : rows) {
    CAPTURE(expression);
    CHECK(values(expression, closes({1, 4, 9, 4}), definition) == expected);
  }
  CHECK(values("sma(2 * close, 2)@5m", closes({0, 0, 0, 0, 1, 0, 0, 0, 0, 4, 9})) == "- - - - - - - - - 5 5");
}

TEST_CASE("The clock follows the strategy's zone and calendar") {
  const std::vector bars{bar_on("2024-03-08", 15, 10, 1), bar_on("2024-03-08", 21, 20, 3), bar_on("2024-03-10", 14, 7),
                         bar_on("2024-03-28", 16.5, 30), bar_on("2024-04-01", 14, 40)};
  const std::pair<const char*, const char*> rows[] = {
      {"minute_of_day - 10:00", "0 360 0 150 0"},
      {"weekday * 100 + day_of_month + month / 10", "508.3 508.3 710.3 428.3 101.4"},
      {"minutes_to_close", "360 0 -600 30 360"},
      {"minutes_since_open", "30 390 600 180 30"},
      {"if(first_of_month, 1, 0) + if(last_of_month, 2, 0)", "0 0 0 2 1"},
      {"if(first_of_week, 1, 0) + if(last_of_week, 2, 0)", "2 2 0 3 1"},
      {"session_vwap", "10 17.5 7 30 40"},
  };
  for (const auto& [expression, expected] : rows) {
    CAPTURE(expression);
    CHECK(values(expression, bars, in_new_york("1m"), stock_hours()) == expected);
  }
  CHECK(mistakes_in(with_rules("last_of_month")).starts_with("rules.main.long:1: 'last_of_month' needs the trading hours"));
  CHECK(mistakes_in(with_rules("minute_of_day > 9:75")) == "rules.main.long:17: '9:75' is not a time of day, such as 09:30");
}

TEST_CASE("A week or month is readable at its last trading day with a calendar, and one bar later without") {
  const std::vector bars{bar_on("2024-03-22", 24, 1), bar_on("2024-03-25", 24, 2), bar_on("2024-03-28", 24, 3),
                         bar_on("2024-04-01", 24, 4)};
  const StrategyDefinition daily = in_new_york("1d", {"1w", "1mo"});
  CHECK(values("open@1w", bars, daily) == "- 1 1 2");
  CHECK(values("close@1w", bars, daily, stock_hours()) == "1 1 3 3");
  CHECK(values("volume@1mo", bars, daily) == "- - - 3");
  CHECK(values("volume@1mo", bars, daily, stock_hours()) == "- - 3 3");
}

TEST_CASE("One rule ranks 500 roles, does not wait for a missing bar, and exits before it enters") {
  StrategyDefinition definition = sample();
  definition.roles.clear();
  for (int i = 0; i < 500; ++i) definition.roles.push_back("r" + std::to_string(i));
  definition.rules = {{"*", "rank(close) <= 2", "", "rank(close) > 2", "", "", "", ""}};
  std::vector<AnchorBar> bars;
  for (std::uint32_t role = 0; role < 500; ++role) bars.push_back(bar_at(0, role, role));
  for (std::uint32_t role = 1; role < 500; ++role) bars.push_back(bar_at(1, role < 10 ? 7 : 1, role));
  Strategy strategy = started(definition);
  std::vector<StrategyIntent> intents;
  strategy.foresee(bars, intents);
  std::string text;
  for (const StrategyIntent& intent : intents) text += intent.role + ':' + intent.rule + ' ';
  CHECK(text == "r498:long r499:long r498:exit r499:exit r1:long r2:long ");
}

TEST_CASE("After a split, every series continues as if the earlier bars had been adjusted") {
  std::vector<std::string> expressions{"close[3] + volume[2]",
                                       "sma(volume, 5)",
                                       "ema(3)@5m + high@1h + volume@5m",
                                       "session_vwap",
                                       "zscore(close / leader.close, 9)",
                                       "sma(rsi(log(close) - leader.close / 100, 3), 4)[2]"};
  for (const indicators::Kind& kind : indicators::kinds()) {
    const auto outputs = strategy::outputs_of(kind.name);
    const std::string call = indicators::Spec::parse(kind.name).text();
    if (outputs.empty()) expressions.push_back(std::string(call).append(" + ").append(call).append("[2]"));
    for (const auto output : outputs) expressions.push_back(call + '.' + std::string(output) + "[1]");
  }
  for (const std::string& expression : expressions) {
    StrategyDefinition definition = sample();
    definition.roles = {"main", "leader"};
    definition.rules[0].confidence = expression;
    const auto program = strategy::compile(definition);
    strategy::Memory raw(program), adjusted(program);
    std::mt19937 random(2);
    for (std::size_t k = 0; k < 130; ++k) {
      const auto draw = [&] { return static_cast<double>(random() % 100) / 10; };
      const double close = 100 + draw(), factor = k < 83 ? 7 : 1;
      const indicators::Bar bar{close, close + draw(), close - draw(), close, 70 * draw()}, other{1, 1, 1, 100 + draw(), 1};
      if (k == 83) raw.split(0, {1, 7});
      raw.take(0, bar_at(k, 0).closed_at,
               {close * factor, bar.high * factor, bar.low * factor, close * factor, bar.volume / factor});
      adjusted.take(0, bar_at(k, 0).closed_at, bar);
      for (strategy::Memory* memory : {&raw, &adjusted}) memory->take(1, bar_at(k, 0).closed_at, other);
      if (k < 83) continue;
      CAPTURE(expression, k);
      const strategy::Routine& routine = program->roles[0].confidence;
      REQUIRE(raw.evaluate(routine).value == Approx(adjusted.evaluate(routine).value).epsilon(1e-6).margin(1e-6));
    }
  }
}

TEST_CASE("A split triggers no stop and converts the exit levels, once, also across a new version") {
  const StrategyDefinition definition = with_rules("close > 600");
  const StrategyExtensions stop{{{"", "0.05", "", "0.1", ""}}};
  const strategy::CorporateAction split{ProductId("P-main"), Time{midnight + 2 * minute}, 7, 1};
  const auto bars = closes({700, 707, 101, 96, 95.01, 95});
  Strategy unaware = started(definition, stop), strategy = started(definition, stop);
  CHECK(told(run(unaware, bars)) == "0:+1 2:0");
  CHECK_FALSE(unaware.schedule(split));
  CHECK(strategy.schedule(split));
  CHECK(told(run(strategy, std::span(bars).first(4))) == "0:+1");
  strategy.adopt(strategy.adoption_of(*strategy::compile(definition, stop), bound(definition)), bars);
  CHECK(told(run(strategy, std::span(bars).subspan(4))) == "5:0");
}
