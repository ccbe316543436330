// Within a bar, fills come first, then the high and low, and the close last.
#include "messages/formats.hpp"
#include "tests/app/backtest/daily_run.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

const Texts crash{"100,100,100,100", "100,100,100,100", "100,100,80,80",   "80,80,60,60",    "60,60,45,45",
                  "45,45,45,45",     "45,100,45,100",   "100,100,100,100", "100,100,100,100"};

bool was_liquidated(const DailyResult& result) {
  return std::ranges::count(result.stops, RuleId("LIQUIDATED"), &TradingStop::rule) == 1;
}

}  // namespace

TEST_CASE("A position that was sold at the open does not count against the limits at that bar's close") {
  const DailyRun place("long: close > 90, exit: close < 70", crash);
  place.set("drawdownMax: 1", "drawdownMax: 0.5");
  const DailyResult result = place.run();
  CHECK(result.stops.empty());
  CHECK(result.trades == Texts{"2024-01-02 buy 100.01", "2024-01-05 sell 59.99", "2024-01-10 buy 100.01"});
  CHECK(result.fast_inputs > 0);
}

TEST_CASE("All fills at an open come before any product's close") {
  const DailyRun place("long: close > 90, exit: close < 70", {crash[0], crash[1], crash[2], crash[3], "60,60,5,5", "5,5,5,5"},
                       "open,high,low,close", {"A", "B"});
  place.set("drawdownMax: 1", "drawdownMax: 0.5");
  CHECK(place.run().stops.empty());
}

TEST_CASE("A position that is still held at the close does count against the limits") {
  const DailyRun place("long: close > 90, exit: close < 50", crash);
  place.set("drawdownMax: 1", "drawdownMax: 0.5");
  const DailyResult result = place.run();
  REQUIRE(result.stops.size() == 1);
  CHECK(result.stops[0].rule == RuleId("DRAWDOWN_EXCEEDED"));
}

TEST_CASE("The daily loss limit counts a daily bar's close on the day that the bar covers") {
  for (const auto& [limit, halts] : {std::pair{"19000", true}, {"21000", false}}) {  // two days lose 20,000 each
    CAPTURE(limit);
    const DailyRun place("long: close > 0", crash);
    place.set("dailyLossMax: 1000000000000000", std::string("dailyLossMax: ") + limit);
    const DailyResult result = place.run();
    REQUIRE(result.stops.size() == (halts ? 1 : 0));
    if (!halts) continue;
    CHECK(result.stops[0].rule == RuleId("DAILY_LOSS_EXCEEDED"));
    CHECK(iso_time(result.stops[0].at) == "2024-01-04T00:00:00Z");
  }
}

TEST_CASE("A bar's high liquidates a short position at the price where equity is used up, whatever the product is called") {
  for (const char* product : {"X", "XYZ-2024-03-15-PERPETUAL-USDT"}) {
    CAPTURE(product);
    const DailyRun place("short: close > 0", {crash[0], crash[0], crash[0], "100,250,100,100", crash[0]}, "open,high,low,close",
                         {product});
    const DailyResult result = place.run();
    CHECK(was_liquidated(result));
    // 1,000 units were sold at 99.99 for a fee of 39.996, so equity is zero at 199.950004.
    CHECK(result.trades == Texts{"2024-01-02 sell 99.99", "2024-01-04 buy 199.97"});
    CHECK(figure_named(result.figures, "max_drawdown_all_observations") <= -1);
    REQUIRE(result.warnings.size() == 1);
    CHECK(result.warnings[0].find("caused by the high of 250 in the " + std::string(product) + " bar of 2024-01-04") !=
          std::string::npos);
  }
}

TEST_CASE("A gap liquidates at the open, and a high that equity can bear liquidates nothing") {
  const DailyResult gap = DailyRun("short: close > 0", {crash[0], crash[0], "300,300,100,100", crash[0]}).run();
  CHECK(gap.trades == Texts{"2024-01-02 sell 99.99", "2024-01-03 buy 300.01"});
  CHECK(gap.warnings.empty());
  CHECK_FALSE(was_liquidated(DailyRun("short: close > 0", {crash[0], crash[0], "100,199,100,100", crash[0]}).run()));
}

TEST_CASE("Only the part of a bar in which a position is held can liquidate it") {
  const Texts exit_bar{crash[0], "100,100,90,90", "90,250,90,90", crash[0]}, entry_bar{crash[0], "100,250,100,100", crash[0]};
  const auto liquidates = [](const Texts& rows, const std::string& fills) {
    const DailyRun place("short: close > 95, exit: close < 95", rows);
    place.change("cfg/backtests/account.yaml", "fills: next_open", "fills: " + fills);
    return was_liquidated(place.run());
  };
  CHECK_FALSE(liquidates(exit_bar, "next_open"));
  CHECK(liquidates(exit_bar, "next_close"));
  CHECK(liquidates(entry_bar, "next_open"));
  CHECK_FALSE(liquidates(entry_bar, "next_close"));
}

TEST_CASE("A backtest's first entry selects the newest rules") {
  const DailyRun place("long: close > 0", crash);
  const Config config = place.config("run.yaml");
  Kept recorded_run(config);
  recorded_run.over(config);
  const EntryPtr first = recorded_run.journal.read(Symbol("demo"), 1, 1).at(0);
  const auto* started = get_if<ShardStarted>(&first->events.at(0).body);
  REQUIRE(started);
  CHECK(started->rules == newest_rules);
}
