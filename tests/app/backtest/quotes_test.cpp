// Tests of backtests on bars that have bid and ask prices.
#include "actors/host/deterministic/verify.hpp"
#include "actors/programs.hpp"
#include "tests/app/backtest/daily_run.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

constexpr const char* quote_columns = "bid_open,bid_high,bid_low,bid_close,ask_open,ask_high,ask_low,ask_close";
constexpr const char* follow = "long: close > 1.2, exit: close < 1.2";

const Texts quotes{"1.25001,1.25001,1.25001,1.25001,1.25004,1.25004,1.25004,1.25004",
                   "1.24001,1.24001,1.10001,1.10001,1.24012,1.24012,1.10004,1.10004",
                   "1.11001,1.11001,1.11001,1.11001,1.11008,1.11008,1.11008,1.11008"};

}  // namespace

TEST_CASE("Orders buy at the ask and sell at the bid, whichever side the strategy reads") {
  for (const char* side : {"", ", side: bid", ", side: ask"}) {
    CAPTURE(side);
    const DailyRun place(follow, quotes, quote_columns);
    place.set("prices.csv'", std::string("prices.csv'") + side);
    const DailyResult result = place.run();
    CHECK(result.trades == Texts{"2024-01-02 buy 1.24012", "2024-01-03 sell 1.11001"});
    CHECK(result.fast_inputs > 0);
  }
}

TEST_CASE("The default tick of quotes is that of the bids and asks, and the spread cost is the distance from the mid") {
  const DailyRun place(follow, quotes, quote_columns);
  CHECK(place.config("run.yaml").product(ProductId("X"))->tick == Price::parse("0.00001"));
  const DailyResult result = place.run();
  const double quantity = std::floor(100'000 / 1.250025);
  CHECK(std::abs(figure_named(result.figures, "cost_of_spread") - quantity * (0.000055 + 0.000035)) < 1e-6);
  CHECK(figure_named(result.figures, "cost_of_slippage") == 0);
}

TEST_CASE("A buy limit fills only if the ask reaches it") {
  for (const auto& [ask_low, trades] : {std::pair{"1.3", Texts{}}, {"1.25", Texts{"2024-01-02 buy 1.25"}}}) {
    const DailyRun place("long: close > 0",
                         {"1.2,1.2,1.2,1.2,1.4,1.4,1.4,1.4", std::string("1.2,1.2,1,1.2,1.4,1.4,") + ask_low + ",1.4"},
                         quote_columns);
    place.set("active: true", "active: true\n    entry: {type: limit, ticks: -5, timeout: 1d, giveUp: true}");
    CHECK(place.run().trades == trades);
  }
}

TEST_CASE("The journal of a run with quotes replays") {
  const DailyRun place(follow, quotes, quote_columns);
  const Config config = place.config("run.yaml");
  Kept recorded_run(config);
  recorded_run.over(config);
  const Symbol venue("venue/paper");
  CHECK(recorded_run.all<BarQuoted>(venue).size() == 2);
  CHECK(verify_replay(venue_program(), recorded_run.journal, venue, recorded_run.journal.end(venue)).equal());
}
