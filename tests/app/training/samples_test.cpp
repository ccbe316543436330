// Training samples: labels without a direction, long horizons, and the drift limits derived from the training data.
#include <cmath>

#include "node/config/models/feature_file.hpp"
#include "strategy/advice/draws.hpp"
#include "strategy/advice/drift.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"
#include "app/training/drift_limits.hpp"
#include "app/training/samples.hpp"

using namespace tally;

namespace {

// A price that moves by a fair coin. Each of a bar's four steps happens with a probability of `moves_in_100` per cent.
struct CoinMarket {
  std::int64_t bar_ns = 60 * ns_per_s;
  std::size_t moves_in_100 = 100;
  std::int64_t step = 1, level = 0;  // in ticks of the logarithm, so that a rise and a fall cancel exactly
  advice::Draws draws{7};
  double price = 100;
  std::int64_t now = 19'000 * ns_per_day;

  std::vector<AnchorBar> next(std::size_t count) {
    std::vector<AnchorBar> bars(count);
    for (AnchorBar& bar : bars) {
      bar.closed_at = now += bar_ns;
      bar.bar = {price, price, price, price, 1};
      for (int i = 0; i < 4; ++i) {
        if (draws.below(100) < moves_in_100) level += draws.below(2) == 0 ? step : -step;
        price = 100 * std::exp(static_cast<double>(level) * 0.0002);
        bar.bar = {bar.bar.open, std::max(bar.bar.high, price), std::min(bar.bar.low, price), price, 1};
      }
    }
    return bars;
  }
};

advice::FeatureSetPtr one_feature(const std::string& anchor) {
  return load_features("features: one\nuniverse: [main]\ntimeframes: {anchor: " + anchor + "}\nvalues: {last: close}\n",
                       "one.yaml");
}

}  // namespace

TEST_CASE("An unchanged price is not labelled as a fall") {
  CoinMarket quiet{.moves_in_100 = 3};
  const auto samples =
      training::barrier_samples(one_feature("1m"), advice::Label::parse("barrier(3m,50)"), quiet.next(30'000), {}, 3);
  REQUIRE(samples.rows.rows() == samples.answers.size());
  CHECK(samples.answers.size() < 5'000);
  const auto rises = std::ranges::count(samples.answers, true, &advice::LabelOutcome::yes);
  CHECK(static_cast<double>(rises) / static_cast<double>(samples.answers.size()) == Approx(0.5).margin(0.04));
}

TEST_CASE("A label can span several days") {
  const advice::Label label = advice::Label::parse("barrier(120h,100)");
  CHECK(label.text() == "barrier(5d,100)");
  CHECK(advice::Label::parse("barrier(1d,2)").text() == "barrier(24h,2)");  // as earlier releases stored it
  CHECK_THROWS(advice::Label::parse("barrier(366d,2)"));
  CoinMarket daily{.bar_ns = ns_per_day};
  const auto samples = training::barrier_samples(one_feature("1d"), label, daily.next(100), {}, 1);
  REQUIRE(samples.answers.size() > 50);
  for (const advice::LabelOutcome& answer : samples.answers) CHECK(answer.answered_at - answer.asked_at == 5 * ns_per_day);
}

TEST_CASE("The shipped features drift if the volatility doubles, but not while the market stays the same") {
  const advice::FeatureSetPtr set = load_feature_file(TALLY_SOURCE_DIR "/cfg/features/base.yaml");
  constexpr std::size_t day = 1'440;
  CoinMarket market;
  const auto samples = training::barrier_samples(set, advice::Label::parse("barrier(60m,1.25)"), market.next(20 * day), {}, 5);
  const auto deciles = training::deciles_of(samples.drift_samples);
  advice::Drift drift(deciles, training::drift_limits_of(samples.drift_samples, deciles));
  advice::Features features(set);
  const auto drifts_within = [&](std::size_t days) {
    for (const AnchorBar& bar : market.next(days * day)) {
      features.take(bar.closed_at, bar.bar);
      if (!features.row().empty()) drift.take(bar.closed_at, features.row());
      if (drift.drifted()) return true;
    }
    return false;
  };
  CHECK_FALSE(drifts_within(90));
  market.step *= 2;
  CHECK(drifts_within(7));
}
