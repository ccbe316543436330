// Tests of the rate limits on alerts and venue queries that follow from refused, implausible input.
#include "node/account/refusal_log.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("Each rule's first refusal is reported at once, and repeats are counted and reported at growing intervals") {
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
  std::vector<std::int64_t> reported_at;
  for (std::int64_t n = 1; n <= 100; ++n)
    if (const auto alert = log.take(price, second(n), now)) {
      reported_at.push_back(n);
      CHECK(alert->text.ends_with("(" + std::to_string(n + 1) + " refusals of this kind since the node started)"));
    }
  CHECK(reported_at == std::vector<std::int64_t>{10, 30, 70});
  CHECK(log.take(price, second(10'000), now));
  CHECK(log.take(price, second(10'010), now));  // a long quiet period resets the interval
}

TEST_CASE("Venue queries are limited to a burst of ten, and then one a minute") {
  RefusalLog log;
  const Time start{1'700'000'000 * ns_per_s};
  int allowed_queries = 0;
  for (int i = 0; i < 50; ++i) allowed_queries += log.may_ask(start);
  CHECK(allowed_queries == 10);
  CHECK_FALSE(log.may_ask(start + 59 * ns_per_s));
  CHECK(log.may_ask(start + 60 * ns_per_s));
  CHECK_FALSE(log.may_ask(start + 61 * ns_per_s));

  const Time set_back = start + -ns_per_day;
  CHECK_FALSE(log.may_ask(set_back));
  CHECK(log.may_ask(set_back + 60 * ns_per_s));
}
