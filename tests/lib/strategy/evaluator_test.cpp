// Tests of a strategy that is driven by an Evaluator (the interface to a strategy program) instead of rules: its signals, its
// failures, and the comparison of a replay with the journal.
#include "tests/support/catch.hpp"
#include "tests/lib/strategy/stage.hpp"

using namespace tally;
using namespace tally::test;

namespace {

struct Behaviour {
  bool crashes = false;
  double threshold = 10;
  std::string seen{};
};

// Long above the threshold, otherwise flat. Its evidence is the number of steps so far, which is also its state.
class Threshold final : public strategy::Evaluator {
 public:
  explicit Threshold(Behaviour& behaviour) : behaviour_(behaviour) {}
  strategy::EvaluatorFailure start(std::string_view state) override { return steps_ = state.size(), std::nullopt; }
  std::string runtime() const override { return "test"; }
  strategy::EvaluatorFailure save(std::string& state) override { return state.assign(steps_, '.'), std::nullopt; }
  strategy::EvaluatorFailure evaluate(std::span<const strategy::TimeStep> steps,
                                      std::vector<strategy::ProgramSignal>& signals) override {
    for (std::size_t i = 0; i < steps.size(); ++i, ++steps_) {
      for (const auto& one : steps[i].actions) behaviour_.seen += std::to_string(steps_) + ':' + one.action.dividend.text();
      for (std::uint32_t role = 0; role < steps[i].bars.size(); ++role)
        if (const auto& bar = steps[i].bars[role])
          signals.push_back({i, role, bar->close > behaviour_.threshold, 10 / bar->close, {}, {{"n", std::to_string(steps_)}}});
    }
    return behaviour_.crashes ? strategy::EvaluatorFailure("crashed") : std::nullopt;
  }

 private:
  Behaviour& behaviour_;
  std::size_t steps_ = 0;
};

Strategy with_program(Behaviour& behaviour, std::vector<std::string> roles = {"main"}) {
  StrategyDefinition definition = sample();
  definition.roles = std::move(roles);
  definition.rules.clear();
  definition.timeframes.clear();
  Strategy strategy(definition.strategy);
  strategy.evaluate_with([&](const strategy::Program&) { return std::make_unique<Threshold>(behaviour); }, "");
  const auto program = strategy::compile(definition, {{}, {}, StrategyProgram{{"none"}, {}, 1, "", ""}});
  strategy.adopt(strategy.adoption_of(*program, bound(definition)));
  return strategy;
}

}  // namespace

TEST_CASE("A program's signals are emitted as changes, exits first, and an invalid stop withholds the entry") {
  Behaviour behaviour{false, 5};
  Strategy strategy = with_program(behaviour, {"a", "b"});
  strategy.schedule({ProductId("P-b"), Time{midnight + minute}, 1, 1, Money::whole(2)});
  const auto intents = run(strategy, std::vector{bar_at(0, 7), bar_at(0, 20, 1), bar_at(1, 20), bar_at(1, 1, 1), bar_at(2, 20)});
  CHECK(told(intents) == "0:+1 1:0 1:+1");
  CHECK(intents.at(0).stop_loss_ratio == Ratio::parse("0.5"));
  CHECK(strategy.counts().withheld_stop == 1);
  CHECK(behaviour.seen == "1:2");
}

TEST_CASE("A failed program emits nothing, and continues from its saved state with the steps that waited") {
  std::vector<double> prices(600, 20);
  prices[550] = 1;
  const auto bars = closes(prices);
  Behaviour behaviour;
  Strategy strategy = with_program(behaviour);
  CHECK(told(run(strategy, std::span(bars).first(540))) == "0:+1");
  behaviour.crashes = true;
  CHECK(run(strategy, std::span(bars).subspan(540)).empty());
  CHECK(strategy.program_run()->failure() == "crashed");
  std::vector<StrategyIntent> intents;
  CHECK_THROWS_AS(with_program(behaviour).foresee(bars, intents), strategy::ProgramFailed);
  behaviour.crashes = false;
  Strategy restored = with_program(behaviour);
  restored.resume(strategy.checkpoint());
  for (Strategy* one : {&strategy, &restored}) {
    one->resume_program();
    REQUIRE(told(one->intents()) == "550:0 551:+1");
    CHECK(one->intents()[1].evidence.at(0).value == "551");
    CHECK_FALSE(one->diverged_at());
  }
}

TEST_CASE("If a replay differs from the journal, the journal stays, the first difference is reported, and only entries stop") {
  const auto bars = closes({1, 20, 12, 1, 20, 20, 1, 20, 20});
  const bool from_checkpoint = GENERATE(false, true);
  const double threshold = GENERATE(10, 15);
  Behaviour behaviour;
  Strategy before = with_program(behaviour), after = with_program(behaviour);
  const auto recorded = run(before, std::span(bars).first(6));
  behaviour.threshold = threshold;
  if (from_checkpoint) after.resume(before.checkpoint());
  for (const StrategyIntent& intent : recorded) after.record(intent);
  const std::string emitted = told(run(after, std::span(bars).first(8).subspan(from_checkpoint ? 6 : 0)));
  CHECK(emitted == (threshold == 10 ? "6:0 7:+1" : "6:0"));
  CHECK(after.diverged_at() == (threshold == 10 ? std::nullopt : std::optional(Time{bars[2].closed_at})));
  after.record(after.switching_of(IdempotencyKey("on"), OperatorId("anna"), true));
  CHECK(told(run(after, std::span(bars).last(1))) == (threshold == 10 ? "" : "8:+1"));
}
