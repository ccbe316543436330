// An entry that the netting book returns so that other intents can proceed.
#include "actors/rules/given_back.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/subscription/world.hpp"

using namespace tally;
using namespace tally::world;

TEST_CASE("A returned entry is ordered again only if the subscription is still active") {
  SubscriptionTerms terms = usual_terms();
  terms.active = GENERATE(true, false);
  World account;
  account.deposit("ann", Money::whole(1'000), "deposit");
  account.add("sub", "ann", Money::whole(1'000));
  const IntentId entry = one<IntentCreated>(account.signal(1, "buy", Price::whole(100))).intent;
  account.submit({ChangeSubscription{IdempotencyKey("change"), SubscriptionId("sub"), InvestorId("ann"), terms}});

  const auto decided = account.give_back(entry, std::string(given_back::ask_again.text()).c_str());
  CHECK(all<IntentCreated>(decided).size() == (terms.active ? 1U : 0U));
}
