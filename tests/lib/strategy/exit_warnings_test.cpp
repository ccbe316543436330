// Exit rules that cannot act are reported, and ordinary ones are not.
#include <algorithm>

#include "messages/codes.hpp"
#include "tests/lib/strategy/stage.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::test;

namespace {

// Returns the warning codes, which must be the same in bar-by-bar and columnar evaluation.
std::string warnings_of(const StrategyDefinition& definition, const std::vector<AnchorBar>& bars,
                        const StrategyExtensions& extensions = {}) {
  const auto texts = [](const Strategy& strategy) {
    std::string all;
    for (const strategy::Warning& warning : strategy.warnings()) all += std::string(text_of(warning.code)) + ": " + warning.text;
    return all;
  };
  Strategy stepwise = started(definition, extensions), ahead = started(definition, extensions);
  run(stepwise, bars);
  std::vector<StrategyIntent> intents;
  ahead.foresee(bars, intents);
  CHECK(texts(stepwise) == texts(ahead));
  return texts(stepwise).substr(0, texts(stepwise).find(':'));
}

// Rises from 100 by one a bar, and then falls by 40.
std::vector<AnchorBar> rise_and_fall(int rise) {
  std::vector<double> prices;
  for (int i = 0; i <= rise + 40; ++i) prices.push_back(100 + std::min(i, 2 * rise - i));
  return closes(prices);
}

// Two days of bars whose first one opens at `from`, and whose last one closes at `until`.
std::vector<AnchorBar> two_sessions(int length, int from, int until) {
  std::vector<AnchorBar> bars;
  for (int day = 0; day < 2; ++day)
    for (int opens = from; opens < until; opens += length)
      bars.push_back(bar_at(static_cast<std::size_t>(day * 1'440 + opens + length - 1), 101));
  return bars;
}

}  // namespace

TEST_CASE("An exit rule that the entry rule overrides is reported, unless that is intended") {
  struct Row {
    const char *long_when, *short_when, *exit_when;
    bool warns;
  };
  const Row rows[] = {
      {"close > 110", "", "close < highest - 5", true},
      {"close > 110", "", "bars_held == 5", true},
      {"close > 110", "", "close < highest(close, 8) - 5", true},
      {"", "close > 110", "close > entry * 1.05", true},
      {"", "close > 110", "close > 120", true},
      {"crosses_above(close, 110)", "", "close < highest - 5", false},
      {"close > 110", "", "close <= 110", false},
      {"close > 110", "", "close > 0", false},
      {"close > 110", "", "crosses_above(close, 120)", false},
      {"close > close[1]", "close < close[1]", "direction * (close - close[1]) < 0", false},
  };
  for (const Row& row : rows)
    for (const int rise : {50, 249, 250, 251, 600}) {  // the exit turns true around the end of a column
      CAPTURE(row.long_when, row.short_when, row.exit_when, rise);
      CHECK(warnings_of(with_rules(row.long_when, row.short_when, row.exit_when), rise_and_fall(rise)) ==
            (row.warns ? "EXIT_OVERRULED" : ""));
    }
}

TEST_CASE("A time of day that only the session's last bar reaches is reported") {
  struct Row {
    const char* flat_when;
    int length;
    bool warns;
    int from = 570, until = 960;
    bool has_calendar = true;
  };
  const Row rows[] = {
      {"minutes_to_close <= 10", 15, true},
      {"minutes_to_close < 15", 15, true},
      {"minutes_to_close == 10", 15, true},
      {"minutes_to_close <= 0", 1, true},
      {"left <= 10", 15, true},
      {"minutes_since_open >= 380", 15, true},
      {"crosses_above(minute_of_day, 15:50)", 15, true},
      {"weekday == 5 and minutes_to_close <= 10", 15, true},
      {"close < 50 or minutes_to_close <= 10", 15, true},
      {"minute_of_day >= 15:50", 15, true, 570, 960, false},
      {"minutes_to_close <= 30", 60, true, 540},
      {"minutes_to_close <= 10", 15, true, 240, 1'200},
      {"minutes_to_close <= 30", 60, false},
      {"minutes_to_close <= 15", 15, false},
      {"minutes_to_close <= 10", 5, false},
      {"minute_of_day == 10:00", 15, false},
      {"minutes_since_open > 30 and close < 50", 15, false},
      {"minutes_to_close <= 0 and close < 50", 15, false},
      {"weekday == 5 and minutes_to_close <= 30", 15, false},
      {"minutes_to_close <= 0", 15, false, 0, 1'440},
      {"minute_of_day >= 23:50", 15, false, 0, 1'440, false},
  };
  for (const Row& row : rows) {
    CAPTURE(row.flat_when, row.length, row.from);
    StrategyDefinition definition = sample();
    definition.anchor = row.length == 60 ? "1h" : std::to_string(row.length) + 'm';
    definition.timeframes.clear();
    definition.rules[0].flat_when = row.flat_when;
    StrategyExtensions extensions;
    if (row.has_calendar) {
      extensions.calendar = {{"monday", 570, 960}, {"tuesday", 570, 960}};
      definition.indicators = {{"left", "minutes_to_close + 0"}};
    }
    CHECK(warnings_of(definition, two_sessions(row.length, row.from, row.until), extensions) ==
          (row.warns ? "EXIT_AFTER_CLOSE" : ""));
  }
}

TEST_CASE("A reversal with a bad stop ratio exits and is reported") {
  StrategyDefinition definition = with_rules("close > 100", "close < 100");
  definition.rules[0].stop_loss_ratio = "(close - 100) / close";
  CHECK(over(definition, {101, 99, 98}) == "0:+1 1:0");
  CHECK(warnings_of(definition, closes({101, 99, 98})) == "STOP_LOSS_RATIO_OUT_OF_RANGE");
  CHECK(warnings_of(definition, closes({99, 101})).empty());
}
