// Tests of the damper, an entry filter that withholds a strategy's entries if a model's confidence ("advice") is too low. The
// invariants in strategy/engine/damping.hpp are checked with random advice and bars. told() lists intents as "BAR:DIRECTION".
#include <rapidcheck.h>

#include "tests/support/catch.hpp"
#include "tests/lib/strategy/stage.hpp"

using namespace tally;
using namespace tally::test;
using strategy::AdviceBook;

namespace {

const std::string calm = "calm";

// A splitmix64 generator, so that RapidCheck's early test cases vary as much as its late ones.
class Dice {
 public:
  explicit Dice(std::uint64_t seed) : state_(seed) {}
  std::uint64_t below(std::uint64_t bound) {
    std::uint64_t z = state_ += 0x9E3779B97F4A7C15ull;
    z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9ull;
    z = (z ^ (z >> 27)) * 0x94D049BB133111EBull;
    return (z ^ (z >> 31)) % bound;
  }

 private:
  std::uint64_t state_;
};

std::vector<AnchorBar> random_walk(std::size_t count) {
  Dice dice(*rc::gen::arbitrary<std::uint64_t>());
  std::vector<double> closes;
  double price = 100;
  for (std::size_t i = 0; i < count; ++i)
    closes.push_back(price = std::max(1.0, price + (static_cast<double>(dice.below(81)) - 40) / 64));
  return test::closes(closes);
}

// Advice that changes about every second bar, and sometimes has no confidence value.
std::shared_ptr<AdviceBook> random_advice(std::size_t bars, bool live = true) {
  Dice dice(*rc::gen::arbitrary<std::uint64_t>());
  auto book = std::make_shared<AdviceBook>();
  for (std::size_t k = 0; k < bars; ++k) {
    if (dice.below(2) == 0) continue;
    strategy::Advised advised{bar_at(k, 0).closed_at, {}, live, true, Symbol("a1b2c3")};
    if (dice.below(10) != 0) advised.confidence = Ratio::from_units(static_cast<std::int64_t>(dice.below(101)) * 10'000'000);
    book->write(calm, ProductId("P-main"), advised);
  }
  return book;
}

// Random rules that reverse at crossings, hold while a condition is true, or exit. Some have a rate limit.
StrategyDefinition some_rules() {
  StrategyDefinition definition =
      *rc::gen::element(with_rules("crosses_above(ema(3), ema(8))", "crosses_below(ema(3), ema(8))"),
                        with_rules("close > sma(6)", "close < sma(6) - 0.3"), with_rules("close > sma(4)", "", "close < sma(9)"));
  if (*rc::gen::arbitrary<bool>()) definition.rate_limit = {2, 20 * minute};
  return definition;
}

Strategy damped(const StrategyDefinition& definition, std::shared_ptr<const AdviceBook> advice, const char* least = "0.5") {
  const auto program = strategy::with_damper(strategy::compile(definition), StrategyDamper{calm, Ratio::parse(least)});
  Strategy strategy(definition.strategy);
  strategy.heed(std::move(advice));
  strategy.adopt(strategy.adoption_of(*program, bound(definition)));
  return strategy;
}

std::string keys(const std::vector<StrategyIntent>& intents) {
  std::string text;
  for (const StrategyIntent& intent : intents) {
    text += std::to_string(intent.anchor_closed_at.ns) + ' ' + std::to_string(intent.direction.value) + ' ' + intent.rule;
    for (const StrategyReading& reading : intent.evidence) text += ' ' + reading.name + '=' + reading.value;
    text += '\n';
  }
  return text;
}

constexpr std::size_t length = 200;

}  // namespace

TEST_CASE("With any advice, a damped strategy is either flat or on the same side as the undamped one") {
  std::uint64_t withheld = 0, allowed = 0, limited = 0;
  CHECK(rc::check("never against", [&] {
    const StrategyDefinition definition = some_rules();
    const auto bars = random_walk(length);
    Strategy plain = started(definition), twin = damped(definition, random_advice(length));
    std::int8_t undamped_direction = 0, emitted = 0;
    for (const AnchorBar& bar : bars) {
      plain.advance({&bar, 1});
      for (const StrategyIntent& intent : plain.intents()) undamped_direction = intent.direction.value;
      twin.advance({&bar, 1});
      for (const StrategyIntent& intent : twin.intents()) {
        RC_ASSERT(intent.direction.value != emitted);  // every intent changes the direction
        emitted = intent.direction.value;
        allowed += emitted != 0;
      }
      RC_ASSERT(emitted == 0 || emitted == undamped_direction);
    }
    withheld += twin.damping()->counts().withheld;
    limited += twin.counts().withheld_rate_limit;
    RC_ASSERT(twin.counts().withheld_rate_limit == plain.counts().withheld_rate_limit);
  }));
  CHECK(withheld > 500);
  CHECK(allowed > 500);
  CHECK(limited > 100);
}

TEST_CASE("Without advice, or with a model in shadow mode, a damper changes no intent") {
  std::uint64_t would_withhold = 0;
  CHECK(rc::check("no model, no change", [&] {
    const StrategyDefinition definition = some_rules();
    const auto bars = random_walk(length);
    Strategy plain = started(definition), unadvised = damped(definition, nullptr),
             looked_at = damped(definition, random_advice(length, false));
    const std::string expected = keys(run(plain, bars));
    RC_ASSERT(keys(run(unadvised, bars)) == expected);
    RC_ASSERT(keys(run(looked_at, bars)) == expected);
    would_withhold += looked_at.damping()->counts().would_withhold;
  }));
  CHECK(would_withhold > 500);
}

TEST_CASE("A damped strategy emits the same intents in one run, after any checkpoint, and in a replay") {
  CHECK(rc::check("restarts", [] {
    const StrategyDefinition definition = some_rules();
    const auto bars = random_walk(length);
    const auto advice = random_advice(length);
    Strategy straight = damped(definition, advice);
    const std::string expected = keys(run(straight, bars));

    Strategy ahead = damped(definition, advice);
    std::vector<StrategyIntent> emitted;
    ahead.foresee(bars, emitted);
    RC_ASSERT(keys(emitted) == expected);

    const auto cut = *rc::gen::inRange<std::size_t>(0, length + 1);
    Strategy first = damped(definition, advice);
    const auto journal = run(first, std::span(bars).first(cut));
    Strategy resumed = damped(definition, advice);
    resumed.resume(first.checkpoint());
    RC_ASSERT(keys(journal) + keys(run(resumed, std::span(bars).subspan(cut))) == expected);

    Strategy again = damped(definition, advice);
    for (const StrategyIntent& intent : journal) again.record(intent);
    RC_ASSERT(keys(journal) + keys(run(again, bars)) == expected);
  }));
}

TEST_CASE("A withheld reversal still emits its exit, with the insufficient confidence") {
  const auto advice = std::make_shared<AdviceBook>();
  const auto advise = [&](std::size_t bar, const char* confidence) {
    advice->write(calm, ProductId("P-main"), {bar_at(bar, 0).closed_at, Ratio::parse(confidence), true, true, Symbol("a1b2c3")});
  };
  advise(0, "0.6");  // confidence in a rise, so 0.4 in a fall
  Strategy strategy = damped(with_rules("close > 100", "close < 100"), advice, "0.45");
  const auto emitted = run(strategy, closes({101, 102, 99, 98, 101}));
  CHECK(told(emitted) == "0:+1 2:0 4:+1");
  REQUIRE(emitted.size() == 3);
  CHECK(emitted[1].rule == "short");
  CHECK(emitted[1].evidence.back().name == "advice of calm (a1b2c3)");
  CHECK(emitted[1].evidence.back().value == "0.4");
  REQUIRE(strategy.damping()->missed().size() == 2);  // the withheld short starts at bar 2 and ends at bar 4
  CHECK(strategy.damping()->missed()[0].direction == -1);
  CHECK(strategy.damping()->missed()[1].direction == 0);
}

TEST_CASE("A withheld entry is not emitted later when the confidence rises") {
  const auto advice = std::make_shared<AdviceBook>();
  const auto advise = [&](std::size_t bar, const char* confidence) {
    advice->write(calm, ProductId("P-main"), {bar_at(bar, 0).closed_at, Ratio::parse(confidence), true, true, Symbol("a1b2c3")});
  };
  advise(0, "0.2"), advise(2, "0.9");
  Strategy strategy = damped(with_rules("close > 100", "", "close < 100"), advice);
  CHECK(told(run(strategy, closes({101, 102, 103, 104, 99, 101}))) == "5:+1");
  CHECK(strategy.damping()->counts().withheld == 1);
}

TEST_CASE("A strategy exits a position from the journal that its rules do not call for") {
  Strategy strategy = damped(with_rules("close > 100", "", "close < 100"), nullptr);
  StrategyIntent strange;
  strange.role = "main";
  strange.anchor_closed_at = Time{bar_at(1, 0).closed_at};
  strange.direction = Direction{1};
  strategy.record(strange);
  CHECK(told(run(strategy, closes({99, 99, 99, 99, 101}))) == "2:0 4:+1");
}

TEST_CASE("A new version that adds or removes a damper continues from the current target direction") {
  const StrategyDefinition definition = with_rules("close > 100", "", "close < 100");
  const auto advice = std::make_shared<AdviceBook>();
  advice->write(calm, ProductId("P-main"), {0, Ratio::parse("0.1"), true, true, Symbol("a1b2c3")});
  Strategy strategy(definition.strategy);
  strategy.heed(advice);
  const auto plain = strategy::compile(definition);
  const auto with = strategy::with_damper(plain, StrategyDamper{calm, Ratio::parse("0.5")});
  const auto bars = closes({101, 101, 99, 101, 99, 101});
  strategy.adopt(strategy.adoption_of(*plain, bound(definition)));
  CHECK(told(run(strategy, std::span(bars).subspan(0, 2))) == "0:+1");
  strategy.adopt(strategy.adoption_of(*with, bound(definition)));
  CHECK(told(run(strategy, std::span(bars).subspan(2, 2))) == "2:0");  // it exits, and the next entry is withheld
  strategy.adopt(strategy.adoption_of(*plain, bound(definition)));
  CHECK(told(run(strategy, std::span(bars).subspan(4, 2))) == "5:+1");
}
