// How often the account is told of what the boundary refuses.
#include "node/account/refusal_log.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("The first of a rule is said at once, more of it at growing pauses with their number, and another rule by itself") {
  RefusalLog log;
  const boundary::Refusal price{RuleId("IMPOSSIBLE_PRICE"), "x-1", "SPY does not trade at -1"};
  const boundary::Refusal time{RuleId("IMPOSSIBLE_TIME"), "SPY", "the bar closes 26000 days after this machine's own clock"};
  const Time now{5};
  const auto second = [](std::int64_t n) { return Time{1'700'000'000 * ns_per_s + n * ns_per_s}; };
  const auto first = log.take(price, second(0), now);
  REQUIRE(first);
  CHECK(first->rule == price.rule);
  CHECK(first->subject == "x-1");
  CHECK(first->text == "refused: SPY does not trade at -1");
  CHECK(first->at == now);
  CHECK(log.take(time, second(0), now));
  std::vector<std::int64_t> said;
  for (std::int64_t n = 1; n <= 100; ++n)
    if (const auto alert = log.take(price, second(n), now)) {
      said.push_back(n);
      CHECK(alert->text.ends_with("(" + std::to_string(n + 1) + " refusals of this kind since the node started)"));
    }
  CHECK(said == std::vector<std::int64_t>{10, 30, 70});
  CHECK(log.take(price, second(10'000), now));
  CHECK(log.take(price, second(10'010), now));  // after a long silence it is soon said again
}

TEST_CASE("The venue is asked for its records ten times at most, and once a minute after that") {
  RefusalLog log;
  const Time start{1'700'000'000 * ns_per_s};
  int asked = 0;
  for (int i = 0; i < 50; ++i) asked += log.may_ask(start);
  CHECK(asked == 10);
  CHECK_FALSE(log.may_ask(start + 59 * ns_per_s));
  CHECK(log.may_ask(start + 60 * ns_per_s));
  CHECK_FALSE(log.may_ask(start + 61 * ns_per_s));
}
