// Tests of model features. They have the same values and warm-up as in strategy rules, survive restarts, and are identified by a
// hash.
#include <cmath>

#include "strategy/advice/feature_set.hpp"
#include "strategy/engine/mistake.hpp"
#include "tests/support/catch.hpp"
#include "tests/lib/models/planted.hpp"

using namespace tally;
using advice::FeatureDefinition;
using advice::Features;
using advice::FeatureSet;

namespace {

FeatureDefinition sample() {
  FeatureDefinition definition;
  definition.features = "sample";
  definition.anchor = "1m";
  definition.timeframes = {"5m"};
  definition.values = {{"last", "close"}, {"mean", "sma(close, 3)"}, {"coarse", "close@5m"}};
  return definition;
}

std::string mistakes_in(const FeatureDefinition& definition) {
  try {
    FeatureSet::compile(definition);
    return {};
  } catch (const strategy::Mistakes& mistakes) {
    std::string lines;
    for (const auto& mistake : mistakes.found)
      lines += mistake.place + ':' + std::to_string(mistake.offset + 1) + ": " + mistake.text() + '\n';
    return lines;
  }
}

std::int64_t at(int minute) { return 19'724 * ns_per_day + minute * 60 * ns_per_s; }
indicators::Bar flat(double price) { return {price, price, price, price, 1}; }

}  // namespace

TEST_CASE("A row exists once every feature has a value, and has the values that rules would read") {
  Features features(FeatureSet::compile(sample()));
  for (int minute = 1; minute < 5; ++minute) {
    REQUIRE(features.take(at(minute), flat(minute)));
    CHECK(features.row().empty());  // no five-minute bar has closed yet
  }
  REQUIRE(features.take(at(5), flat(5)));
  REQUIRE(features.row().size() == 3);
  CHECK(features.row()[0] == 5);
  CHECK(features.row()[1] == 4);
  CHECK(features.row()[2] == 5);
  features.take(at(6), flat(6));
  CHECK(features.row()[2] == 5);
}

TEST_CASE("Late bars and bars without a price are ignored") {
  Features features(FeatureSet::compile(sample()));
  for (int minute = 1; minute <= 5; ++minute) features.take(at(minute), flat(minute));
  const std::string before = features.checkpoint();
  CHECK_FALSE(features.take(at(5), flat(9)));
  CHECK_FALSE(features.take(at(6), flat(std::nan(""))));
  CHECK(features.checkpoint() == before);
}

TEST_CASE("One pass gives the same rows as restarts anywhere, bit for bit") {
  const auto set = test::usual_features();
  const auto bars = test::planted_bars(3, 2'000, 0.1);
  Features whole(set), restarted(set);
  advice::Draws draws(1);
  std::size_t rows = 0, restarts = 0;
  for (const AnchorBar& bar : bars) {
    whole.take(bar.closed_at, bar.bar);
    if (draws.below(50) == 0) {
      const std::string state = restarted.checkpoint();
      restarted = Features(set);
      restarted.resume(state);
      ++restarts;
    }
    restarted.take(bar.closed_at, bar.bar);
    REQUIRE(std::equal(whole.row().begin(), whole.row().end(), restarted.row().begin(), restarted.row().end()));
    rows += whole.row().empty() ? 0 : 1;
  }
  CHECK(rows > 500);
  CHECK(restarts > 20);
  CHECK(whole.checkpoint() == restarted.checkpoint());
}

TEST_CASE("A checkpoint of other features is refused") {
  FeatureDefinition other = sample();
  other.values[1].expression = "sma(close, 4)";
  Features features(FeatureSet::compile(sample()));
  CHECK_THROWS_AS(features.resume(Features(FeatureSet::compile(other)).checkpoint()), indicators::StateError);
}

TEST_CASE("The hash covers everything that affects the rows, but not the feature set's name") {
  const auto hash = [](const FeatureDefinition& definition) {
    return std::string(FeatureSet::compile(definition)->hash().text());
  };
  const std::string own = hash(sample());
  CHECK(own.size() == 16);
  FeatureDefinition same = sample();
  same.features = "renamed";
  CHECK(hash(same) == own);
  FeatureDefinition longer = sample();
  longer.values[1].expression = "sma(close, 4)";
  CHECK(hash(longer) != own);
  FeatureDefinition turned = sample();
  std::swap(turned.values[0], turned.values[1]);
  CHECK(hash(turned) != own);
  // A golden value. If this hash changes, existing models no longer match their features.
  CHECK(own == "2e8403e8731797b6");
}

TEST_CASE("The hashes of long timeframes stay the same, although the times of their bars wrap around") {
  const auto hash = [](const char* anchor) {
    FeatureDefinition definition = sample();
    definition.anchor = anchor;
    definition.timeframes = {"1w"};
    definition.values[2].expression = "close@1w";
    return std::string(FeatureSet::compile(definition)->hash().text());
  };
  CHECK(hash("4h") == "41ea2ff2d6466191");
  CHECK(hash("1d") == "f9e9e189ee881acb");
}

TEST_CASE("Each error in a feature definition is reported with its location") {
  FeatureDefinition definition = sample();
  definition.values = {
      {"a", "emma(close, 3)"}, {"a", "close"}, {"b", "close > 1"}, {"c", "advice(\"calm\", 1)"}, {"2d", "close"}};
  CHECK(mistakes_in(definition) ==
        "values.a:1: 'emma' is neither a function nor an indicator. Did you mean 'ema'?\n"
        "values.a:1: 'a' is already defined as a feature\n"
        "values.b:1: expected a number, but 'close > 1' is a condition\n"
        "values.c:1: a feature cannot use the output of a model\n"
        "values.2d:1: '2d' is not a valid name. Use letters, digits and '_', starting with a letter\n");
  definition = sample();
  definition.anchor = "7x";
  CHECK(mistakes_in(definition).starts_with("timeframes.anchor:1: "));
  definition = sample();
  definition.values.clear();
  CHECK(mistakes_in(definition) == "values:1: the feature set needs at least one value\n");
}

TEST_CASE("An imported column has the value that was known when the bar closed") {
  FeatureDefinition definition = sample();
  definition.values = {{"last", "close"}};
  definition.columns = {"mood"};
  Features features(FeatureSet::compile(definition));
  features.take(at(1), flat(1));
  CHECK(features.row().empty());
  features.learn(0, 0.5);
  features.take(at(2), flat(2));
  REQUIRE(features.row().size() == 2);
  CHECK(features.row()[1] == 0.5);
  features.learn(0, std::nan(""));
  features.take(at(3), flat(3));
  CHECK(features.row().empty());
}
