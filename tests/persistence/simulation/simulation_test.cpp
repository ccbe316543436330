// Bounded in ctest; longer with TALLY_SIMULATION_SEEDS=COUNT and TALLY_SIMULATION_FIRST=SEED (docs/internals/consensus.md).
#include <string>

#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"
#include "tests/persistence/simulation/seeds.hpp"
#include "tests/persistence/simulation/world.hpp"

using namespace tally::simulation;

namespace {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr std::uint64_t seeds_in_ctest = 200;
#else
constexpr std::uint64_t seeds_in_ctest = 2'000;
#endif

}  // namespace

TEST_CASE("Whatever goes wrong, nothing acknowledged is lost, nothing is decided twice, and the cluster goes on after it",
          "[histories]") {
  Outcome sum;
  CHECK(tally::simulation::run_seeds<World>(TALLY_BINARY_DIR "/test_simulation", seeds_in_ctest, sum) == 0);
  CHECK(sum.acknowledged > 0);
}
