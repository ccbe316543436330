// How a subscription enters the market, and how it moves on to another contract.
#include "tests/support/catch.hpp"
#include "tests/actors/subscription/world.hpp"

using namespace tally;
using namespace tally::world;

namespace {

const InvestorId ada("ada");
const SubscriptionId sub("ada-1");
const Price hundred = Price::whole(100);

EntryTerms patient() {
  EntryTerms entry;
  entry.type = OrderType::limit;
  entry.patience_ms = 30'000;
  return entry;
}

struct Started : World {
  Started() {
    deposit("ada", Money::whole(1'000), "d1");
    add("ada-1", "ada", Money::whole(400));
  }
  std::vector<Message> change(const char* key, std::optional<EntryTerms> entry, std::optional<ProductId> to = {}) {
    return submit({ChangeSubscription{IdempotencyKey(key), sub, ada, usual_terms(), entry, to}});
  }
};

}  // namespace

TEST_CASE("A subscription's openings carry how they enter; its closings do not wait") {
  Started world;
  CHECK(one<SubscriptionUpdated>(world.change("c1", patient())).entry == patient());
  CHECK(one<IntentCreated>(world.signal(1, "k1", hundred, Ratio::parse("0.5"))).entry == patient());
  CHECK(world.change("c1", patient()).empty());
  CHECK(one<CommandDenied>(world.change("c1", std::nullopt)).rule == RuleId("KEY_REUSED"));
  CHECK_FALSE(one<SubscriptionUpdated>(world.change("c2", std::nullopt)).entry);
}

TEST_CASE("An entry that would wait for ever, or lies beyond all ticks, is refused") {
  Started world;
  EntryTerms entry = patient();
  SECTION("no patience") { entry.patience_ms = 0; }
  SECTION("too much") { entry.patience_ms = Investor::patience_ms_max + 1; }
  SECTION("too far") { entry.ticks = -Investor::entry_ticks_max - 1; }
  CHECK(one<CommandDenied>(world.change("c1", entry)).rule == RuleId("ENTRY_OUT_OF_RANGE"));
}

TEST_CASE("A subscription moves on to another contract while it holds nothing") {
  Started world;
  const ProductId next("ES-2014-03");
  CHECK(one<SubscriptionUpdated>(world.change("c1", {}, next)).product == next);
  CHECK(world.change("c1", {}, next).empty());
  CHECK(one<CommandDenied>(world.change("c2", {}, next)).rule == RuleId("PRODUCT_SAME"));
}
