// Tests of forced liquidation in backtests. The venue closes positions that the equity no longer covers, so no run loses much
// more than its deposits. The report shows when and why.
#include <boost/json.hpp>

#include "actors/host/deterministic/verify.hpp"
#include "actors/programs.hpp"
#include "files/time_text.hpp"
#include "tests/app/backtest/stage.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

constexpr const char* always_long = R"(strategy: bull
universe: [main]
timeframes: {anchor: 1m}
rules:
  main: {long: close > 0, stop_loss_ratio: "0.01"}
)";

constexpr const char* two_who_follow = R"(backtest: bull
profile: account.yaml
timeframe: 1m
strategies:
  - {file: bull.yaml, bind: {main: BTC-USD}}
  - {file: bull.yaml, name: other, bind: {main: SPY}}
bars:
  - {product: BTC-USD, file: btc.csv}
  - {product: SPY, file: spy.csv}
investors:
  - {investor: ann, deposit: 10000}
  - {investor: bob, deposit: 5000}
subscriptions:
  - {subscription: a, investor: ann, source: bull, product: BTC-USD, capital: 10000, riskFraction: 0.03, leverageMax: 3, lossMax: none, notionalMax: none, stopRequired: true, active: true}
  - {subscription: b, investor: bob, source: bull, product: BTC-USD, capital: 2500, riskFraction: 0.03, leverageMax: 3, lossMax: none, notionalMax: none, stopRequired: true, active: true}
  - {subscription: c, investor: bob, source: other, product: SPY, capital: 2500, riskFraction: 0.03, leverageMax: 3, lossMax: none, notionalMax: none, stopRequired: true, active: true}
equityEvery: 1m
)";

// One-minute bars that start at 100 and, from the tenth bar on, fall by 1 % each until they reach `least`.
std::string falling(double least) {
  std::string text = "ts_utc,open,high,low,close,volume\n";
  double price = 100;
  for (int i = 0; i < 300; ++i) {
    const std::string open = std::to_string(price).substr(0, 5);
    if (i >= 10 && price > least) price *= 0.99;
    const std::string close = std::to_string(price).substr(0, 5);
    text += iso_time(job::default_start + i * job::ns_per_minute);
    for (const std::string& field : {open, open, close, close}) text += ',' + field;
    text += ",1000000\n";
  }
  return text;
}

struct Crash : Place {
  explicit Crash(const std::string& more = "") {
    write("cfg/backtests/bull.yaml", always_long);
    write("cfg/backtests/bull-run.yaml", two_who_follow + more);
    write("cfg/backtests/btc.csv", falling(10));
    write("cfg/backtests/spy.csv", falling(99));
  }
  Config read() const { return config("cfg/backtests/bull-run.yaml"); }
};

Money final_equity(const Run& run) {
  return run.record().equity([&](ProductId product) { return run.mark(product); });
}

}  // namespace

TEST_CASE("An account is liquidated at the first close that exhausts its equity, and loses little more") {
  const Crash place;
  const Config config = place.read();
  Kept recorded_run(config);
  recorded_run.over(config);
  const Money remaining_equity = final_equity(recorded_run.run);
  CHECK(remaining_equity <= Money::whole(600));  // a 1 % move on 15,000 at a leverage of 3, plus the exit costs
  CHECK(remaining_equity >= -Money::whole(600));
  for (const auto& [at, equity] : recorded_run.samples) CHECK(equity >= -Money::whole(600));

  const std::vector<TradingStop> stops = recorded_run.run.record().stops();
  const auto liquidation_stop = std::ranges::find(stops, RuleId("LIQUIDATED"), &TradingStop::rule);
  REQUIRE(liquidation_stop != stops.end());
  CHECK(liquidation_stop->reason.find("BTC-USD at ") != std::string::npos);
  CHECK(liquidation_stop->reason.find("SPY at ") != std::string::npos);
  CHECK(recorded_run.run.record().happened().liquidations == 2);

  // The account sees the liquidation as a broker event that belongs to none of its orders.
  const auto facts = recorded_run.all<VenueFactReported>(Symbol("demo"));
  REQUIRE(facts.size() == 2);
  CHECK(facts[0].at == liquidation_stop->at);
  CHECK(recorded_run.all<DriftDetected>(Symbol("demo")).size() >= 2);
  const auto venue_states = recorded_run.all<VenueStateReported>(Symbol("venue/paper"));
  CHECK(venue_states.back().positions.empty());
  for (const OrderCommanded& order : recorded_run.all<OrderCommanded>(Symbol("demo")))
    CHECK(order.commanded_at <= liquidation_stop->at);

  // Each investor bears their own loss, and their equities add up to the account's.
  Money together;
  for (const auto& [name, investor] : recorded_run.run.record().investors()) {
    // All are flat, so the price is irrelevant.
    together += recorded_run.run.record().worth(investor, [](ProductId) { return Price::whole(1'000'000); });
    CHECK(investor.cash < investor.deposit);
  }
  CHECK(together == remaining_equity);
  CHECK(recorded_run.run.record().open_lots().empty());

  for (const Symbol shard : {Symbol("demo"), Symbol("venue/paper")}) {
    const Program& program = shard == Symbol("demo") ? account_program() : venue_program();
    const ReplayReport replay_report = verify_replay(program, recorded_run.journal, shard, recorded_run.journal.end(shard));
    CHECK(replay_report.equal());
    CHECK(replay_report.folded == 0);
  }
}

TEST_CASE("Liquidation can use a maintenance margin, or be turned off") {
  const Crash early("liquidation: 0.2\n"), never("liquidation: none\n");
  const Config careful = early.read(), careless = never.read();
  Kept recorded_run(careful), lost(careless);
  recorded_run.over(careful);
  lost.over(careless);
  CHECK(final_equity(recorded_run.run) > Money::whole(3'000));
  CHECK(final_equity(lost.run) < -Money::whole(10'000));
  CHECK(lost.run.record().happened().liquidations == 0);
  const Crash wrong("liquidation: 1\n");
  CHECK(refusal(wrong, "cfg/backtests/bull-run.yaml").find("liquidation: must be at least 0 and below 1, or none") !=
        std::string::npos);
}

TEST_CASE("A solvent run has the same journal with and without liquidation enabled") {
  const Place place;
  place.change("cfg/backtests/crossing.yaml", "generate: {count: 43200}      # thirty days", "generate: {count: 8000}");
  place.change("cfg/backtests/crossing.yaml", "generate: {count: 43200}", "generate: {count: 8000}");
  const Config with = place.config();
  Config without = with;
  without.liquidation.reset();
  Kept one(with), other(without);
  one.over(with);
  other.over(without);
  REQUIRE(one.run.record().happened().fills > 20);
  for (const char* shard : {"demo", "venue/paper", "strategies"}) CHECK(one.bytes(Symbol(shard)) == other.bytes(Symbol(shard)));
}
