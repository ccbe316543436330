// Tests of Adviser, which runs a model on one product: its predictions, its automatic demotion, and restarts from a checkpoint.
#include "strategy/advice/adviser.hpp"

#include <cmath>

#include "tests/lib/advice/small_model.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::test;
using advice::Adviser;

namespace {

constexpr std::int64_t minute = 60 * ns_per_s;
constexpr std::int64_t begin = 1'704'067'200 * ns_per_s;

indicators::Bar bar_of(double close) { return {close, close + 0.05, close - 0.05, close, 1}; }

// A triangle wave that rises for `up` minutes and then falls for as many. A trend-following prediction is mostly right.
double wave(std::int64_t k, std::int64_t up) {
  const std::int64_t at = k % (2 * up);
  return 100 + 0.1 * static_cast<double>(at < up ? at : 2 * up - at);
}

}  // namespace

TEST_CASE("A model predicts nothing during warm-up, or for bars from its training period") {
  Adviser adviser(SmallModel{.seen_until = Time{begin + 10 * minute}}.model());
  for (std::int64_t k = 1; k <= 20; ++k) {
    const auto prediction = adviser.take(begin + k * minute, bar_of(100 + static_cast<double>(k)), true);
    CHECK(prediction.has_value() == (k > 10));
    if (prediction) CHECK(*prediction == Ratio::parse("0.75"));
  }
}

TEST_CASE("After 500 outcomes, a model is demoted if it is worse than the base rate, but not if it is better") {
  for (const bool right : {true, false}) {
    Adviser adviser(SmallModel{.above = right ? 75 : 25, .below = right ? 25 : 75}.model());
    std::optional<std::string> doubt;
    for (std::int64_t k = 1; k <= 4'000 && !doubt; ++k) {
      adviser.take(begin + k * minute, bar_of(wave(k, 30)), true);
      doubt = adviser.doubt();
      if (adviser.score()->answers() < advice::LiveScore::answers_max) REQUIRE_FALSE(doubt);
    }
    CAPTURE(right, adviser.score()->loss());
    REQUIRE(adviser.score()->answers() == advice::LiveScore::answers_max);
    CHECK(doubt.has_value() == !right);
    if (doubt) CHECK(doubt->starts_with("the model performs worse than the base rate"));
    std::uint64_t rows = 0;
    for (const advice::Reliability& tenth : adviser.score()->reliability()) rows += tenth.rows;
    CHECK(rows == advice::LiveScore::answers_max);
  }
}

TEST_CASE("Feature drift is detected if values deviate from the training deciles for five days, but not for one day") {
  const std::vector<std::array<float, 9>> deciles{{-4, -3, -2, -1, 0, 1, 2, 3, 4}};
  const auto of_days = [&](int usual, int strange) {
    advice::Drift drift(deciles);
    for (std::int64_t k = 0; k < (usual + strange) * 1'440 + 1; ++k) {
      const double value = static_cast<double>(k * 7 % 10) - 4.5, row = k < usual * 1'440 ? value : value / 4;
      drift.take(begin + (k + 1) * minute, {&row, 1});
    }
    return drift.drifted();
  };
  CHECK_FALSE(of_days(9, 0));
  CHECK_FALSE(of_days(4, 0));  // too few days
  CHECK_FALSE(of_days(8, 1));
  CHECK(of_days(3, 6) == std::size_t{0});
}

TEST_CASE("An adviser that resumes from a checkpoint gives bit-identical results") {
  const advice::ModelPtr model = SmallModel{}.model();
  Adviser straight(model), first(model);
  for (std::int64_t k = 1; k <= 3'000; ++k) straight.take(begin + k * minute, bar_of(wave(k, 7)), true);
  for (std::int64_t k = 1; k <= 1'234; ++k) first.take(begin + k * minute, bar_of(wave(k, 7)), true);
  Adviser second(model);
  second.resume(first.checkpoint());
  for (std::int64_t k = 1'235; k <= 3'000; ++k) second.take(begin + k * minute, bar_of(wave(k, 7)), true);
  CHECK(second.checkpoint() == straight.checkpoint());
  CHECK(straight.score()->answers() > 100);
  Adviser other(model);
  CHECK_THROWS_AS(other.resume("something else"), indicators::StateError);
  CHECK_THROWS_AS(other.resume(first.checkpoint().substr(0, 200)), indicators::StateError);
}
