// Seeds of the account simulation that reach rare situations, grouped by their kind of history.
#include <iostream>

#include "tests/system/account_simulation/accounting_world.hpp"
#include "tests/system/account_simulation/payment_world.hpp"
#include "tests/system/account_simulation/plan_generators.hpp"
#include "tests/system/account_simulation/runner.hpp"
#include "tests/system/account_simulation/stop_generators.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"

using namespace tally;
using namespace tally::account_simulation;

namespace {

struct HistoryKind {
  const char* test;  // the test that repeats a seed of this kind
  Scenario (*scenario)(std::uint64_t seed);
};
constexpr HistoryKind faults_kind{"No investor*", scenario_of};
constexpr HistoryKind accounting_kind{"Each subscription*", accounting_scenario_of};
constexpr HistoryKind close_outs_kind{"A close-out*", close_out_scenario_of};
constexpr HistoryKind distant_stops_kind{"A distant stop*", stop_scenario_of};
constexpr HistoryKind payments_kind{"The remedies*", payment_scenario_of};
constexpr HistoryKind plans_with_faults_kind{"Plans invest*", plan_scenario_of};
constexpr HistoryKind commissions_kind{"Minimum commissions*", commission_scenario_of};
constexpr HistoryKind plans_with_accounting_kind{"Plans keep*", accounting_plan_scenario_of};
constexpr HistoryKind lot_moves_kind{"Lots move*", moving_scenario_of};
constexpr HistoryKind savings_kind{"Savings plans*", saving_scenario_of};
constexpr HistoryKind manual_bookings_kind{"The reconciliation after*", booking_scenario_of};

Coverage check_seeds(const HistoryKind& kind, std::initializer_list<std::uint64_t> seeds) {
  const std::string program = TALLY_BINARY_DIR "/test_account_simulation '" + std::string(kind.test) + "'";
  Coverage coverage;
  for (const std::uint64_t seed : seeds) {
    const RunSummary summary = run_seeds({.first = seed, .scenario = kind.scenario}, program, std::cout);
    CHECK(summary.failures.size() == 0);
    coverage.add(summary.coverage);
  }
  return coverage;
}

}  // namespace

TEST_CASE("A fill that is reported after a later funding payment lets nobody withdraw their share of it") {
  check_seeds(faults_kind, {17861});
}

TEST_CASE("A departing investor repays a currency debt even if all their equity is held back") {
  check_seeds(accounting_kind, {282});
}

TEST_CASE("A leaver gets the rest when a reserve that its owner cannot cover is released") {
  check_seeds(accounting_kind, {899195});
}

TEST_CASE("A deposit while a day waits for its marks does not change the fee of a withdrawal that is dated to that day") {
  check_seeds(accounting_kind, {899911});
}

TEST_CASE("A fee that is paid while a day waits for its marks does not change that day's interest") {
  check_seeds(accounting_kind, {561});
}

TEST_CASE("A leaver's fractions of a euro cover a smaller debt that a late correction has left") {
  check_seeds(accounting_kind, {951236});
}

TEST_CASE("The rejection of a distant stop does not defer its source's stop in the other direction") {
  check_seeds(distant_stops_kind, {152, 529});
}

TEST_CASE("A waiting payout values an assigned position at the current price, although nobody held its product") {
  check_seeds(distant_stops_kind, {1140473});
}

TEST_CASE("A split that is booked after a reversal does not move the stop distance") { check_seeds(accounting_kind, {1191607}); }

TEST_CASE("A liquidation after the clock was set back is reconciled before a payout") {
  check_seeds(distant_stops_kind, {1201956, 1211149, 1251561});
  check_seeds(plans_with_faults_kind, {1251561});
}

TEST_CASE("A position that a bust restores during the opposite entry is closed") {
  check_seeds(plans_with_faults_kind, {1231261});
}

TEST_CASE("The account settles after an exit in hundreds of capped orders") { check_seeds(plans_with_faults_kind, {1231378}); }

TEST_CASE("An exit in many capped orders leaves no position without its stop") { check_seeds(distant_stops_kind, {1180250}); }

TEST_CASE("A stop whose end is reported late is in doubt, and is then placed again") { check_seeds(distant_stops_kind, {7193}); }

TEST_CASE("Cancelling an announcement that was never paid lets no other one credit a recorded deposit again") {
  check_seeds(payments_kind, {700290, 700348, 830203});
}

TEST_CASE("The task for an overdraft advises no rebalance during a withdrawal") { check_seeds(payments_kind, {1150205}); }

TEST_CASE("A payout and a deposit that are both recorded late leave no missing cash") { check_seeds(payments_kind, {1171800}); }

TEST_CASE("Reversing a pending deposit while cash is missing posts no payout") { check_seeds(payments_kind, {1200203}); }

TEST_CASE("An exit at a spot venue ends although another subscription is short by a fraction of a lot") {
  check_seeds(plans_with_faults_kind, {165, 657, 814, 950});
}

TEST_CASE("The repeated exit of a position that was busted meanwhile opens nothing") {
  check_seeds(plans_with_faults_kind, {950491});
}

TEST_CASE("A purchase whose orders have stalled ends when the broker responds in time") {
  check_seeds(plans_with_faults_kind, {981850});
}

TEST_CASE("A lot move does not take a subscription below its loss limit after the exchange rate has fallen") {
  check_seeds(plans_with_accounting_kind, {1180417});
}

TEST_CASE("A short position that a bust leaves at a cash venue is closed once the account can pay for it") {
  const Coverage reached = check_seeds(lot_moves_kind, {1161582});
  CHECK(reached.of("short cover funded") == 1);
}

TEST_CASE("A reversal exits what a bust has added, although its entry is denied afterwards") {
  check_seeds(plans_with_faults_kind, {990665});
}

TEST_CASE("The books recover after a surplus has equalled a combination of transfers to the cent") {
  check_seeds(plans_with_faults_kind, {990974, 1000982});
}

TEST_CASE("A purchase that has waited for a quote keeps its expiry over two repeated signals") {
  check_seeds(plans_with_faults_kind, {1000699});
}

TEST_CASE("A reversal also exits the quantity that is assigned during its exit") { check_seeds(plans_with_faults_kind, {1080}); }

TEST_CASE("An exit is repeated if a drift enlarges its rest, and a stale reconciliation posts no newer deposit") {
  check_seeds(plans_with_faults_kind, {700153, 700462});
}

TEST_CASE("An exit ends although a rejection as too large has cut it into hundreds of orders") {
  check_seeds(plans_with_faults_kind, {897185});
}

TEST_CASE("The held part of a reversal's exit is sent although the rest was in a batch that needed several orders") {
  check_seeds(plans_with_faults_kind, {897903});
}

TEST_CASE("A purchase ends if its subscription is deactivated during an exit") { check_seeds(plans_with_faults_kind, {820331}); }

TEST_CASE("The checks of plans accept a clock that is set back, and a roll within one step") {
  check_seeds(plans_with_faults_kind, {583, 1343});
}

TEST_CASE("A position that a bust has left against its signal holds up no deposit and no rebalance") {
  check_seeds(plans_with_faults_kind, {26, 44, 894439});
}

TEST_CASE("A plan does not invest in a subscription that was denied because its name was taken") {
  check_seeds(plans_with_faults_kind, {211, 476});
}

TEST_CASE("Another investor's fill does not hide negative equity") { check_seeds(plans_with_faults_kind, {984}); }

TEST_CASE("Plans go on investing after a start with a wrong date") { check_seeds(plans_with_faults_kind, {128}); }

TEST_CASE("A plan does not activate a dropped subscription that an operator has switched off since") {
  check_seeds(plans_with_faults_kind, {131});
}

TEST_CASE("A deposit does not reopen a flattened subscription after a roll") { check_seeds(plans_with_faults_kind, {225}); }

TEST_CASE("A combination of many transfers that fits by chance posts no deposit") { check_seeds(plans_with_faults_kind, {38}); }

TEST_CASE("A limit order does not rest for ever if another intent arrived during its risk check") {
  check_seeds(plans_with_faults_kind, {410});
}

TEST_CASE("A position that a fee in the coin has reversed grows by its source's stop ratio") {
  check_seeds(plans_with_accounting_kind, {941934});
}

TEST_CASE("A deposit can be undone after it has paid overdue fees") { check_seeds(plans_with_accounting_kind, {1001321}); }

TEST_CASE("A rebalance continues the entry that an operator has requested after a stop") {
  check_seeds(plans_with_accounting_kind, {1112834});
}

TEST_CASE("A payout leaves the reserve of a follower who has withdrawn nearly everything") {
  check_seeds(plans_with_accounting_kind, {951161});
}

TEST_CASE("Plans cope with a part in debt, a foreign short, and a fraction that a fee in the coin has left") {
  check_seeds(plans_with_accounting_kind, {820021, 820084, 820316});
}

TEST_CASE("The yearly export keeps the shares that another subscription bought before a late split was booked") {
  check_seeds(plans_with_accounting_kind, {820561});
}

TEST_CASE("A payout is made although another part has bought its currency on credit") {
  check_seeds(plans_with_accounting_kind, {841682});
}

TEST_CASE("A flat or leveraged part converts enough foreign cash for its share of a payout") {
  check_seeds(plans_with_accounting_kind, {892624, 893261});
}

TEST_CASE("A rebalance sizes a position that has outlasted its exit by its own stop ratio") {
  check_seeds(plans_with_accounting_kind, {893673});
}

TEST_CASE("A rebalance takes the surplus of a part that a returning investor had left") {
  check_seeds(plans_with_accounting_kind, {895548});
}

TEST_CASE("A return includes the fractions of a cent that several performance fees have left") {
  check_seeds(plans_with_accounting_kind, {895905});
}

TEST_CASE("A group whose stop ratios have varied does not keep another part above its weight after a payout") {
  check_seeds(plans_with_accounting_kind, {860044});
}

TEST_CASE("A fraction of a lot does not move to a flat member of a group, where it would start an entry") {
  check_seeds(plans_with_accounting_kind, {896627});
}

TEST_CASE("Subscriptions outside the plan do not enlarge a group's sale after a payout") {
  check_seeds(plans_with_accounting_kind, {896998});
}

TEST_CASE("A part buys with its own idle capital although another part lacks the fee of its sale") {
  check_seeds(plans_with_accounting_kind, {898919});
}

TEST_CASE("A payout leaves a part that writes options within the strike of one contract") {
  check_seeds(plans_with_accounting_kind, {931105});
}

TEST_CASE("A payout is not taken from the free cash that covers the debt of a dropped part") {
  check_seeds(plans_with_accounting_kind, {931392});
}

TEST_CASE("A fee that a rebalance collects does not lift the part that owed it above its weight") {
  check_seeds(plans_with_accounting_kind, {899067});
}

TEST_CASE("A rebalance converts enough if foreign cash covers the margin of a short position") {
  check_seeds(plans_with_accounting_kind, {28});
}

TEST_CASE("An exit at a spot venue ends if short fractions add up to a lot") { check_seeds(lot_moves_kind, {896192}); }

TEST_CASE("A roll back into the old contract ends the exit of the first roll") { check_seeds(lot_moves_kind, {930378}); }

TEST_CASE("A rebalance enters after a flatten for a held part with dust, and for a part that joins the plan again") {
  check_seeds(lot_moves_kind, {940644, 941104, 1100300});
}

TEST_CASE("The checks of plans allow for an unpaid dividend, and for a ceiling on a new subscription's risk") {
  check_seeds(lot_moves_kind, {920113, 920618});
}

TEST_CASE("Both sides share a posting if a correction has made its accruals cancel out") {
  check_seeds(lot_moves_kind, {1000233});
}

TEST_CASE("An open exit also sells the shares that a spin-off delivers") { check_seeds(plans_with_accounting_kind, {1251227}); }

TEST_CASE("The check of a deposit keeps its starting equities if one part passes its remainder to another") {
  check_seeds(plans_with_accounting_kind, {1250473});
}

TEST_CASE("A held part that an operator has moved to another contract takes no signal") {
  check_seeds(lot_moves_kind, {1250922});
}

TEST_CASE("An unconfirmed price jump does not restart the payouts that missing cash has stopped") {
  check_seeds(distant_stops_kind, {1251986});
}

TEST_CASE("Purchases end although each commission causes another drawdown halt") { check_seeds(lot_moves_kind, {1261635}); }

TEST_CASE("A surplus that equals a payout is recorded as a deposit, although its drift also has a reported fee") {
  check_seeds(close_outs_kind, {1280154});
}

TEST_CASE("The size after a rebalance allows for the coins that paid other investors' commissions") {
  check_seeds(lot_moves_kind, {1290127});
}

TEST_CASE("A rebalance moves lots to a held part whose flatten has left dust") { check_seeds(lot_moves_kind, {1330176}); }

TEST_CASE("Fractions that complete a lot during an entry leave it its stop ratio") {
  check_seeds(plans_with_faults_kind, {1400019});
}

TEST_CASE("A rebalance may sell another holder's fraction, at no cost to them") { check_seeds(savings_kind, {1410131}); }

TEST_CASE("A sale for a fee leaves an overdraft to the dividend that will repay it") { check_seeds(savings_kind, {1410562}); }

TEST_CASE("Unassigned income does not lower the hold for an unassigned cost") { check_seeds(faults_kind, {1420125, 1420319}); }

TEST_CASE("A pending deposit's loss at the price of a payout's sale is held back") {
  check_seeds(manual_bookings_kind, {1420992});
}

TEST_CASE("A payout first reduces a position to its lowered leverage limit") { check_seeds(lot_moves_kind, {1420371}); }

TEST_CASE("A withdrawal ends an entry that waits for its reversal's exit, although its quote has arrived") {
  check_seeds(lot_moves_kind, {1420418});
}

TEST_CASE("A drift that shrinks without a price holds back the value of its change") { check_seeds(close_outs_kind, {1420732}); }

TEST_CASE("A reversal's exit does not become an entry after a stop has closed the position") {
  check_seeds(distant_stops_kind, {1430022});
}

TEST_CASE("Missing cash stays held back in full if an average price moves it by less than a cent") {
  check_seeds(faults_kind, {1440026});
}

TEST_CASE("A fill that has become a drift does not count for the drawdown") { check_seeds(distant_stops_kind, {1440317}); }

TEST_CASE("A closing settles a fraction that a reversal has made short") {
  check_seeds(savings_kind, {1440084, 1440233, 1440289});
}

TEST_CASE("A fraction that a split makes a whole lot is sold") { check_seeds(savings_kind, {1440286, 1440306}); }

TEST_CASE("A debt in a foreign currency is rounded up where it is held back") { check_seeds(accounting_kind, {1460177}); }

TEST_CASE("A part lends out a deposit's share that is not worth the minimum commission") {
  check_seeds(commissions_kind, {1460324});
}

TEST_CASE("A lot that a rebalance completes from fractions, in order to sell it, takes no slot") {
  check_seeds(plans_with_accounting_kind, {1460251});
}

TEST_CASE("An undone delisting leaves the same equity although it let deferred fees be charged") {
  check_seeds(accounting_kind, {1470349});
}

TEST_CASE("A lot that a payout has completed from fractions is sold, even if the payout does not need it") {
  check_seeds(commissions_kind, {1470247});
}

TEST_CASE("A lot that is completed from fractions takes the stop ratio of the latest signal") {
  check_seeds(lot_moves_kind, {1470220});
}
