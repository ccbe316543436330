// Tests of PriceWatches, which notifies an entity when prices leave its bounds. The reference checks every entity at every price.
#include "actors/host/shard/price_watches.hpp"

#include <map>
#include <random>
#include <set>

#include "tests/support/catch.hpp"
#include "tests/support/seed_rotation.hpp"

using namespace tally;

namespace {

ProductId product_of(std::size_t i) { return ProductId("p" + std::to_string(i)); }

struct World {
  std::mt19937_64 random;
  std::map<ProductId, Price> prices;
  std::map<EntityRef, PriceWatch> registered;

  explicit World(std::uint64_t seed) : random(seed) {}
  std::int64_t any(std::int64_t from, std::int64_t to) {
    return from + static_cast<std::int64_t>(random() % static_cast<std::uint64_t>(to - from + 1));
  }

  struct WatchedValue {
    Money net, gross;
  };
  WatchedValue watched_value(const PriceWatch& watch) const {
    WatchedValue sum;
    for (const Watched& held : watch.held) {
      const Money one = notional(prices.at(held.product), held.quantity, held.multiplier);
      sum.net += one;
      sum.gross += abs(one);
    }
    return sum;
  }
  bool beyond(const PriceWatch& watch) const {
    const WatchedValue now = watched_value(watch);
    const Money equity = watch.cash + now.net;
    return (watch.worth_least && now.net < *watch.worth_least) || (watch.worth_most && now.net > *watch.worth_most) ||
           (watch.gross_most && now.gross > *watch.gross_most) || (watch.leverage_most && now.gross > equity + equity);
  }
  // Returns a random watch that the current prices do not trigger.
  PriceWatch random_watch() {
    PriceWatch watch;
    const auto products = static_cast<std::size_t>(any(1, 4));
    for (std::size_t i = 0; i < products; ++i)
      if (const std::int64_t quantity = any(-20, 20))
        watch.held.push_back({product_of(i * 2), Quantity::whole(quantity), any(1, 3), prices.at(product_of(i * 2))});
    if (watch.held.empty()) return watch;
    const WatchedValue now = watched_value(watch);
    const auto room = [&] { return Money::from_units(now.gross.units() / 1'000 * any(0, 60)); };
    if (any(0, 1)) watch.worth_least = now.net - room();
    if (any(0, 1)) watch.worth_most = now.net + room();
    if (any(0, 3) == 0) watch.gross_most = now.gross + room();
    if (any(0, 3) == 0) {
      watch.leverage_most = Ratio::whole(2);
      watch.cash = now.gross - now.net + room();  // equity is just above gross exposure, so the leverage is about half its limit
    }
    return watch;
  }
};

}  // namespace

TEST_CASE("Exactly the entities whose market value leaves its bounds are notified, at the price that causes it", "[histories]") {
  std::size_t notifications = 0, full_checks = 0;
  for (const std::uint64_t seed : seed_rotation::history_seeds(60)) {
    CAPTURE(seed);
    World world(seed);
    PriceWatches watches;
    for (std::size_t i = 0; i < 8; ++i) world.prices[product_of(i)] = Price::whole(world.any(10, 1'000));
    for (int moment = 1; moment <= 400; ++moment) {
      std::vector<MarkCaptured> marks;
      for (auto& [product, price] : world.prices)
        if (world.any(0, 2)) {
          price = Price::from_units(price.units() + price.units() / 1'000 * world.any(-5, 5));
          marks.push_back({product, price, "bar", {moment}, {}});
        }
      for (const MarkCaptured& mark : marks) full_checks += !watches.quiet(mark.product).holds(mark.price);
      watches.see(marks);
      std::set<EntityRef> expected, notified;
      for (const auto& [entity, watch] : world.registered)
        if (world.beyond(watch)) expected.insert(entity);
      const std::vector<Message> input = watches.reached([](const EntityRef&) { return false; });
      for (const Message& message : input)
        if (const auto* reached = get_if<PriceReached>(&message)) {
          notified.insert(reached->target);
          CHECK(reached->price == world.prices.at(reached->product));
        }
      REQUIRE(notified == expected);
      notifications += notified.size();
      for (const EntityRef& entity : notified) watches.set(entity, world.registered[entity] = world.random_watch());
      if (world.any(0, 4)) continue;
      const EntityRef entity{EntityKind::subscription, Symbol("s" + std::to_string(world.any(1, 30)))};
      watches.set(entity, world.registered[entity] = world.random_watch(), world.any(0, 1) == 1);
      REQUIRE(watches.reached([](const EntityRef&) { return false; }).empty());
    }
  }
  CHECK(notifications > 1'000);
  CHECK(full_checks < 60 * 400 * 8 / 2);  // most prices cost two comparisons
}

TEST_CASE("An entity that ignores a notification is notified again at the next price, but not twice for one price") {
  PriceWatches watches;
  const EntityRef entity{EntityKind::subscription, Symbol("stubborn")};
  PriceWatch watch;
  watch.held.push_back({ProductId("SPY"), Quantity::whole(1), 1, Price::whole(100)});
  watch.worth_least = Money::whole(90);
  watches.set(entity, watch);
  const auto notified = [&] {
    const std::size_t messages = watches.reached([](const EntityRef&) { return false; }).size();
    watches.set(entity, watch);
    return messages > 0;
  };
  const auto see = [&](std::int64_t price, std::int64_t at) {
    const MarkCaptured mark{ProductId("SPY"), Price::whole(price), "bar", {at}, {}};
    watches.see({&mark, 1});
  };
  see(89, 1);
  CHECK(notified());
  CHECK_FALSE(notified());
  see(88, 2);
  CHECK(notified());
  CHECK_FALSE(notified());
  see(95, 3);
  CHECK_FALSE(notified());
  see(88, 4);
  CHECK(notified());
}

TEST_CASE("A stopped entity receives a price beyond its bounds when it resumes") {
  PriceWatches watches;
  const EntityRef entity{EntityKind::subscription, Symbol("stopped")};
  PriceWatch watch;
  watch.held.push_back({ProductId("SPY"), Quantity::whole(1), 1, Price::whole(100)});
  watch.worth_least = Money::whole(90);
  watches.set(entity, watch);
  const MarkCaptured mark{ProductId("SPY"), Price::whole(80), "bar", {1}, {}};
  watches.see({&mark, 1});
  CHECK(watches.reached([](const EntityRef&) { return true; }).empty());
  watch.cash = Money::whole(GENERATE(0, 1));  // the same watch, or another
  watches.set(entity, watch);
  CHECK(watches.reached([](const EntityRef&) { return false; }).size() == 2);
}

TEST_CASE("A price attached to an input is kept if it is newer than every observed price") {
  PriceWatches watches;
  PriceWatch holder_watch;
  holder_watch.held.push_back({ProductId("SPY"), Quantity::whole(1), 1, Price::whole(70)});
  holder_watch.stale_most = Money{};
  watches.set({EntityKind::risk_authority, Symbol("acme")}, holder_watch);
  const MarkCaptured seen{ProductId("SPY"), Price::whole(80), "bar", {1}, {}};
  watches.see({&seen, 1});
  std::vector<Message> attached_marks{MarkCaptured{ProductId("SPY"), Price::whole(90), "bar", {2}, {}}};
  watches.complete(SendSignal{}, attached_marks);
  CHECK(attached_marks.size() == 1);
  attached_marks = {MarkCaptured{ProductId("SPY"), Price::whole(70), "bar", {0}, {}}};
  watches.complete(SendSignal{}, attached_marks);
  REQUIRE(attached_marks.size() == 2);
  CHECK(std::get<MarkCaptured>(attached_marks.back()).price == Price::whole(80));
}
