// Tests of training labels: triple-barrier examples, purging between training and test sets, and weights of overlapping labels.
#include <algorithm>
#include <cmath>

#include "strategy/advice/draws.hpp"
#include "strategy/advice/folds.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using advice::BarrierWatch;
using advice::Label;
using advice::LabelOutcome;

namespace {

constexpr std::int64_t minute = 60 * ns_per_s;

// Feeds bars with a range of 2 around a price of 100, then starts one label. Tests feed the bars that resolve it.
struct OpenBarrierLabel {
  explicit OpenBarrierLabel(const std::string& label) : watch(Label::parse(label)) {
    for (int i = 0; i < 20; ++i) take({100, 101, 99, 100, 1});
    REQUIRE(watch.start_sample());
  }
  void take(const indicators::Bar& bar) { watch.take(now += minute, bar, answers); }

  BarrierWatch watch;
  std::int64_t now = 0;
  std::vector<LabelOutcome> answers;
};

std::vector<LabelOutcome> random_answers(std::uint64_t seed) {
  advice::Draws draws(seed);
  std::vector<LabelOutcome> answers;
  std::int64_t now = 0;
  for (int i = 0; i < 400; ++i) {
    now += static_cast<std::int64_t>(1 + draws.below(9)) * minute;
    answers.push_back({now, now + static_cast<std::int64_t>(1 + draws.below(60)) * minute, draws.below(2) == 0});
  }
  return answers;
}

}  // namespace

TEST_CASE("A label round-trips through its text, and invalid text is refused with the expected syntax") {
  CHECK(Label::parse("barrier( 60m , 1.25 )").text() == "barrier(1h,1.25)");
  CHECK(Label::parse("trade").text() == "trade");
  CHECK(Label::parse("barrier(90s,2)").text() == "barrier(90s,2)");
  for (const char* wrong :
       {"", "barrier", "barrier(60m)", "barrier(60x,1)", "barrier(60m,0)", "barrier(60m,1.25", "barrier(60m,nan)", "trades"})
    CHECK_THROWS_WITH(Label::parse(wrong), ContainsSubstring("barrier(60m,1.25)"));
}

TEST_CASE("A barrier label is decided by the barrier that is touched first") {
  OpenBarrierLabel up("barrier(10m,1.5)");  // at 103 and at 97
  up.take({100, 102.9, 97.1, 101, 1});
  CHECK(up.answers.empty());
  up.take({101, 103, 100, 102, 1});
  REQUIRE(up.answers.size() == 1);
  CHECK(up.answers[0].yes);
  CHECK(up.answers[0].asked_at == 20 * minute);
  CHECK(up.answers[0].answered_at == 22 * minute);
  up.take({101, 90, 90, 90, 1});
  CHECK(up.answers.size() == 1);

  OpenBarrierLabel down("barrier(10m,1.5)");
  down.take({100, 101, 97, 100, 1});
  REQUIRE(down.answers.size() == 1);
  CHECK_FALSE(down.answers[0].yes);
}

TEST_CASE("The close decides a barrier label at its timeout, or if one bar touches both barriers") {
  OpenBarrierLabel late("barrier(3m,1.5)");
  late.take({100, 101, 99, 100, 1});
  late.take({100, 101, 99, 100, 1});
  CHECK(late.answers.empty());
  late.take({100, 101, 99, 100.5, 1});
  REQUIRE(late.answers.size() == 1);
  CHECK(late.answers[0].yes);

  OpenBarrierLabel both("barrier(10m,1.5)");
  both.take({100, 104, 96, 99, 1});
  REQUIRE(both.answers.size() == 1);
  CHECK_FALSE(both.answers[0].yes);
}

TEST_CASE("No label is started while the average range is zero") {
  BarrierWatch watch(Label::parse("barrier(10m,1)"));
  std::vector<LabelOutcome> answers;
  for (int i = 1; i <= 30; ++i) watch.take(i * minute, {100, 100, 100, 100, 1}, answers);
  CHECK_FALSE(watch.start_sample());
}

TEST_CASE("No training label overlaps a test set or the embargo before it") {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    const auto answers = random_answers(seed);
    const std::int64_t embargo = static_cast<std::int64_t>(seed % 7) * 10 * minute;
    const auto folds = advice::forward_folds(answers, 5, embargo);
    REQUIRE(folds.size() == 5);
    std::uint32_t tested = folds.front().test_begin;
    for (const auto& fold : folds) {
      CHECK(fold.test_begin == tested);  // each row is tested once, in order
      tested = fold.test_end;
      CHECK(fold.train.size() > fold.test_begin * 3 / 5);  // purging does not remove too much
      for (const std::uint32_t row : fold.train) REQUIRE(answers[row].answered_at + embargo < answers[fold.test_begin].asked_at);
    }
    CHECK(tested == answers.size());
  }
}

TEST_CASE("Overlapping labels share their weight") {
  const std::vector<LabelOutcome> apart = {{0, 10, true}, {10, 20, true}, {20, 30, true}};
  CHECK(advice::weights_of(apart) == std::vector<float>{1, 1, 1});
  const std::vector<LabelOutcome> together = {{0, 30, true}, {10, 30, true}, {20, 30, true}, {40, 50, true}};
  const auto weights = advice::weights_of(together);
  CHECK(weights[0] == Approx((1 + 1.0 / 2 + 1.0 / 3) / 3));
  CHECK(weights[1] == Approx((1.0 / 2 + 1.0 / 3) / 2));
  CHECK(weights[2] == Approx(1.0 / 3));
  CHECK(weights[3] == 1);
}
