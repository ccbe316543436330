// The backtest fast path reimplements the rules of the account's entities for speed. These tests run random accounts both ways
// and compare the outputs.
#include <cstdlib>

#include "actors/broker_session/client_order_id.hpp"
#include "tests/actors/fast_path/world.hpp"
#include "tests/support/seed_rotation.hpp"

using namespace tally;
using namespace tally::backtest;
using fast_path::Mutation;

namespace {

// TALLY_SEEDS=2000 searches longer.
const std::uint64_t seeds = std::getenv("TALLY_SEEDS") ? std::strtoull(std::getenv("TALLY_SEEDS"), nullptr, 10) : 160;

struct WorldFiles {
  Place place;
  WorldFiles() { write_worlds(place); }
};

// The first seed whose two runs differ.
std::optional<std::uint64_t> first_difference(const Place& place) {
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const World world(place, seed);
    try {
      if (!difference(world.run(RunMode::entities), world.run(RunMode::fast_path)).empty()) return seed;
    } catch (const std::logic_error&) {  // the fast path's own consistency check failed at the handover to the entities
      return seed;
    }
  }
  return std::nullopt;
}

}  // namespace

TEST_CASE("The fast path and the entities produce identical statistics, trades, states and journal bytes", "[histories]") {
  const WorldFiles world_files;
  std::uint64_t fills = 0, fast_input_count = 0, with_fractions = 0;
  const auto compare = [&](std::uint64_t seed) {
    CAPTURE(seed);
    World world(world_files.place, seed);
    const RunOutput by_entities = world.run(RunMode::entities), left = world.run(RunMode::fast_path);
    CHECK(difference(by_entities, left) == "");
    CHECK(difference(by_entities, world.run(RunMode::fast_path_with_journal)) == "");
    CHECK(by_entities.fast_inputs == 0);
    fills += left.fills;
    fast_input_count += left.fast_inputs;
    if (world.config().profile.equity_limits != EquityLimits{}) with_fractions += left.fast_inputs;
  };
  const auto enough = [&] { return fills > 5'000 && fast_input_count > 5'000 && with_fractions > 500; };
  seed_rotation::run_until(seed_rotation::first_seed(), seeds, compare, enough);
  CAPTURE(fills, fast_input_count, with_fractions);
  CHECK(enough());
}

TEST_CASE("A price watch fires at the first price beyond its bounds, however many bars are read ahead", "[histories]") {
  const WorldFiles world_files;
  std::vector<std::uint64_t> selected_seeds{
      350, 1'346};  // in these seeds, a deadline moves the bounds just before a price crosses them
  for (const std::uint64_t seed : seed_rotation::history_seeds(seeds / 4))
    if (seed_rotation::includes(seed / 2)) selected_seeds.push_back(seed);
  for (const std::uint64_t seed : selected_seeds) {
    CAPTURE(seed);
    const World world(world_files.place, seed);
    CHECK(difference(world.run(RunMode::entities), world.run(RunMode::entities, true)) == "");
  }
}

TEST_CASE("Each deliberate defect of the fast path is detected") {
  const WorldFiles world_files;
  for (const Mutation mutation : fast_path::all_mutations) {
    CAPTURE(static_cast<int>(mutation));
    fast_path::active_mutation = mutation;
    const auto noticed = first_difference(world_files.place);
    fast_path::active_mutation = Mutation::none;
    CHECK(noticed.has_value());
  }
}

TEST_CASE("The fast path generates the same client order ids as the broker session") {
  fast_path::OrderNames names(AccountId("an-account"), ProductId("BTC-USD"));
  for (const std::uint64_t batch : {1ull, 9ull, 10ull, 12'345ull, 1'234'567'890'123ull})
    CHECK(names.of(batch) == client_order_id(Symbol("an-account"), {ProductId("BTC-USD"), BatchKind::shared, batch}, 1, 0));
}

TEST_CASE("Entries of less than one lot and exits without a position stay on the fast path, with the same journal") {
  const WorldFiles world_files;
  std::uint64_t fast_without_fills = 0, fast_with_exits = 0;
  for (std::uint64_t seed = 1; seed <= 12; ++seed)
    for (const std::int64_t ticks : {1, 5'000}) {  // a lot never fits, or only below the first price
      CAPTURE(seed, ticks);
      World world(world_files.place, seed);
      for (AddSubscription& add : world.config().subscriptions) {
        const ProductDefined& product = *world.config().product(add.product);
        add.terms.notional_max = notional(Price::from_units(product.tick.units() * ticks), product.lot, product.multiplier);
      }
      const RunOutput fast = world.run(RunMode::fast_path_with_journal);
      CHECK(difference(world.run(RunMode::entities), fast) == "");
      if (fast.fills == 0) fast_without_fills += fast.fast_inputs;
      if (fast.fills == 0 && seed % 2 != 0) fast_with_exits += fast.fast_inputs;
    }
  CHECK(fast_without_fills > 100);
  CHECK(fast_with_exits > 300);
}

TEST_CASE("Quiet days are passed in one step, with the same samples and states", "[histories]") {
  const WorldFiles world_files;
  std::uint64_t saved_steps = 0;
  for (const std::uint64_t seed : seed_rotation::history_seeds(seeds / 2)) {
    CAPTURE(seed);
    World world(world_files.place, seed);
    world.make_daily();
    const RunOutput by_entities = world.run(RunMode::entities), fast = world.run(RunMode::fast_path);
    CHECK(difference(by_entities, fast) == "");
    if (by_entities.steps > fast.steps) saved_steps += by_entities.steps - fast.steps;
  }
  CHECK(saved_steps > 5'000);
}
