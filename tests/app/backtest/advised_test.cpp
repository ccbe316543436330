// Tests of `tally backtest --model`, which compares runs with and without an entry filter model, on out-of-sample bars.
#include <boost/json.hpp>

#include "tests/lib/advice/small_model.hpp"
#include "tests/app/backtest/stage.hpp"

using namespace tally;
using namespace tally::backtest;
using test::SmallModel;

namespace json = boost::json;

namespace {

// A strategy that is long above the moving average that SmallModel uses as its input, and short below it.
constexpr const char* rules = R"(strategy: side
universe: [main]
timeframes: {anchor: 1m}
rules:
  main:
    long: close > sma(close, 5)
    short: close < sma(close, 5)
    stop_loss_ratio: 0.05
damper: {model: calm, least: 0.5}
)";

class ModelBacktestFolder : public Place {
 public:
  ModelBacktestFolder() { write("side.yaml", rules); }
  Ended run(const SmallModel& model, const std::string& more = "") const {
    const ModelHash hash = model.store_in_directory(path("models"));
    return run_named("calm=" + std::string(hash.text().substr(0, 12)), more);
  }
  Ended run_named(const std::string& model, const std::string& more = "") const {
    return run_command("cd " + path("").string() + " && " TALLY_BINARY_DIR "/tally backtest --strategy side.yaml --model " +
                           model + " --bars BTC-USD=generate:" + bars + ":3 --out out --overwrite " + more,
                       path(""));
  }
  json::value advice() const { return json::parse(text("out/advice.json")); }

  std::string bars = "3000";
};

double number(const json::value& text) { return std::stod(std::string(text.as_string())); }

}  // namespace

TEST_CASE("A backtest reports a strategy's P&L with and without its model, and the P&L of the blocked entries") {
  const ModelBacktestFolder folder;
  const Ended none = folder.run(SmallModel{.above = 10, .below = 90});
  CAPTURE(none.err);
  REQUIRE(none.code == 0);
  const json::value strict = folder.advice();
  const double alone = number(strict.at("without").at("earned"));
  CHECK(alone < 0);  // without the model, the strategy loses its fees
  CHECK(number(strict.at("with").at("earned")) == 0);
  CHECK(strict.at("withheld").at("openings").to_number<int>() > 100);
  // The last trade is still open, so it is not counted.
  CHECK(strict.at("withheld").at("trades") == strict.at("without").at("trades").to_number<int>());
  CHECK(number(strict.at("withheld").at("would_have_earned")) == Approx(alone).epsilon(0.02));
  CHECK(none.out.find("Blocking saved that amount.") != std::string::npos);

  const Ended all = folder.run(SmallModel{.above = 90, .below = 10});
  REQUIRE(all.code == 0);
  CHECK(folder.advice().at("with") == folder.advice().at("without"));
  CHECK(number(folder.advice().at("with").at("earned")) == alone);
  CHECK(all.out.find("The model blocked no entry signals.") != std::string::npos);
}

TEST_CASE("A backtest refuses bars from the model's training period, and prints the first allowed time") {
  const ModelBacktestFolder folder;
  const SmallModel model{.seen_until = Time{1'704'240'000 * ns_per_s}};  // 2024-01-03
  const Ended seen = folder.run(model);
  CHECK(seen.code == 3);
  CHECK(seen.err.find("MODEL_HAS_SEEN: calm ") != std::string::npos);
  const std::size_t from = seen.err.find("--from ");
  REQUIRE(from != std::string::npos);
  CHECK(folder.run(model, seen.err.substr(from, seen.err.find('\n', from) - from)).code == 0);
}

TEST_CASE("A backtest reports when a model would have been disabled automatically") {
  ModelBacktestFolder folder;
  folder.bars = "20000";
  const Ended overconfident = folder.run(SmallModel{.above = 90, .below = 10});  // the prices are random
  REQUIRE(overconfident.code == 0);
  const json::array steps = folder.advice().at("steps_back").as_array();
  REQUIRE(steps.size() == 1);
  CHECK(steps[0].at("model") == "calm");
  CHECK(std::string(steps[0].at("why").as_string()).starts_with("the model performs worse than the base rate"));
  CHECK(overconfident.out.find("In live trading, calm would have been suspended automatically at " +
                               std::string(steps[0].at("at").as_string())) != std::string::npos);
}

TEST_CASE("A model that does not exist, or that applies to no strategy, is refused") {
  const ModelBacktestFolder folder;
  CHECK(folder.run_named("calm").code == 2);
  CHECK(folder.run_named("calm=0123").code == 5);
  const ModelHash hash = SmallModel{}.store_in_directory(folder.path("models"));
  const Ended other = folder.run_named("storm=" + std::string(hash.text()));
  CHECK(other.code == 2);
  CHECK(other.err.find("no strategy uses model 'storm'") != std::string::npos);
}
