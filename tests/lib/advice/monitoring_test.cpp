// The live checks that demote a model: chance must not trigger them, and models of earlier releases keep their rules.
#include "strategy/advice/adviser.hpp"
#include "strategy/advice/draws.hpp"
#include "tests/lib/advice/small_model.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

// Whether a model that always predicts 0.55 is ever found worse than a base rate of 0.5.
bool is_ever_demoted(std::size_t rises_in_100, bool legacy) {
  advice::LiveScore score(advice::Label::parse("barrier(1m,100)"), Ratio::parse("0.5"), legacy);
  advice::Draws draws(3);
  double price = 10'000;
  for (std::int64_t minute = 1; minute <= 10'000; ++minute) {
    price += draws.below(100) < rises_in_100 ? 1 : -1;
    score.take(minute * 60 * ns_per_s, {price, price + 1, price - 1, price, 1}, Ratio::parse("0.55"));
    if (score.worse_than_base_rate()) return true;
  }
  return false;
}

}  // namespace

TEST_CASE("A weak but correct model is not demoted by bad luck, and a wrong one is") {
  CHECK_FALSE(is_ever_demoted(55, false));
  CHECK(is_ever_demoted(42, false));
  CHECK(is_ever_demoted(55, true));
}

TEST_CASE("An unchanged price is scored only for a model of an earlier release") {
  CHECK(test::SmallModel{}.model()->has_legacy_monitoring());
  for (const bool legacy : {false, true}) {
    advice::LiveScore score(advice::Label::parse("barrier(1m,100)"), Ratio::parse("0.5"), legacy);
    for (std::int64_t minute = 1; minute <= 100; ++minute)
      score.take(minute * 60 * ns_per_s, {100, 101, 99, 100, 1}, Ratio::parse("0.55"));
    CHECK((score.answers() > 0) == legacy);
  }
}
