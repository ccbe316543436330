#include "tests/system/account_simulation/late_history.hpp"

#include "tests/support/catch.hpp"
#include "tests/persistence/simulation/seeds.hpp"

using namespace tally;
using namespace tally::account_simulation;

namespace {

Coverage check_late_seed(std::uint64_t seed, LogDetail detail) {
  HistoryLog log(detail);
  try {
    check_late_equals_on_time(seed, log);
    SUCCEED();
  } catch (const Violation& violation) {
    FAIL_CHECK(log.text << violation.invariant << ": " << violation.detail << ". Repeat with TALLY_SEED=" << seed);
  }
  return log.coverage;
}

}  // namespace

TEST_CASE("Late equals on time: each investor ends with the same equity in whatever order reports are booked", "[histories]") {
  constexpr std::uint64_t seeds = 24;
  const std::uint64_t only = simulation::number_from("TALLY_SEED", 0);
  const std::uint64_t first = seed_rotation::first_seed();
  const std::uint64_t count = only != 0 ? 1 : simulation::number_from("TALLY_SIMULATION_SEEDS", seeds);
  Coverage coverage;
  for (std::uint64_t seed = first; seed < first + count; ++seed)
    coverage.add(check_late_seed(seed, only != 0 ? LogDetail::money : LogDetail::none));
  if (count < seeds) return;
  for (const char* situation : {"restated dividend", "restated interest", "restated borrow_fee", "restated account_charge",
                                "restated management_fee", "restated performance_fee", "restated provider_share",
                                "PositionsConverted", "fill busted", "liquidation", "EntityStopped"}) {
    INFO(situation);
    CHECK(coverage.of(situation) >= 3);
  }
}

TEST_CASE("A provider's share is the same if late reports move different rounding residuals to the buffer") {
  for (const std::uint64_t seed : {40U, 80U, 120U, 144U}) check_late_seed(seed, LogDetail::none);
}

TEST_CASE("A borrow fee is shared by the shorts if a late bust cancels all of its accruals") {
  check_late_seed(147, LogDetail::none);
}
