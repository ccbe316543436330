// Tests of a plan's trades while the broker process is in a dry run.
#include "tests/actors/treasury/plans/held_account.hpp"

using namespace tally;
using account::HeldAccount;

TEST_CASE("Deposits of a dry run are invested when it ends, and raise no alert while they wait") {
  HeldAccount account;
  account.change({account.holding("F", "0.4"), account.holding("US", "0.4"), account.part("A", "0.2")});
  const bool was_live = GENERATE(false, true);
  if (was_live) account.add("bob", 5'000);
  account.restart_broker(true);
  was_live ? account.deposit(5'000) : account.add("bob", 10'000);
  for (const char* name : {"cy", "di", "ed", "flo"}) account.add(name, 1'000);
  account.restart_broker(true);
  const std::size_t refused = account.orders();
  account.run(RequestReconciliation{account.key(), "schedule"});
  account.pass(600);
  CHECK(account.orders() == refused);
  CHECK(account.rig.all<AlertTriggered>().empty());

  account.restart_broker(false);
  CHECK(account.holds() == "40 F, 80 US, 20 A, 0 free");
  CHECK(account.holds("flo") == "4 F, 8 US, 2 A, 0 free");
  account.check_settled();
}

TEST_CASE("A group's purchase waits for the end of a dry run") {
  HeldAccount account;
  account.change({account.rotation("1")});
  account.restart_broker(true);
  account.add("bob", 10'000);
  account.restart_broker(false);
  account.pass(5);
  CHECK(account.holds() == "50 B, 0 free");
}

TEST_CASE("A rebalance of a dry run is completed when it ends") {
  HeldAccount account;
  account.add("bob", 10'000);
  account.restart_broker(true);
  account.change({account.holding("F", "0.1"), account.holding("G", "0.6"), account.holding("H", "0.3")});
  account.rebalance();
  account.pass(600);
  account.restart_broker(false);
  CHECK(account.holds() == "10 F, 60 G, 30 H, 0 free");
  account.check_settled();
}

TEST_CASE("A withdrawal during a dry run waits for the approval, and is paid in full") {
  HeldAccount account;
  account.add("bob", 10'000);
  account.restart_broker(true);
  account.take_out("8000");
  account.pass(600);
  CHECK(account.rig.all<WithdrawalSettled>().empty());
  account.restart_broker(false);
  account.pass(600);
  CHECK(account.paid() == "8000");
}
