// Tests that a price watch (a trigger on a holding's market value) stays armed after it has fired, even if its entity never sets
// it again.
#include "actors/host/shard/price_watches.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("A watch that fired at an old price fires again when a later price leaves its bounds") {
  const ProductId coin("COIN");
  const auto nobody_stopped = [](const EntityRef&) { return false; };
  PriceWatches watches;
  const auto fires_at = [&](std::int64_t price, std::int64_t second) {
    const MarkCaptured mark{coin, Price::whole(price), "feed", Time{second * ns_per_s}, {}};
    watches.see({&mark, 1});
    return !watches.reached(nobody_stopped).empty();
  };

  // After a restart, the only known price is the entity's own, which is out of date.
  PriceWatch watch;
  watch.held.push_back({coin, Quantity::whole(1), 1, Price::whole(99)});
  watch.worth_least = Money::whole(100);
  watches.set({EntityKind::investor, Symbol("ann")}, watch);
  REQUIRE_FALSE(watches.reached(nobody_stopped).empty());

  CHECK_FALSE(fires_at(105, 1));
  CHECK(fires_at(20, 2));
}

TEST_CASE("A watch that changes only its marks keeps its bounds, and is compared with the newest price") {
  const ProductId coin("COIN");
  const EntityRef investor{EntityKind::investor, Symbol("ann")};
  std::int64_t price = 110;
  PriceWatches watches([&](ProductId) { return MarkCaptured{coin, Price::whole(price), "feed", Time{price}, {}}; });
  const auto set_with_mark = [&](std::int64_t mark) {
    PriceWatch watch;
    watch.held.push_back({coin, Quantity::whole(1), 1, Price::whole(mark)});
    watch.worth_most = Money::whole(120);
    watches.set(investor, watch);
    return watches.reached([](const EntityRef&) { return false; });
  };
  CHECK(set_with_mark(110).empty());
  price = 115;
  CHECK(set_with_mark(115).empty());
  CHECK_FALSE(watches.quiet(coin).holds(Price::whole(121)));

  price = 121;  // without a call of see()
  const std::vector<Message> input = set_with_mark(116);
  REQUIRE(input.size() == 2);
  CHECK(std::get<PriceReached>(input.back()).price == Price::whole(121));
}
