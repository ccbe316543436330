// The laws at the head of strategy/engine/damping.hpp: whatever a model says, over random bars.
#include <rapidcheck.h>

#include "tests/support/catch.hpp"
#include "tests/lib/strategy/stage.hpp"

using namespace tally;
using namespace tally::test;
using strategy::AdviceBook;

namespace {

const std::string calm = "calm";

// splitmix64, so that rapidcheck's first tries are as wild as its last.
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

// Another opinion at every second bar or so; sometimes none.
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

// Rules that reverse at crossings, that hold while something is so, and that leave; with and without a limit.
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

TEST_CASE("However a model advises, a damped strategy never stands against its plain twin, nor is open where that is flat") {
  std::uint64_t withheld = 0, let = 0, limited = 0;
  CHECK(rc::check("never against", [&] {
    const StrategyDefinition definition = some_rules();
    const auto bars = random_walk(length);
    Strategy plain = started(definition), twin = damped(definition, random_advice(length));
    std::int8_t wanted = 0, said = 0;
    for (const AnchorBar& bar : bars) {
      plain.advance({&bar, 1});
      for (const StrategyIntent& intent : plain.intents()) wanted = intent.direction.value;
      twin.advance({&bar, 1});
      for (const StrategyIntent& intent : twin.intents()) {
        RC_ASSERT(intent.direction.value != said);  // an intent is a change
        said = intent.direction.value;
        let += said != 0;
      }
      RC_ASSERT(said == 0 || said == wanted);
    }
    withheld += twin.damping()->counts().withheld;
    limited += twin.counts().withheld_rate_limit;
    RC_ASSERT(twin.counts().withheld_rate_limit == plain.counts().withheld_rate_limit);
  }));
  CHECK(withheld > 500);
  CHECK(let > 500);
  CHECK(limited > 100);
}

TEST_CASE("Without advice, or while a model is only looked at, a damper changes no intent") {
  std::uint64_t would = 0;
  CHECK(rc::check("no model, no change", [&] {
    const StrategyDefinition definition = some_rules();
    const auto bars = random_walk(length);
    Strategy plain = started(definition), nobody = damped(definition, nullptr),
             looked_at = damped(definition, random_advice(length, false));
    const std::string expected = keys(run(plain, bars));
    RC_ASSERT(keys(run(nobody, bars)) == expected);
    RC_ASSERT(keys(run(looked_at, bars)) == expected);
    would += looked_at.damping()->counts().would_withhold;
  }));
  CHECK(would > 500);
}

TEST_CASE("A damped strategy says the same in one go, after a checkpoint anywhere, and when the tape is taken again") {
  CHECK(rc::check("restarts", [] {
    const StrategyDefinition definition = some_rules();
    const auto bars = random_walk(length);
    const auto advice = random_advice(length);
    Strategy straight = damped(definition, advice);
    const std::string expected = keys(run(straight, bars));

    Strategy ahead = damped(definition, advice);
    std::vector<StrategyIntent> said;
    ahead.foresee(bars, said);
    RC_ASSERT(keys(said) == expected);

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

TEST_CASE("Of a reversal that is withheld the closing half is said, with the confidence that was too little") {
  const auto advice = std::make_shared<AdviceBook>();
  const auto say = [&](std::size_t bar, const char* confidence) {
    advice->write(calm, ProductId("P-main"), {bar_at(bar, 0).closed_at, Ratio::parse(confidence), true, true, Symbol("a1b2c3")});
  };
  say(0, "0.6");  // in rising: 0.4 in falling
  Strategy strategy = damped(with_rules("close > 100", "close < 100"), advice, "0.45");
  const auto said = run(strategy, closes({101, 102, 99, 98, 101}));
  CHECK(told(said) == "0:+1 2:0 4:+1");
  REQUIRE(said.size() == 3);
  CHECK(said[1].rule == "short");
  CHECK(said[1].evidence.back().name == "advice of calm (a1b2c3)");
  CHECK(said[1].evidence.back().value == "0.4");
  REQUIRE(strategy.damping()->missed().size() == 2);  // the short of bar 2, over at bar 4
  CHECK(strategy.damping()->missed()[0].direction == -1);
  CHECK(strategy.damping()->missed()[1].direction == 0);
}

TEST_CASE("What was withheld is lost: it is not said when the model thinks better of it") {
  const auto advice = std::make_shared<AdviceBook>();
  const auto say = [&](std::size_t bar, const char* confidence) {
    advice->write(calm, ProductId("P-main"), {bar_at(bar, 0).closed_at, Ratio::parse(confidence), true, true, Symbol("a1b2c3")});
  };
  say(0, "0.2"), say(2, "0.9");
  Strategy strategy = damped(with_rules("close > 100", "", "close < 100"), advice);
  CHECK(told(run(strategy, closes({101, 102, 103, 104, 99, 101}))) == "5:+1");
  CHECK(strategy.damping()->counts().withheld == 1);
}

TEST_CASE("A strategy leaves a position that its rules do not want, whatever the journal says that it was") {
  Strategy strategy = damped(with_rules("close > 100", "", "close < 100"), nullptr);
  StrategyIntent strange;
  strange.role = "main";
  strange.anchor_closed_at = Time{bar_at(1, 0).closed_at};
  strange.direction = Direction{1};
  strategy.record(strange);
  CHECK(told(run(strategy, closes({99, 99, 99, 99, 101}))) == "2:0 4:+1");
}

TEST_CASE("A version that gets a damper begins with what its strategy wants, and one that loses it goes on") {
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
  CHECK(told(run(strategy, std::span(bars).subspan(2, 2))) == "2:0");  // it left, and the next opening is withheld
  strategy.adopt(strategy.adoption_of(*plain, bound(definition)));
  CHECK(told(run(strategy, std::span(bars).subspan(4, 2))) == "5:+1");
}
