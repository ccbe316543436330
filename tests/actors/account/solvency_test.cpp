// Tests of withdrawals while an investor's equity is uncertain, for example during a drift (reconciliation break).
#include "tests/actors/account/pooled_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// Ann holds 50 at 100 on a capital of 1,000. At 70 her equity is -500.
struct LeveragedAnn : PooledAccount {
  explicit LeveragedAnn(const char* guarantor = nullptr) : PooledAccount(guarantor) {
    deposit("bob", 3'000);
    deposit("cy", 1'000);
    join("ann", 1'000, 5);
    signal("ann", 1);
    REQUIRE(of("ann").position == Quantity::whole(50));
  }
};

}  // namespace

TEST_CASE("A withdrawal under way waits for a liquidation, and then pays what is left") {
  LeveragedAnn account;
  account.broker_fills = false;
  REQUIRE(account.withdraw("ann", "600", true).empty());
  const ClientOrderId sale = account.rig.venue.open_orders().at(0);
  account.broker_trades(-50, 82);
  account.submit(account.rig.venue.cancel(sale, account.rig.now));
  account.rig.advance(300 * ns_per_s);
  account.settle();
  CHECK(account.rig.all<WithdrawalSettled>().empty());
  CHECK(account.rig.last<PayoutHeld>().rule == payout_rule::drift_open);
  CHECK(account.alerts("WITHDRAWAL_WAITING") == 1);

  SECTION("It is paid once the loss is assigned") {
    REQUIRE(account.assign("ann", Price::whole(82)).empty());
    CHECK(account.paid("ann") == Money::whole(100));
  }
  SECTION("It can be cancelled, and a retry of that cancels nothing else") {
    const CancelWithdrawal cancel{account.key(), InvestorId("ann")};
    CHECK(account.submit(cancel).empty());
    CHECK(account.submit(cancel).empty());
    CHECK(account.submit(CancelWithdrawal{account.key(), InvestorId("ann")}) == "NO_WITHDRAWAL");
    account.assign("ann", Price::whole(82));
    CHECK(account.paid("ann") == Money{});
    CHECK(account.treasury().payouts.empty());
  }
  account.check_replay();
}

TEST_CASE(
    "A position drift blocks its holders' withdrawals, and limits the others' only by the loss that the holders cannot cover") {
  LeveragedAnn account;
  SECTION("The holder's equity covers the loss") {
    account.broker_trades(-50, 90);
    CHECK(account.withdraw("ann", "1", true) == "DRIFT_OPEN");
    CHECK(account.withdraw("bob", "3000").empty());
  }
  SECTION("The holder's equity does not cover the loss") {
    account.broker_trades(-50, 70);
    CHECK(account.withdraw("bob", "2500.01") == "FUNDS_HELD_BACK");
    CHECK(account.withdraw("bob", "2500").empty());
  }
}

TEST_CASE("A trade without a price does not hide the loss of a liquidation that it offsets") {
  LeveragedAnn account;
  const auto buy_unreported = [&](std::int64_t quantity) {
    account.rig.venue.trade_behind_our_back(account.product, Quantity::whole(quantity));
    account.reconcile();
  };
  SECTION("It follows the liquidation in small steps") {
    account.broker_trades(-50, 70);
    for (int step = 0; step < 7; ++step) buy_unreported(7);
    CHECK(account.solvency("bob").available == Money::whole(2'500));
  }
  SECTION("It comes first") {
    buy_unreported(49);
    account.broker_trades(-50, 70);
  }
  REQUIRE(account.rig.last<DriftDetected>().difference == Quantity::whole(-1));
  CHECK(account.withdraw("bob", "2500.01") == "FUNDS_HELD_BACK");
  account.check_replay();
}

TEST_CASE("The loss of two offsetting external trades remains as an unassigned cost") {
  LeveragedAnn account;
  account.broker_trades(-50, 90);
  account.broker_trades(50, 95);
  CHECK(account.rig.last<DriftDetected>().amount == Money::whole(-250));
  CHECK(account.solvency("ann").held_back() == Money::whole(250));
}

TEST_CASE("A position that is assigned at another price than the broker's leaves the difference as a cost") {
  LeveragedAnn account;
  account.broker_trades(-50, 85);
  REQUIRE(account.assign("ann", Price::whole(100)).empty());
  CHECK(account.rig.last<DriftDetected>().amount == Money::whole(-750));
  CHECK(account.solvency("ann").available == Money::whole(250));
}

TEST_CASE("Nothing is paid after a restore or an unknown trade in the broker's records, until a reconciliation completes") {
  LeveragedAnn account;
  account.broker_responds = false;
  SECTION("A restore") { account.submit(ShardStarted{"node", "test", account.rig.now, 1, newest_rules}); }
  SECTION("An unknown trade") {
    account.submit(ReportMismatched{ClientOrderId("o"), ExecutionId("e"), RuleId("ORPHAN"), "sold", account.product});
  }
  account.withdraw("bob", "100");
  CHECK(account.rig.last<PayoutHeld>().rule == payout_rule::reconciliation_pending);
  CHECK(account.paid("bob") == Money{});
  account.broker_responds = true;
  account.submit(account.rig.venue.state(account.rig.last<VenueStateRequested>(), account.rig.now));
  CHECK(account.paid("bob") == Money::whole(100));
}

TEST_CASE("An unassigned cost is withheld from the withdrawals of the product's holders, even after they have sold") {
  PooledAccount account;
  account.deposit("bob", 1'000);
  account.join("ann", 1'000);
  account.signal("ann", 1);
  account.broker_books("-50", "funding");
  account.price("100");
  account.signal("ann", 0);
  CHECK(account.withdraw("bob", "1000").empty());
  CHECK(account.withdraw("ann", "1000", true).empty());
  CHECK(account.paid("ann") == Money::whole(950));
  CHECK(account.withdraw("ann", "1", true) == "FUNDS_HELD_BACK");
  account.assign("ann");
  CHECK(account.solvency("ann").equity == Money{});
}

TEST_CASE("Income of a later holder does not reduce the amount withheld for an unassigned cost") {
  PooledAccount account;
  account.join("ann", 1'000);
  account.join("bob", 1'000);
  account.signal("ann", 1);
  account.broker_books("-100", "funding");
  account.signal("ann", 0);
  account.signal("bob", 1);
  account.broker_books("90", "dividend");
  CHECK(account.solvency("ann").held_back() == Money::whole(100));
}

TEST_CASE("A short's part of an unassigned dividend is held back, and can be assigned with positive and negative shares") {
  PooledAccount account;
  account.join("ann", 4'000);
  account.join("cy", 1'500);
  account.signal("ann", 1);
  account.signal("cy", -1);
  account.broker_books("12.5", "dividend");
  CHECK(account.solvency("cy").held_back() == Money::parse("7.5"));
  CHECK(account.solvency("ann").held_back() == Money{});

  ResolveDrift command = account.resolution();
  command.shares = {{SubscriptionId("ann"), {}, Money::whole(20)}, {SubscriptionId("cy"), {}, Money::whole(-7)}};
  CHECK(account.submit(command) == "RESOLUTION_REFUSED");
  command.shares[1].amount = Money::parse("-7.5");
  CHECK(account.submit(command).empty());
  CHECK(account.solvency("ann").available == Money::whole(4'020));
  CHECK(account.solvency("cy").available == Money::parse("1492.5"));
  account.check_replay();
}

TEST_CASE("Funding that is reported after positions have changed holds back all of its holders' equity") {
  PooledAccount account;
  account.deposit("bob", 100);
  account.join("ann", 10'000);
  account.join("cy", 9'000);
  account.signal("ann", 1);
  account.signal("cy", -1);
  const Time charged_at = account.rig.now;
  account.price("100");
  account.signal("cy", 0);
  account.submit(VenueFactReported{ExecutionId("f"), {}, account.product, {}, {}, Money::whole(-10), "", "funding", charged_at});
  CHECK(account.solvency("ann").available == Money{});
  CHECK(account.solvency("bob").held_back() == Money{});
}

TEST_CASE("A fee and a signed payment in one drift are both held back") {
  PooledAccount account;
  account.join("ann", 1'000);
  account.join("cy", 2'000);
  account.signal("ann", 1);
  account.signal("cy", -1);
  account.broker_books("-30", "borrow fee");
  account.broker_books("-5", "dividend");
  CHECK(account.solvency("cy").held_back() == Money::whole(40));
}

TEST_CASE("A foreign currency cost is held back at its price or estimate, and blocks its payers' withdrawals if it has neither") {
  PooledAccount account;
  account.deposit("bob", 100);
  account.join("ann", 1'000);
  SECTION("A trade's fee is estimated at 1 % of the trade") {
    account.broker_fills = false;
    account.signal("ann", 1);
    const auto trade =
        account.rig.venue.fill(account.rig.venue.open_orders().at(0), Quantity::whole(10), Price::whole(100), 1, account.rig.now);
    account.submit(TradeReported{trade.execution, trade, {}, "BNB", Money::parse("0.002")});
    CHECK(account.solvency("ann").held_back() == Money::whole(10));
    account.submit(MarkCaptured{ProductId("BNB-USD"), Price::whole(600), "test", account.rig.now, {}});
    CHECK(account.solvency("ann").held_back() == Money::parse("1.2"));
  }
  SECTION("Another cost has no estimate") {
    account.signal("ann", 1);
    account.broker_books("-3", "custody", "EUR");
    CHECK(account.withdraw("ann", "1", true) == "COST_UNPRICED");
  }
  CHECK(account.withdraw("bob", "100").empty());
}

TEST_CASE("After a price jump, a holder's withdrawal sells and pays nothing until the broker or an operator confirms") {
  PooledAccount account;
  account.deposit("bob", 100'000);
  account.join("ann", 1'000);
  account.signal("ann", 1);
  account.broker_responds = false;
  account.price("150");
  CHECK(account.withdraw("bob", "1").empty());
  CHECK(account.paid("bob") == Money::whole(1));
  const WithdrawFunds withdrawal{account.key(), InvestorId("ann"), Money::whole(5'000), true};
  CHECK(account.submit(withdrawal).empty());
  CHECK(account.submit(withdrawal).empty());  // a retry
  CHECK(account.rig.last<VenueStateRequested>().cause == "withdrawal");
  CHECK(account.of("ann").position == Quantity::whole(10));
  CHECK(account.paid("ann") == Money{});

  const auto broker_responds = [&] {
    account.broker_responds = true;
    account.submit(account.rig.venue.state(account.rig.last<VenueStateRequested>(), account.rig.now));
  };
  SECTION("The broker confirms the position, and the payout uses the price of that time") {
    account.price("140");
    broker_responds();
    CHECK(account.paid("ann") == Money::whole(1'400));
  }
  SECTION("An operator confirms the price") {
    const ConfirmPrice confirm{account.key(), OperatorId("ada"), account.product};
    CHECK(account.submit(confirm).empty());
    CHECK(account.paid("ann") == Money::whole(1'500));
    CHECK(account.submit(confirm).empty());
    CHECK(account.submit(ConfirmPrice{account.key(), OperatorId("ada"), account.product}) == "NO_PRICE_JUMP");
  }
  SECTION("It was a reverse split") {
    account.rig.venue.trade_behind_our_back(account.product, Quantity::whole(-4));
    broker_responds();
    CHECK(account.paid("ann") == Money{});
    account.assign("ann", Price{});
    CHECK(account.paid("ann") == Money::whole(900));
  }
  account.check_replay();
}

TEST_CASE("A small price move does not delay a withdrawal") {
  PooledAccount account;
  account.join("ann", 1'000);
  account.signal("ann", 1);
  account.broker_responds = false;
  account.price("149.99");
  account.withdraw("ann", "100", true);
  CHECK(account.paid("ann") == Money::whole(100));
}

TEST_CASE("Negative equity is alerted at the price that causes it, and ends with a deposit or a recovery") {
  LeveragedAnn account;
  account.price("80");
  CHECK(account.alerts("NEGATIVE_EQUITY") == 0);
  account.price("79.99");
  account.price("70");
  CHECK(account.alerts("NEGATIVE_EQUITY") == 1);
  CHECK(account.rig.last<ShortfallUpdated>().amount == Money::parse("0.5"));
  SECTION("A deposit") { account.deposit("ann", 500); }
  SECTION("A recovery") { account.price("80"); }
  CHECK(account.alerts("SHORTFALL_COVERED") == 1);
  CHECK(account.withdraw("bob", "3000").empty());
  account.check_replay();
}

TEST_CASE("A shortfall is borne pro rata, and neither withdrawing first nor depositing later changes the shares") {
  LeveragedAnn account;
  account.price("70");
  account.signal("ann", 0);
  CHECK(account.withdraw("bob", "2625.01") == "FUNDS_HELD_BACK");
  CHECK(account.withdraw("bob", "2625").empty());
  CHECK(account.withdraw("bob", "0.01") == "FUNDS_HELD_BACK");
  account.deposit("dee", 5'000);
  CHECK(account.solvency("dee").held_back() == Money{});
  CHECK(account.solvency("cy").shortfall_share == Money::whole(125));
}

TEST_CASE("A guarantor bears a shortfall first") {
  LeveragedAnn account("cy");
  account.price("70");
  account.signal("ann", 0);
  CHECK(account.solvency("cy").available == Money::whole(500));
  CHECK(account.solvency("bob").held_back() == Money{});
  account.broker_books("-800", "penalty");
  account.assign("ann");
  CHECK(account.solvency("cy").available == Money{});
  CHECK(account.solvency("bob").shortfall_share == Money::whole(300));
}

TEST_CASE("An investor cannot trade with money that covers their own debt") {
  LeveragedAnn account;
  account.deposit("ann", 200);
  AddSubscription second = account.subscription("ann-2", 200);
  second.investor = InvestorId("ann");
  REQUIRE(account.submit(second).empty());
  account.price("70");
  account.signal("ann", 0);
  account.signal("ann-2", 1);
  CHECK(account.of("ann-2").position == Quantity{});
  CHECK(account.rig.last<IntentReleased>().rule == RuleId("VC_EXHAUSTED"));

  const auto allot = [&](const char* name, std::int64_t amount) {
    return account.submit(AllotCapital{account.key(), InvestorId("ann"), SubscriptionId(name), Money::whole(amount)});
  };
  account.deposit("ann", 100);
  CHECK(allot("ann-2", 1) == "SHORTFALL_OPEN");
  CHECK(allot("ann", 100).empty());
  account.deposit("ann", 500);
  CHECK(allot("ann-2", 101) == "INSUFFICIENT_CASH");
  CHECK(allot("ann-2", 100).empty());
  CHECK(allot("ann", 400).empty());
  account.signal("ann-2", 1);
  CHECK(account.of("ann-2").position == Quantity::whole(4));
}

TEST_CASE("Missing cash fails the reconciliation and stops all withdrawals until it is explained") {
  PooledAccount account;
  account.deposit("ann", 1'000);
  account.deposit("bob", 1'000);
  account.balance = Money::whole(2'000);
  REQUIRE(account.reconcile());
  account.balance = Money::whole(1'700);
  CHECK_FALSE(account.reconcile());
  CHECK(account.rig.last<ReconciliationCompleted>().cash->missing == Money::whole(300));
  CHECK(account.withdraw("bob", "1") == "CASH_MISSING");

  account.deposit("cy", 500);  // this deposit reaches the broker, so the difference remains
  account.balance = Money::whole(2'200);
  CHECK_FALSE(account.reconcile());
  CHECK(account.alerts("CASH_MISSING") == 1);

  SECTION("The money comes back") {
    account.balance = Money::whole(2'500);
    CHECK(account.reconcile());
  }
  SECTION("An operator assigns the loss") {
    ResolveDrift command = account.resolution();
    command.investor = InvestorId("ann");
    CHECK(account.submit(command).empty());
    CHECK(account.rig.last<ReconciliationCompleted>().clean);
  }
  SECTION("The broker reports a charge, which is then only held back") {
    account.submit(VenueFactReported{ExecutionId("f"), {}, {}, {}, {}, Money::whole(-300), "", "data fee", account.rig.now});
    CHECK(account.rig.last<ReconciliationCompleted>().clean);
    CHECK(account.solvency("bob").held_back() == Money::whole(300));
  }
  CHECK(account.withdraw("bob", "700").empty());
  account.check_replay();
}

TEST_CASE("Transfers in transit do not fail a reconciliation, and a deposit cannot be withdrawn before it arrives") {
  PooledAccount account;
  account.deposit("bob", 1'000);
  account.balance = Money::whole(1'000);
  REQUIRE(account.reconcile());
  account.deposit("ann", 500);
  CHECK(account.reconcile());
  CHECK(account.withdraw("ann", "1") == "FUNDS_HELD_BACK");
  SECTION("It arrives, and a withdrawal has not left yet") {
    CHECK(account.withdraw("bob", "1000").empty());
    account.balance = Money::whole(1'500);
    CHECK(account.reconcile());
    CHECK(account.withdraw("ann", "500").empty());
  }
  SECTION("Its age changes nothing") {
    account.rig.advance(default_cash_transit_ms * ns_per_ms);
    CHECK(account.reconcile());
    CHECK(account.withdraw("ann", "1") == "FUNDS_HELD_BACK");
  }
}

TEST_CASE("A deposit that the broker had before it was recorded is not in transit") {
  PooledAccount account;
  account.balance = Money::whole(1'000);
  REQUIRE(account.reconcile());
  account.deposit("ann", 1'000);
  REQUIRE(account.reconcile());
  account.balance = Money::whole(100);
  CHECK_FALSE(account.reconcile());
}

TEST_CASE("A transfer that is recorded while the broker's balance is awaited causes no drift") {
  PooledAccount account;
  account.deposit("ann", 1'000);
  account.balance = Money::whole(1'000);
  account.reconcile();
  account.broker_responds = false;
  account.submit(RequestReconciliation{account.key(), "operator"});
  VenueStateReported response = account.rig.venue.state(account.rig.last<VenueStateRequested>(), account.rig.now);
  response.cash = Money::whole(1'000);
  account.deposit("ann", 400);
  account.balance = Money::whole(1'400);
  account.broker_responds = true;
  account.submit(response);
  CHECK(account.rig.all<DriftDetected>().empty());
  CHECK(account.rig.last<ReconciliationCompleted>().cash == CashCheck{});
}

TEST_CASE("A withdrawal that cancels an entry order gets the cash that the order had reserved") {
  PooledAccount account;
  account.join("ann", 1'000);
  account.broker_fills = false;
  account.signal("ann", 1);
  account.withdraw("ann", "1000", true);
  CHECK(account.paid("ann") == Money::whole(1'000));
}

TEST_CASE("A resubmitted entry is reduced to fit its leverage limit at the new price") {
  PooledAccount account;
  account.submit(VenuePermissionsReported{{}, true, GENERATE(true, false)});
  account.join("ann", 10'000);
  account.deposit("bob", 10'000);
  AddSubscription follower = account.subscription("bob", 10'000);
  follower.source = SignalSourceId("ann");
  account.submit(follower);
  account.broker_fills = false;
  account.signal("ann", 1);
  account.price("110");
  account.signal("ann", 1);
  account.submit(HaltTrading{account.key(), OperatorId("ada"), "test", {ScopeKind::investor, Symbol("bob")}});
  CHECK(account.rig.last<IntentCreated>().open == Quantity::whole(90));
}

TEST_CASE("Nothing is paid while the reconciliation is stopped, nor before its queued reports are processed") {
  LeveragedAnn account;
  const EntityRef reconciliation{EntityKind::reconciliation, account.rig.shard()};
  account.rig.host().on_fault(
      [&](const EntityRef& entity, Offset, std::uint32_t) { return entity == reconciliation ? "x" : ""; });
  account.broker_trades(-50, 70);
  CHECK(account.withdraw("bob", "3000") == "ENTITY_STOPPED");
  account.rig.host().on_fault(nullptr);
  account.submit(EntityResumed{account.key(), OperatorId("ada"), reconciliation});
  account.withdraw("bob", "3000", true);
  CHECK(account.paid("bob") == Money::whole(2'500));
}

TEST_CASE("At a venue without shorts and credit, a subscription uses only its own cash and coins") {
  PooledAccount account;
  account.join("ann", 10'000, 5);
  account.submit(VenuePermissionsReported{{}, false, false});
  account.join("bob", 10'000);
  account.signal("ann", 1);
  CHECK(account.of("ann").position == Quantity::whole(99));
  const auto release = [&](const char* amount) {
    return account.submit(ReleaseCapital{account.key(), InvestorId("ann"), SubscriptionId("ann"), Money::parse(amount)});
  };
  CHECK(release("100.01") == "INSUFFICIENT_FREE_CASH");
  CHECK(release("100").empty());

  account.signal("bob", -1);
  CHECK(account.rig.last<IntentReleased>().rule == RuleId("SHORT_NOT_ALLOWED"));
  CHECK(account.rig.venue.position(account.product) == Quantity::whole(99));
  account.signal("ann", -1);  // closes the long
  CHECK(account.rig.venue.position(account.product) == Quantity{});

  account.submit(VenuePermissionsReported{{}, true, true});
  account.signal("bob", -1);
  CHECK(account.of("bob").position == Quantity::whole(-100));
  account.check_replay();
}
