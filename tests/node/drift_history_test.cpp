// Tests that `drift resolve --pro-rata` divides each payment in a drift (reconciliation break) among the holders at its time.
#include "node/account/admission/pro_rata.hpp"

#include "messages/foreign_trade.hpp"
#include "tests/actors/account/pooled_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

std::string shares_of(PooledAccount& account, std::optional<ProRataBasis> among = {}) {
  ResolveDrift command = account.resolution();
  command.among = among;
  std::string text;
  for (const DriftShare& share : pro_rata(account.rig.journal(), account.rig.shard(), command, {}))
    text += std::string(share.subscription.text()) + '=' + (share.amount ? share.amount->text() : share.quantity->text()) + ' ';
  return text;
}

void trade(PooledAccount& account, const char* name, std::int8_t direction) {
  account.price("100");
  account.signal(name, direction);
  account.price("100");
}

}  // namespace

TEST_CASE("Each payment in a drift is shared by those who held the product when it was made") {
  PooledAccount account;
  account.join("ann", 1'000);
  account.join("bob", 3'000);
  trade(account, "ann", 1);
  const Time while_ann_held_alone = account.rig.now;
  account.broker_books("-50", "funding");
  trade(account, "bob", 1);
  account.broker_books("-40", "funding");
  trade(account, "ann", 0);
  CHECK(shares_of(account) == "ann=-60 bob=-30 ");

  account.submit(
      VenueFactReported{ExecutionId("late"), {}, account.product, {}, {}, Money::whole(-5), "", "funding", while_ann_held_alone});
  CHECK(shares_of(account) == "ann=-65 bob=-30 ");

  for (const char* expected : {"ann=-65 bob=-31 ", "ann=-65 bob=-32 "}) {  // also after a wrong assignment is undone
    const std::uint64_t drift = account.resolution().drift;
    REQUIRE(account.assign("bob").empty());
    REQUIRE(account.submit(ReverseBooking{account.key(), OperatorId("ada"), BookingKind::drift, drift, "typo"}).empty());
    account.broker_books("-1", "funding");
    CHECK(shares_of(account) == expected);
  }
}

TEST_CASE("Shorts pay a dividend, and only the net side pays a tax") {
  PooledAccount account;
  account.join("ann", 30'000);
  account.join("bob", 10'000);
  account.join("cy", 15'000);
  trade(account, "ann", 1);
  trade(account, "bob", 1);
  trade(account, "cy", -1);
  account.broker_books("125", "Dividend");
  CHECK(shares_of(account) == "ann=150 bob=50 cy=-75 ");
  CHECK(shares_of(account, ProRataBasis::net_side) == "ann=93.75 bob=31.25 ");
  account.broker_books("-20", "dividend tax");
  CHECK(shares_of(account) == "ann=135 bob=45 cy=-75 ");
}

TEST_CASE("A liquidation's fee is shared by those who were liquidated, also after their positions were assigned") {
  PooledAccount account;
  account.join("ann", 1'000);
  trade(account, "ann", 1);
  account.broker_trades(-10, 100);
  const ResolveDrift position = account.resolution();
  account.broker_books("-3", "liquidation fee");
  ResolveDrift assignment = position;
  assignment.subscription = SubscriptionId("ann");
  assignment.price = Price::whole(100);
  REQUIRE(account.submit(assignment).empty());
  CHECK(shares_of(account) == "ann=-3 ");
}

TEST_CASE("A foreign currency fee is shared by the owners of its trade, and a payment without holders is not shared") {
  PooledAccount account;
  account.join("ann", 1'000);
  account.join("bob", 1'000);
  account.broker_books("-1", "funding");
  CHECK(shares_of(account).empty());

  trade(account, "bob", 1);
  account.broker_fills = false;
  account.signal("ann", 1);
  const auto fill =
      account.rig.venue.fill(account.rig.venue.open_orders().at(0), Quantity::whole(10), Price::whole(100), 1, account.rig.now);
  account.submit(TradeReported{fill.execution, fill, {}, "BNB", Money::parse("0.002")});
  CHECK(shares_of(account) == "ann=-0.002 ");
}

TEST_CASE("The fee of a trade made at the broker goes to the subscription that was assigned the trade") {
  PooledAccount account;
  for (const char* name : {"ann", "bob"}) {
    account.join(name, 1'000);
    trade(account, name, 1);
  }
  account.rig.venue.trade_behind_our_back(account.product, Quantity::whole(-10));
  account.submit(VenueFactReported{ExecutionId("manual"),
                                   {},
                                   account.product,
                                   Quantity::whole(-10),
                                   Price::whole(100),
                                   Money::whole(-3),
                                   "",
                                   "manual trade",
                                   account.rig.now});
  ResolveDrift assignment = account.resolution();
  assignment.drift = 1;
  assignment.subscription = SubscriptionId("ann");
  assignment.price = Price::whole(100);
  REQUIRE(account.submit(assignment).empty());
  CHECK(shares_of(account) == "ann=-3 ");
}

TEST_CASE("The holders share no cost of a manual trade that has no owner") {
  PooledAccount account;
  for (const char* name : {"ann", "bob"}) {
    account.join(name, 1'000);
    trade(account, name, 1);
  }
  const bool is_unknown_order = GENERATE(false, true);
  CAPTURE(is_unknown_order);
  const auto trade_manually = [&](const char* id, std::int64_t quantity, std::int64_t price) {
    account.rig.venue.trade_behind_our_back(account.product, Quantity::whole(quantity));
    ExecutionReported fill;
    fill.order = ClientOrderId(id);
    fill.execution = ExecutionId(id);
    fill.type = ExecutionType::trade;
    fill.product = account.product;
    fill.side = quantity > 0 ? Side::buy : Side::sell;
    fill.last_quantity = abs(Quantity::whole(quantity));
    fill.last_price = Price::whole(price);
    fill.fee = Money::whole(3);
    fill.at = account.rig.now;
    if (is_unknown_order) return account.submit(fill);
    return account.submit(VenueFactReported{fill.execution,
                                            {},
                                            fill.product,
                                            Quantity::whole(quantity),
                                            fill.last_price,
                                            -fill.fee,
                                            "",
                                            cause_with_order(foreign_fill_cause, id),
                                            fill.at});
  };
  const auto assign_to = [&](const char* name) {
    ResolveDrift assignment = account.resolution();
    assignment.drift = 1;
    assignment.subscription = SubscriptionId(name);
    assignment.price = Price::whole(100);
    REQUIRE(account.submit(assignment).empty());
  };

  trade_manually("mistake", -10, 100);
  CHECK(shares_of(account).empty());
  SECTION("assigned") {
    assign_to("bob");
    CHECK(shares_of(account) == "bob=-3 ");
  }
  SECTION("reversed at a loss") {
    trade_manually("reversal", 10, 101);
    CHECK(shares_of(account).empty());
  }
}
