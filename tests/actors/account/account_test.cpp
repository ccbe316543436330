#include <boost/json.hpp>
#include <cstdlib>
#include <fstream>

#include "messages/json.hpp"
#include "tests/actors/account/history.hpp"
#include "tests/actors/account/laws.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/seed_rotation.hpp"

using namespace tally;
using namespace tally::account;

namespace {

struct Totals {
  std::uint64_t fills = 0;
  std::uint64_t crosses = 0;
  std::uint64_t corrections = 0;
  Offset entries = 0;
};

// What the failed history recorded, one entry a line, where TALLY_JOURNAL names a file.
void keep_journal(Stage& rig) {
  const char* file = std::getenv("TALLY_JOURNAL");
  if (!file) return;
  std::ofstream out(file);
  for_each_entry(rig.journal(), rig.shard(), 1, rig.journal().end(rig.shard()),
                 [&](const Entry& entry) { out << to_json(entry, rig.shard()) << '\n'; });
}

// TALLY_SEED=n runs that one history alone.
void run_histories(std::uint64_t first, std::uint64_t count, int steps, HistoryOptions options, Totals& totals) {
  for (const std::uint64_t seed : seed_rotation::history_seeds(count, first)) {
    if (!seed_rotation::includes(seed)) continue;
    const auto where = [&](int step) { return "TALLY_SEED=" + std::to_string(seed) + ", step " + std::to_string(step) + ": "; };
    int step = 0;
    History history(seed, options);
    Laws laws(history.rig);
    const auto require = [&](const std::string& broken) {
      if (broken.empty()) return;
      keep_journal(history.rig);
      FAIL(where(step) << broken);
    };
    try {
      for (; step < steps; ++step) {
        history.step();
        require(laws.broken());
      }
      const auto replay_differs = [&] { return options.stops ? laws.verify() : laws.replay_differs(); };
      require(replay_differs());
      history.settle();
      require(laws.broken());
      if (!options.stops) require(laws.unfinished());   // who never decided something may wait for it
      require(replay_differs());
      totals.fills += laws.fills();
      totals.crosses += laws.crosses();
      totals.corrections += laws.corrections();
      totals.entries += history.rig.journal().end(history.rig.shard());
    } catch (const std::exception& error) {
      require(error.what());
    }
  }
}

}  // namespace

TEST_CASE("Over random lives of an account every unit stays in one place, every position has its fills, and replay is exact",
          "[histories]") {
  Totals totals;
  HistoryOptions options;
  options.contrarians = true;
  run_histories(1, 1'000, 500, options, totals);
  INFO(totals.fills << " fills, " << totals.crosses << " crosses, " << totals.entries << " entries");
  CHECK(totals.fills > 20'000 / seed_rotation::shares());
  CHECK(totals.crosses > 700 / seed_rotation::shares());
  CHECK(totals.corrections > 300 / seed_rotation::shares());
  CHECK(totals.entries > 900'000 / seed_rotation::shares());
}

TEST_CASE("Whatever the provider does that nobody ordered has an owner or is drift, at every step", "[histories]") {
  Totals totals;
  HistoryOptions options;
  options.odd_facts = true;
  run_histories(200'001, 250, 500, options, totals);
  CHECK(totals.fills > 3'000 / seed_rotation::shares());
}

TEST_CASE("A venue that keeps parts of what is bought, and orders that wait, leave every unit with its owner", "[histories]") {
  Totals totals;
  HistoryOptions options;
  options.spot = true;
  run_histories(500'001, 300, 500, options, totals);
  CHECK(totals.fills > 4'000 / seed_rotation::shares());
  options.entity_failures = true;
  run_histories(600'001, 60, 500, options, totals);
}

TEST_CASE("The same holds where entities stop, and go on without what they failed on", "[histories]") {
  Totals totals;
  HistoryOptions options;
  options.odd_facts = options.stops = true;
  run_histories(300'001, 150, 400, options, totals);
  CHECK(totals.fills > 1'000 / seed_rotation::shares());
}

TEST_CASE("An account that goes on from a copy without its end finds what it lost as drift", "[histories]") {
  for (const std::uint64_t seed : seed_rotation::history_seeds(60, 400'001)) {
    INFO("TALLY_SEED=" << seed);
    HistoryOptions options;
    options.odd_facts = true;
    History history(seed, options);
    for (int step = 0; step < 300; ++step) history.step();
    history.restore(1 + seed * 37 % 200);
    Laws laws(history.rig);
    for (int step = 0; step < 100; ++step) {
      history.step();
      REQUIRE(laws.broken() == "");
    }
    history.settle();
    REQUIRE(laws.broken() == "");
    REQUIRE(laws.unfinished() == "");
  }
}

TEST_CASE("The same holds while entities fail and are rebuilt in the middle of it, and their failures leave no trace",
          "[histories]") {
  Totals totals;
  HistoryOptions options;
  options.entity_failures = true;
  run_histories(100'001, 300, 500, options, totals);
  CHECK(totals.fills > 6'000 / seed_rotation::shares());
}
