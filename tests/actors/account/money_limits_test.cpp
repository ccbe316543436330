// Edge cases of margin, withdrawals and loss limits that random account histories rarely reach: refusals, bounds and rounding.
#include "actors/rules/capital.hpp"
#include "actors/investor/investor.hpp"
#include "tests/actors/account/pooled_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// Adds a subscription of Ann's with a capital of 1,000, and buys at 100.
void ann_buys(PooledAccount& account, const char* name, std::int64_t leverage, std::optional<Money> loss_limit = {}) {
  account.deposit("ann", 1'000);
  AddSubscription add = account.subscription(name, 1'000, leverage);
  add.investor = InvestorId("ann");
  add.loss_limit = loss_limit;
  REQUIRE(account.submit(add).empty());
  account.signal(name, 1);
}

}  // namespace

TEST_CASE("Margin is rounded up, and free cash is never negative") {
  const Money third = margin(Quantity::whole(1), Price::whole(100), 1, Ratio::whole(3));
  CHECK(third == Money::parse("33.333333333333333334"));
  CHECK(free_cash(Stake{Money::whole(-5), {}, 1}, {}, Price::whole(100), Ratio::whole(1)) == Money{});
}

TEST_CASE("A subscription with too much leverage or with another investor's name leaves no trace") {
  PooledAccount account;
  account.deposit("ann", 1'000);
  CHECK(account.submit(account.subscription("ann", 1'000, 10'001)) == "TERMS_OUT_OF_RANGE");
  AddSubscription taken = account.subscription("ann", 1'000);
  taken.name_taken = true;
  CHECK(account.submit(taken) == "SUBSCRIPTION_TAKEN");
  CHECK(account.rig.state<Investor>("ann").holdings.empty());
  CHECK(account.submit(account.subscription("ann", 1'000, 10'000)).empty());
}

TEST_CASE("A withdrawal cannot be cancelled while it reduces a position") {
  PooledAccount account;
  ann_buys(account, "ann", 1);
  account.broker_fills = false;
  REQUIRE(account.withdraw("ann", "300", true).empty());
  CHECK(account.submit(CancelWithdrawal{account.key(), InvestorId("ann")}) == "WITHDRAWAL_IN_PROGRESS");
  account.broker_fills = true;
  account.settle();
  CHECK(account.paid("ann") == Money::whole(300));
}

TEST_CASE("Loss limits that are reached during another withdrawal are all paid after it") {
  PooledAccount account;
  account.deposit("ann", 200);
  ann_buys(account, "first", 1, Money::whole(900));
  ann_buys(account, "second", 1, Money::whole(900));
  account.broker_responds = false;
  account.price("150");
  REQUIRE(account.withdraw("ann", "200").empty());
  account.price("80");
  REQUIRE(account.rig.all<LossLimitClosed>().size() == 2);
  account.submit(ConfirmPrice{account.key(), OperatorId("ada"), account.product});
  CHECK(account.paid("ann") == Money::whole(1'800));
}

TEST_CASE("A loss limit releases cash only after its position is closed, and only in whole minimum units") {
  PooledAccount account;
  ann_buys(account, "ann", 1, Money::whole(900));
  account.broker_fills = false;
  account.price("85");
  account.submit(account.rig.venue.cancel(account.rig.venue.open_orders().at(0), account.rig.now));
  account.broker_books("-10.005", "funding");
  REQUIRE(account.assign("ann").empty());
  CHECK(account.rig.all<LossLimitClosed>().empty());

  account.broker_fills = true;
  account.price("85");
  CHECK(account.paid("ann") == Money::parse("839.99"));
  CHECK(account.of("ann").cash == Money::parse("0.005"));
}

TEST_CASE("An entry that was cancelled for another investor is not ordered again if its own investor is insolvent") {
  const bool insolvent = GENERATE(true, false);
  PooledAccount account;
  ann_buys(account, "leveraged", 10);
  account.deposit("bob", 10'000);
  AddSubscription follower = account.subscription("bob", 10'000);
  follower.source = SignalSourceId("ann");
  REQUIRE(account.submit(follower).empty());
  account.broker_fills = false;
  ann_buys(account, "ann", 1);

  account.price(insolvent ? "75" : "95");
  account.submit(HaltTrading{account.key(), OperatorId("ada"), "test", {ScopeKind::investor, Symbol("bob")}});
  account.broker_fills = true;
  account.settle();
  CHECK(account.of("ann").position == Quantity::whole(insolvent ? 0 : 10));
}

TEST_CASE("A roll reopens only a position that it closed itself") {
  const bool closed_before = GENERATE(true, false);
  PooledAccount account;
  ann_buys(account, "ann", 1);
  if (closed_before) account.signal("ann", 0);
  for (const Direction direction : {Direction{0}, Direction{1}})
    account.submit(SendSignal{account.key(), SignalSourceId("ann"), account.product, direction, Ratio::parse("0.001"), true});
  CHECK(account.of("ann").position == Quantity::whole(closed_before ? 0 : 10));
}

TEST_CASE("Income in another currency is rounded down when it is assigned") {
  PooledAccount account;
  account.join("ann", 1'000);
  account.broker_books("0.000000000000000003", "rebate", "BNB");
  REQUIRE(account.assign("ann", Price::parse("0.5")).empty());
  CHECK(account.rig.last<DriftResolved>().amount == Money::from_units(1));
}

TEST_CASE("A withdrawal above the largest supported amount is denied") {
  PooledAccount account;
  account.deposit("ann", 1'000);
  CHECK(account.submit(WithdrawFunds{account.key(), InvestorId("ann"), Investor::amount_max + one_cent, true}) ==
        "AMOUNT_TOO_LARGE");
  CHECK(account.paid("ann") == Money{});
}

TEST_CASE("A withdrawal from free cash sells no position, even if that cash has shrunk while it waited") {
  PooledAccount account;
  account.deposit("ann", 500);
  ann_buys(account, "ann", 1);
  account.broker_responds = false;
  account.price("150");
  REQUIRE(account.withdraw("ann", "500").empty());
  account.broker_books("-200", "custody");
  ResolveDrift command = account.resolution();
  command.investor = InvestorId("ann");
  REQUIRE(account.submit(command).empty());
  account.submit(ConfirmPrice{account.key(), OperatorId("ada"), account.product});
  CHECK(account.paid("ann") == Money::whole(300));
  CHECK(account.of("ann").position == Quantity::whole(10));
}
