// Bounded in ctest; longer with TALLY_SIMULATION_SEEDS=COUNT and TALLY_SIMULATION_FIRST=SEED (docs/internals/simulation.md).
#include <spdlog/spdlog.h>

#include "tests/support/catch.hpp"
#include "tests/system/cluster_simulation/cluster_world.hpp"
#include "tests/support/places.hpp"
#include "tests/persistence/simulation/seeds.hpp"

using namespace tally::cluster_simulation;

namespace {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr std::uint64_t seeds_in_ctest = 30;
#else
constexpr std::uint64_t seeds_in_ctest = 300;
#endif

}  // namespace

TEST_CASE("Whatever goes wrong between disks, nodes and the venue, the account has one history and the venue no order twice",
          "[histories]") {
  spdlog::set_level(spdlog::level::off);
  Outcome sum;
  CHECK(tally::simulation::run_seeds<ClusterWorld>(TALLY_BINARY_DIR "/test_cluster_simulation", seeds_in_ctest, sum) == 0);
  CHECK(sum.acknowledged > 0);
  CHECK(sum.fills > 0);
}
