// Tests of rotation strategies in time steps that lack a product's bar. A "role" is the strategy's name for a product.
#include "tests/support/catch.hpp"
#include "tests/lib/strategy/stage.hpp"

using namespace tally;
using namespace tally::test;

namespace {

struct Gap {
  std::uint32_t role;
  int from, until;    // days of 2024, from 0; 31 is 1 February
  double later_a;     // a starts at 3 and has this price from day 10 on; b is always 2
  bool ends = false;  // the product is delisted by a merger
};

// The intents after the first day, as "DAY ROLE DIRECTION". The strategy restarts from a checkpoint every day.
std::string rotate(const std::string& entry, const std::string& exit, const Gap& gap) {
  StrategyDefinition definition = sample();
  definition.anchor = "1d";
  definition.timeframes.clear();
  definition.roles = {"a", "b"};
  definition.indicators = {{"place", "rank(close)"}};
  definition.rules = {{"*", entry, "", exit, "", "", "", ""}};
  const std::int64_t start = day_of("2024-01-01") * ns_per_day;
  std::string text, checkpoint;
  for (int day = 0; day < 40; ++day) {
    Strategy strategy = started(definition);
    if (gap.ends) strategy.schedule({bound(definition)[gap.role].product, Time{start + gap.from * ns_per_day}, 0, 1});
    if (day > 0) strategy.resume(checkpoint);
    std::vector<AnchorBar> bars;
    const std::array prices{day < 10 ? 3 : gap.later_a, 2.0};
    for (std::uint32_t role = 0; role < 2; ++role)
      if (const double price = prices[role]; role != gap.role || day < gap.from || day >= gap.until)
        bars.push_back({start + (day + 1) * ns_per_day, role, {price, price, price, price, 1}});
    std::vector<StrategyIntent> intents;
    strategy.foresee(bars, intents);
    for (const StrategyIntent& intent : intents)
      if (day > 0) text += std::to_string(day) + ' ' + intent.role + ' ' + std::to_string(intent.direction.value) + "; ";
    checkpoint = strategy.checkpoint();
  }
  return text;
}

std::string monthly(const std::string& best, const Gap& gap) {
  return rotate("first_of_month and " + best, "first_of_month and not " + best, gap);
}

}  // namespace

TEST_CASE("A holiday of either product changes no signal of a monthly rotation") {
  for (const char* best : {"rank(close) <= 1", "place <= 1", "close >= max(a.close, b.close)"})
    for (const std::uint32_t closed : {0U, 1U}) {
      CAPTURE(best, closed);
      CHECK(monthly(best, {closed, 29, 33, 1}) == "31 a 0; 31 b 1; ");
      CHECK(monthly(best, {closed, 29, 33, 3}).empty());
    }
}

TEST_CASE("A product ranks last after a week without prices or after its merger, and is not entered") {
  CHECK(monthly("rank(close) <= 1", {0, 20, 99, 3}) == "31 a 0; 31 b 1; ");
  CHECK(monthly("rank(close) <= 1", {0, 30, 99, 3, true}) == "31 a 0; 31 b 1; ");
  CHECK(monthly("rank(close) >= 2", {0, 20, 99, 3}) == "31 b 0; ");
}

TEST_CASE("A rule without a rank or a calendar condition waits for its bars") {
  CHECK(rotate("month == 2", "", {0, 29, 33, 3}) == "31 b 1; 33 a 1; ");
}
