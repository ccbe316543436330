// Tests of a subscription's loss limit, from the triggering price to the payout.
#include "tests/actors/account/pooled_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// Ann has 500 in free cash, and 1,000 in a subscription that is closed and paid out if its equity falls below 900.
struct LimitedAnn : PooledAccount {
  LimitedAnn() {
    deposit("ann", 1'500);
    AddSubscription add = subscription("ann", 1'000);
    add.loss_limit = Money::whole(900);
    REQUIRE(submit(add).empty());
    REQUIRE(submit(add).empty());  // a retry
  }
  std::string set_limit(std::optional<Money> level) {
    ChangeSubscription command = change("ann", {SubscriptionField::loss_limit});
    command.loss_limit = level;
    command.by_investor = true;
    return submit(command);
  }
};

}  // namespace

TEST_CASE("A loss limit closes, deactivates and withdraws the subscription at the first price below it") {
  LimitedAnn account;
  const bool is_long = GENERATE(true, false);
  account.signal("ann", is_long ? 1 : -1);
  account.price(is_long ? "90" : "110");
  CHECK(account.rig.all<LossLimitReached>().empty());
  account.price(is_long ? "89" : "111");
  CHECK(account.of("ann").position == Quantity{});
  CHECK(account.rig.last<IntentCreated>().reason == IntentReason::withdrawal);
  CHECK_FALSE(account.rig.last<SubscriptionUpdated>().terms.active);
  CHECK(account.paid("ann") == Money::whole(890));
  CHECK(account.rig.state<Investor>("ann").unallotted == Money::whole(500));
  CHECK(account.alerts("LOSS_LIMIT_REACHED") == 1);

  ChangeSubscription reactivation = account.change("ann", {SubscriptionField::active});
  reactivation.by_investor = true;
  CHECK(account.submit(reactivation).empty());
  CHECK_FALSE(account.of("ann").loss_limit);
  account.check_replay();
}

TEST_CASE("No signal interrupts the exit of a loss limit, and a rejected exit is retried") {
  LimitedAnn account;
  account.signal("ann", 1);
  account.broker_fills = false;
  account.price("85");
  account.signal("ann", 1);
  account.submit(account.rig.venue.cancel(account.rig.venue.open_orders().at(0), account.rig.now));
  CHECK(account.paid("ann") == Money{});
  account.broker_fills = true;
  account.price("80");
  account.price("80");
  CHECK(account.of("ann").position == Quantity{});
  CHECK(account.paid("ann") == Money::whole(800));
}

TEST_CASE("A loss limit closes the position at once, while its payout may wait") {
  LimitedAnn account;
  account.signal("ann", 1);
  account.broker_responds = false;
  account.price("60");
  CHECK(account.of("ann").position == Quantity{});
  CHECK(account.paid("ann") == Money{});
  account.submit(ConfirmPrice{account.key(), OperatorId("ada"), account.product});
  CHECK(account.paid("ann") == Money::whole(600));
}

TEST_CASE("A loss limit's payout follows a withdrawal that was already open") {
  LimitedAnn account;
  account.signal("ann", 1);
  account.broker_responds = false;
  account.price("150");
  REQUIRE(account.withdraw("ann", "200").empty());
  account.price("80");
  CHECK(account.paid("ann") == Money{});
  account.submit(ConfirmPrice{account.key(), OperatorId("ada"), account.product});
  CHECK(account.rig.all<WithdrawalSettled>().size() == 2);
  CHECK(account.paid("ann") == Money::whole(1'000));
  account.check_replay();
}

TEST_CASE("A loss limit also applies to a subscription without a position") {
  LimitedAnn account;
  account.broker_books("-150", "penalty");
  account.assign("ann");
  CHECK(account.paid("ann") == Money::whole(850));
}

TEST_CASE("A loss limit must be below the equity, survives other changes and can be removed") {
  LimitedAnn account;
  CHECK(account.set_limit(Money::parse("1000.01")) == "LOSS_LIMIT_OUT_OF_RANGE");
  CHECK(account.set_limit(Money{}) == "LOSS_LIMIT_OUT_OF_RANGE");
  CHECK(account.submit(ReleaseCapital{account.key(), InvestorId("ann"), SubscriptionId("ann"), Money::whole(101)}) ==
        "LOSS_LIMIT_OUT_OF_RANGE");
  account.submit(ChangeSubscription{account.key(), SubscriptionId("ann"), InvestorId("ann"), account.of("ann").terms});
  CHECK(account.of("ann").loss_limit == LossLimit{Money::whole(900)});

  CHECK(account.set_limit(std::nullopt).empty());
  account.signal("ann", 1);
  account.price("80");
  CHECK(account.of("ann").position == Quantity::whole(10));
}
