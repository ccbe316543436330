// Tests of a subscription's entry order settings, and of its roll to another contract.
#include "tests/support/catch.hpp"
#include "tests/actors/subscription/world.hpp"

using namespace tally;
using namespace tally::world;

namespace {

const InvestorId ada("ada");
const SubscriptionId sub("ada-1");
const Price hundred = Price::whole(100);

EntryTerms limit_entry_terms() {
  EntryTerms entry;
  entry.type = OrderType::limit;
  entry.patience_ms = 30'000;
  return entry;
}

struct SubscribedInvestor : World {
  SubscribedInvestor() {
    deposit("ada", Money::whole(1'000), "d1");
    add("ada-1", "ada", Money::whole(400));
  }
  std::vector<Message> change(const char* key, std::optional<EntryTerms> entry, std::optional<ProductId> to = {}) {
    return submit({ChangeSubscription{IdempotencyKey(key), sub, ada, usual_terms(), entry, to}});
  }
};

}  // namespace

TEST_CASE("A subscription's entry settings apply to its entries, but not to its exits") {
  SubscribedInvestor world;
  CHECK(one<SubscriptionUpdated>(world.change("c1", limit_entry_terms())).entry == limit_entry_terms());
  CHECK(one<IntentCreated>(world.signal(1, "k1", hundred, Ratio::parse("0.5"))).entry == limit_entry_terms());
  CHECK(world.change("c1", limit_entry_terms()).empty());
  CHECK(one<CommandDenied>(world.change("c1", std::nullopt)).rule == RuleId("KEY_REUSED"));
  CHECK_FALSE(one<SubscriptionUpdated>(world.change("c2", std::nullopt)).entry);
}

TEST_CASE("Entry settings with a timeout or a tick offset out of range are denied") {
  SubscribedInvestor world;
  EntryTerms entry = limit_entry_terms();
  SECTION("no timeout") { entry.patience_ms = 0; }
  SECTION("timeout too long") { entry.patience_ms = Investor::patience_ms_max + 1; }
  SECTION("offset too large") { entry.ticks = -Investor::entry_ticks_max - 1; }
  CHECK(one<CommandDenied>(world.change("c1", entry)).rule == RuleId("ENTRY_OUT_OF_RANGE"));
}

TEST_CASE("A flat subscription can switch to another contract") {
  SubscribedInvestor world;
  const ProductId next("ES-2014-03");
  CHECK(one<SubscriptionUpdated>(world.change("c1", {}, next)).product == next);
  CHECK(world.change("c1", {}, next).empty());
  CHECK(one<CommandDenied>(world.change("c2", {}, next)).rule == RuleId("PRODUCT_SAME"));
}
