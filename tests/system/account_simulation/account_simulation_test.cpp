// The simulation of a whole account (docs/internals/account-simulation.md).
#include <algorithm>
#include <cstdlib>
#include <iostream>

#include "messages/catalog.hpp"
#include "tests/system/account_simulation/accounting_world.hpp"
#include "tests/system/account_simulation/generators.hpp"
#include "tests/system/account_simulation/plan_generators.hpp"
#include "tests/system/account_simulation/payment_world.hpp"
#include "tests/system/account_simulation/runner.hpp"
#include "tests/system/account_simulation/stop_generators.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"
#include "tests/persistence/simulation/seeds.hpp"

using namespace tally;
using namespace tally::account_simulation;

namespace {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr std::uint64_t seeds_by_default = 30;
#else
constexpr std::uint64_t seeds_by_default = 300;
#endif
constexpr std::uint64_t seeds_for_coverage = 300;

SeedRange seeds_from_environment(std::uint64_t by_default) {
  using simulation::number_from;
  SeedRange range{seed_rotation::first_seed(), number_from("TALLY_SIMULATION_SEEDS", by_default)};
  if (std::getenv("TALLY_SEED")) range.count = 1;
  if (std::getenv("TALLY_SIMULATION_TRACE")) range.detail = LogDetail::everything;
  range.shrinks = number_from("TALLY_SIMULATION_SHRINK", 1) != 0;
  return range;
}

std::vector<std::string_view> commands_and_reports() {
  std::vector<std::string_view> names;
  for (const CatalogRow& type : catalog())
    if (type.about.speaker != Speaker::shard) names.push_back(type.name);
  return names;
}

template <class Generators>
std::vector<std::string_view> produced_by(const Generators& all, int weight_min = 0) {
  std::vector<std::string_view> names;
  for (const auto& generator : all)
    if (generator.weight >= weight_min) names.insert(names.end(), generator.produces.begin(), generator.produces.end());
  return names;
}

Coverage run_without_failure(const SeedRange& range, const std::string& test) {
  const RunSummary summary = run_seeds(range, TALLY_BINARY_DIR "/test_account_simulation '" + test + "'", std::cout);
  if (std::getenv("TALLY_SIMULATION_COVERAGE")) {
    for (const CatalogRow& type : catalog())
      if (const std::uint64_t count = summary.coverage.of(type.name); count > 0) std::cout << count << ' ' << type.name << '\n';
    for (const auto& [situation, count] : summary.coverage.situations) std::cout << count << ' ' << situation << '\n';
  }
  REQUIRE(summary.failures.size() == 0);
  return summary.coverage;
}

using CheckReached = std::function<void(const std::vector<std::string_view>& names, std::uint64_t least)>;

// A simulation that passes because nothing happens proves nothing. A range below `seeds_min` is too short to reach everything.
void run_with_coverage(SeedRange range, const std::string& test, std::uint64_t seeds_min,
                       void (*expect)(const CheckReached&, std::uint64_t seeds)) {
  const auto too_rare = [&](const Coverage& coverage) {
    std::string rare;
    const auto check_reached = [&](const std::vector<std::string_view>& names, std::uint64_t least) {
      for (const std::string_view name : names)
        if (coverage.of(name) * seed_rotation::shares() < least)
          rare += std::string(name) + ": " + std::to_string(coverage.of(name)) + '\n';
    };
    expect(check_reached, range.count);
    return rare;
  };
  range.covered = [&](const Coverage& coverage) { return too_rare(coverage).empty(); };
  const Coverage reached = run_without_failure(range, test);
  if (range.count >= seeds_min) CHECK(too_rare(reached) == "");
}

void check_coverage(const CheckReached& check_reached, std::uint64_t seeds) {
  check_reached(produced_by(generators(), 1), 3);
  check_reached({"crash", "transfer arrives", "payout held: MARKET_CLOSED"}, seeds / 20);
  check_reached({"wire fee"}, seeds / 50);  // they come in clusters, because few scenarios have any
  check_reached({"halt with a cause: TRADING_HALTED", "halt with a cause: DRAWDOWN_EXCEEDED",
                 "halt with a cause: DAILY_LOSS_PAUSE", "halt with a cause: DAILY_LOSS_EXCEEDED"},
                2);
  check_reached({"exit held back", "exit beside a stalled order", "peak reset", "CLOCK_UNCHECKED"}, 2);
  check_reached(
      {"FillSplit", "CommandDenied", "withdrawal paid in full", "books compared with the true balances", "exports checked"},
      seeds);
  check_reached({"InternalNettingSettled",
                 "partial fill",
                 "fee in kind",
                 "limit or stop entry",
                 "position rolled",
                 "entry retried",
                 "pending entry ended",
                 "EntryExpired",
                 "LateEntryGranted",
                 "entry capped by cash",
                 "entry waits: INSUFFICIENT_FUNDS",
                 "position flattened",
                 "position reduced for a withdrawal",
                 "withdrawal paid in part",
                 "funds held back",
                 "liquidation",
                 "fill busted",
                 "price corrected",
                 "cash drift assigned",
                 "position drift assigned",
                 "duplicate report",
                 "report out of order",
                 "restart from a new snapshot",
                 "TradingHalted",
                 "LossLimitReached",
                 "NEGATIVE_EQUITY",
                 "CEILING_EXCEEDED",
                 "SHORT_NOT_ALLOWED",
                 "WITHDRAWAL_WAITING"},
                seeds / 20);
  check_reached(
      {"payout held: DRIFT_OPEN", "payout held: CASH_MISSING", "payout held: PRICE_JUMP", "payout held: ENTITY_STOPPED",
       "WithdrawalCancelled", "LossLimitClosed", "OPERATOR_REQUIRED", "SUBSCRIPTION_TAKEN", "KEY_REUSED", "shares of both signs",
       "stock split", "transfer in transit", "report rejected", "report canceled", "report expired", "report cancel_rejected"},
      2);
}

void check_accounting_coverage(const CheckReached& check_reached, std::uint64_t seeds) {
  check_reached(produced_by(accounting_generators(), 1), 3);
  check_reached({"dividend", "funding", "split", "InternalNettingSettled", "partial fill", "FeesAssessed", "SlotAssigned"},
                seeds / 2);
  check_reached({"return_of_capital",
                 "borrow_fee",
                 "interest",
                 "account_charge",
                 "spin_off",
                 "share_exchange",
                 "cash_offer",
                 "delisting",
                 "expiry",
                 "exercise",
                 "assignment",
                 "coupon",
                 "lending_income shared by days",
                 "interest shared by days",
                 "dated withdrawal",
                 "table of deposits booked",
                 "fees checked",
                 "opening balances checked",
                 "closed investor checked",
                 "ReserveReleased",
                 "ShortfallWrittenOff",
                 "entry retried",
                 "withdrawal approved by a second operator",
                 "NO_FREE_SLOT",
                 "fee in a third asset",
                 "commission reallocated",
                 "daily accrual",
                 "accruals posted",
                 "fee above a hurdle",
                 "BooksAmended",
                 "price corrected",
                 "PeriodClosed",
                 "LossLimitClosed",
                 "trade before a late split"},
                3);
}

void check_payment_coverage(const CheckReached& check_reached, std::uint64_t seeds) {
  check_reached({"posted by the balance", "balance explained by transfers", "When the broker shows it"}, seeds);
  check_reached({"follower checked"}, seeds / 4);
  check_reached({"reduced payout checked"}, 2);
  check_reached({"crash", "payout held: MARKET_CLOSED", "small loss", "large loss", "interest moves", "refund moves",
                 "payout confirmed early", "LeaverPayoutDue", "DEPOSIT_DUPLICATE", "If the bank took a fee",
                 "If both are one payment", "If you recorded a wrong amount", "If it will not arrive", "If you have already sent",
                 "Book a charge", "Book income", "Otherwise run `tally drift resolve"},
                2);
}

}  // namespace

TEST_CASE("No investor can spend, lose or withdraw another investor's money, in random histories of a whole account",
          "[histories]") {
  run_with_coverage(seeds_from_environment(seeds_by_default), "No investor*", seeds_for_coverage, check_coverage);
}

TEST_CASE("Each subscription gets what it would get alone at the broker, in random weeks of facts, fees, transfers and rotations",
          "[histories]") {
  SeedRange range = seeds_from_environment(seeds_by_default / 3);
  range.scenario = accounting_scenario_of;
  run_with_coverage(range, "Each subscription*", seeds_for_coverage / 3, check_accounting_coverage);
}

TEST_CASE("A close-out acts exactly below its level and completes, in random histories of a whole account", "[histories]") {
  SeedRange range = seeds_from_environment(seeds_by_default / 6);
  range.scenario = close_out_scenario_of;
  run_with_coverage(range, "A close-out*", seeds_for_coverage / 6, [](const CheckReached& check_reached, std::uint64_t) {
    check_reached({"CLOSED_OUT"}, 10);
    check_reached({"CLOSE_OUT_WAITING"}, 1);
  });
}

TEST_CASE("Nobody lends without being asked, in random histories of a whole account", "[histories]") {
  SeedRange range = seeds_from_environment(seeds_by_default / 12);
  range.scenario = cover_scenario_of;
  run_with_coverage(range, "Nobody lends*", seeds_for_coverage / 12,
                    [](const CheckReached& check_reached, std::uint64_t) { check_reached({"SHORTFALL_UNCOVERED"}, 5); });
}

TEST_CASE("Overnight gaps cost no investor another's loss, in random histories of a whole account", "[histories]") {
  SeedRange range = seeds_from_environment(seeds_by_default / 6);
  range.scenario = night_scenario_of;
  run_with_coverage(range, "Overnight gaps*", seeds_for_coverage / 6, [](const CheckReached& check_reached, std::uint64_t) {
    check_reached({"cross after an overnight gap"}, 10);
    check_reached({"MID_UNAVAILABLE"}, 1);
  });
}

TEST_CASE("A broken invariant holds payouts until it is accepted, in random histories of a whole account", "[histories]") {
  SeedRange range = seeds_from_environment(seeds_by_default / 6);
  range.scenario = findings_scenario_of;
  run_with_coverage(range, "A broken invariant*", seeds_for_coverage / 6, [](const CheckReached& check_reached, std::uint64_t) {
    check_reached({"FindingsAccepted", "payout held: INVARIANT_BROKEN", "withdrawal paid in full"}, 10);
  });
}

TEST_CASE("A distant stop exits once or rests when it can, in random histories of a whole account", "[histories]") {
  SeedRange range = seeds_from_environment(seeds_by_default / 6);
  range.scenario = stop_scenario_of;
  run_with_coverage(range, "A distant stop*", seeds_for_coverage / 6, [](const CheckReached& check_reached, std::uint64_t seeds) {
    check_reached({"distant stop rejected"}, seeds);
    check_reached({"distant stop rejected during its cancel", "distant stop triggered", "distant stop exited",
                   "distant stop rested after a move", "distant stop rested after its pause"},
                  seeds / 25);
  });
}

TEST_CASE("The reconciliation after a manual booking keeps every invariant, in random histories of a whole account",
          "[histories]") {
  SeedRange range = seeds_from_environment(seeds_by_default / 6);
  range.scenario = booking_scenario_of;
  run_with_coverage(
      range, "The reconciliation after*", seeds_for_coverage / 6,
      [](const CheckReached& check_reached, std::uint64_t seeds) { check_reached({"reconciliation after a booking"}, seeds); });
}

TEST_CASE("The remedies of the cash tasks lead to the true books, in random weeks of slow and faulty payments", "[histories]") {
  SeedRange range = seeds_from_environment(seeds_by_default / 2);
  range.scenario = payment_scenario_of;
  run_with_coverage(range, "The remedies*", seeds_for_coverage / 2, check_payment_coverage);
}

TEST_CASE("Plans invest each deposit once and lose no exit, in random histories at an unreliable broker", "[histories]") {
  SeedRange range = seeds_from_environment(seeds_by_default / 10);
  range.scenario = plan_scenario_of;
  run_with_coverage(range, "Plans invest*", seeds_for_coverage / 10, [](const CheckReached& check_reached, std::uint64_t seeds) {
    check_reached(produced_by(plan_generators()), 3);
    check_reached({"whole division checked", "position joined", "position grown", "position reduced by a rebalance"}, seeds);
    check_reached({"crash", "ResizeDeferred", "transfer in transit"}, 3);
  });
}

TEST_CASE("Minimum commissions break no invariant of plans, in random histories at an unreliable broker", "[histories]") {
  SeedRange range = seeds_from_environment(seeds_by_default / 20);
  range.scenario = commission_scenario_of;
  run_with_coverage(range, "Minimum commissions*", 1,
                    [](const CheckReached& check_reached, std::uint64_t) { check_reached({"CommissionsReported"}, 1); });
}

TEST_CASE("Plans keep their weights, in random weeks of facts, fees, transfers and rotations", "[histories]") {
  SeedRange range = seeds_from_environment(seeds_by_default / 20);
  range.scenario = accounting_plan_scenario_of;
  run_with_coverage(range, "Plans keep*", seeds_for_coverage / 20, [](const CheckReached& check_reached, std::uint64_t seeds) {
    check_reached({"whole division checked", "weights checked", "rebalanced size checked"}, seeds);
    check_reached({"investment: recall", "protected position grown", "SlotAssigned", "StopTriggered"}, 2);
    check_reached({"payout checked", "group checked after a payout", "weight restored after a payout"}, 2);
  });
}

TEST_CASE("Lots move between held parts, strategies and groups, in both kinds of random history", "[histories]") {
  SeedRange range = seeds_from_environment(seeds_by_default / 15);
  range.scenario = moving_scenario_of;
  run_with_coverage(range, "Lots move*", seeds_for_coverage / 15, [](const CheckReached& check_reached, std::uint64_t) {
    check_reached({"lots of a dropped part moved", "surplus lots moved", "gains of moved lots checked", "crash"}, 3);
    check_reached({"imported lots moved", "lots moved beside a stop"}, 1);
  });
}

TEST_CASE("Savings plans reinvest income, collect fees and pay for fractions, in random weeks", "[histories]") {
  SeedRange range = seeds_from_environment(seeds_by_default / 20);
  range.scenario = saving_scenario_of;
  run_with_coverage(range, "Savings plans*", seeds_for_coverage / 20, [](const CheckReached& check_reached, std::uint64_t) {
    check_reached({"income reinvested", "position reduced for fees", "fraction settled"}, 3);
  });
}

TEST_CASE("Every command and every venue report has a generator in the account simulation") {
  for (const std::string_view name : commands_and_reports()) {
    INFO(name << " has no generator. Add one to tests/system/account_simulation, and teach the oracle what it does");
    CHECK(std::ranges::count(produced_by(generators()), name) + std::ranges::count(produced_by(accounting_generators()), name) >
          0);
  }
}

TEST_CASE("A seed of the account simulation always gives the same history") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    HistoryLog first(LogDetail::everything);
    HistoryLog second(LogDetail::everything);
    run_scenario(scenario_of(seed), first);
    run_scenario(scenario_of(seed), second);
    CHECK(first.text.size() > 10'000);
    CHECK((first.text == second.text));
  }
}

TEST_CASE("Shrinking reduces a history to the few steps that matter") {
  const auto has_fill = [](const Scenario& scenario) {
    HistoryLog log(LogDetail::none);
    run_scenario(scenario, log);
    return log.coverage.of("FillSplit") > 0;
  };
  const Scenario whole = scenario_of(1);
  REQUIRE(has_fill(whole));
  const Scenario shrunk = shrink(whole, has_fill);
  CHECK(has_fill(shrunk));
  CHECK(shrunk.steps.size() < whole.steps.size() / 8);
  for (std::size_t i = 0; i < shrunk.steps.size(); ++i) {
    Scenario shorter = shrunk;
    shorter.steps.erase(shorter.steps.begin() + static_cast<std::ptrdiff_t>(i));
    CHECK_FALSE(has_fill(shorter));
  }
}
