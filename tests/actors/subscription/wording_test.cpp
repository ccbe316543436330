// Tests of the texts that a subscription writes to the journal.
#include "tests/support/catch.hpp"
#include "tests/actors/subscription/world.hpp"

using namespace tally;
using namespace tally::world;

TEST_CASE("A denied release blames a position only if there is one") {
  World account;
  account.deposit("ada", Money::whole(10'000), "d1");
  account.add("ada-1", "ada", Money::whole(1'000));
  const std::vector<Message> decided = account.release("ada-1", "ada", Money::whole(2'000), "r1");
  REQUIRE(decided.size() == 1);
  CHECK(std::get<CommandDenied>(decided.front()).reason ==
        "the amount exceeds the subscription's cash. At most 1,000.00 can be released");
}
