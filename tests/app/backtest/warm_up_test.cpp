// The bars before `from` warm up the indicators.
#include "tests/app/backtest/daily_run.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

// Backtests `rules` on closes that rise by 1 a day. The range starts at weekday number `day`.
DailyResult rising_from(std::optional<std::size_t> day, const std::string& rules = "long: close > sma(30)") {
  Texts rows;
  for (int price = 100; price < 160; ++price) {
    std::string& row = rows.emplace_back(std::to_string(price));
    for (int i = 0; i < 3; ++i) row.append(",").append(std::to_string(price));
  }
  const DailyRun place(rules, rows);
  if (day) place.add("from: " + weekday_date(*day));
  return place.run();
}

}  // namespace

TEST_CASE("With enough earlier bars, a strategy trades after the first bar of the range") {
  for (const std::size_t day : {29U, 35U}) {
    const DailyResult result = rising_from(day);
    CHECK(result.trades == Texts{weekday_date(day + 1) + " buy " + std::to_string(101 + day) + ".01"});
    CHECK(result.warnings.empty());
  }
}

TEST_CASE("With too few earlier bars, the run warns and names the number that it needs") {
  const DailyResult result = rising_from(10);
  CHECK(result.trades == rising_from(std::nullopt).trades);
  REQUIRE(result.warnings.size() == 1);
  CHECK(result.warnings[0].find("needs 29 bars before --from, but the data has 10") != std::string::npos);
}

TEST_CASE("Without a range, the run warns only if the warm-up never ends") {
  CHECK(rising_from(std::nullopt).warnings.empty());
  const DailyResult result = rising_from(std::nullopt, "long: close > sma(100)");
  REQUIRE(result.warnings.size() == 1);
  CHECK(result.warnings[0].find("never finished their warm-up in 60 bars") != std::string::npos);
}

TEST_CASE("After a warm-up, a strategy emits the same intents as in a run over all bars") {
  const Place place;
  place.change("cfg/backtests/crossing.yaml", "generate: {count: 43200}      # thirty days", "generate: {count: 8000}");
  place.change("cfg/backtests/crossing.yaml", "generate: {count: 43200}", "generate: {count: 8000}");
  place.change("cfg/strategies/crossing.yaml", "rate_limit: {openings: 6, per: 1h}", "");
  const Time from = job::default_start + 5'000 * job::ns_per_minute;
  const auto intents_after = [&](std::optional<Time> start) {
    Config config = place.config();
    config.from = start;
    Kept recorded_run(config);
    const auto history = MarketFeed(config).history();
    recorded_run.run.warm_up(*history);
    recorded_run.over(config);
    std::vector<std::pair<std::int64_t, int>> found;
    for (const StrategyIntent& intent : recorded_run.all<StrategyIntent>(strategies_shard()))
      if (intent.anchor_closed_at > from) found.emplace_back(intent.anchor_closed_at.ns, intent.direction.value);
    return found;
  };
  const auto expected = intents_after(std::nullopt);
  REQUIRE(expected.size() > 10);
  CHECK(intents_after(from) == expected);
}
