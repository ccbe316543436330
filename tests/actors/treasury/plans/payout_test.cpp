// Tests of immediate withdrawals, with and without a plan: what they sell, and the weights that they leave.
#include "actors/transfers/transfers.hpp"
#include "tests/actors/treasury/plans/plan_account.hpp"

using namespace tally;

namespace {

struct PayoutAccount : account::PlanAccount {
  // Returns Bob's holdings after the withdrawal, which must be paid in full.
  std::string take(std::int64_t amount) {
    REQUIRE(run(WithdrawFunds{key(), bob, Money::whole(amount), true}) == "");
    CHECK(paid() == std::to_string(amount));
    return holds();
  }
};

}  // namespace

TEST_CASE_METHOD(PayoutAccount, "A payout that replaces the waiting sales of an earlier one makes up for them") {
  REQUIRE(change({part("A", "0.5")}).empty());
  REQUIRE(add("bob", 20'000).empty());
  set_market("A", false);
  for (const std::int64_t amount : {9'000, 2'000}) run(WithdrawFunds{key(), bob, Money::whole(amount), true});
  set_market("A", true);
  pass(120);
  CHECK(holds() == "45 A, 4500 free");
}

TEST_CASE_METHOD(PayoutAccount, "A withdrawal sells what it pays, even if the broker's fee was not known") {
  rig.venue = scenario::HandVenue(GENERATE(1'000, 4'000, 12'000));
  price("C", "1");
  submit(subscription("C", 10'000));
  signal("C", 1);
  withdraw("1000", true);
  CHECK(paid() == "1000");
  CHECK(of("C").position > Quantity::whole(8'850));
  CHECK(alerts("WITHDRAWAL_REDUCED") == 0);
  check_books();
}

TEST_CASE_METHOD(PayoutAccount, "A withdrawal takes from the parts that are furthest above their weight") {
  add("bob", 10'000);
  CHECK(take(5'000) == "30 A, 20 B, 0 free");
  move("B", "200");
  CHECK(take(2'000) == "30 A, 10 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PayoutAccount, "A withdrawal leaves each flat part its weight") {
  signal("B", 0);
  const bool is_all_flat = GENERATE(false, true);
  if (is_all_flat) signal("A", 0);
  add("bob", 10'000);
  take(4'000);
  signal("A", 1);
  signal("B", 1);
  CHECK(holds() == "36 A, 24 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PayoutAccount, "Cash is paid at once, and the sale that restores the weights follows unless it is small") {
  change({part("A", "0.5")});
  add("bob", 10'000);
  set_market("A", false);
  CHECK(take(4'000) == "50 A, 1000 free");
  if (GENERATE(false, true)) restart();
  set_market("A", true);
  pass(60);
  CHECK(holds() == "30 A, 3000 free");
  CHECK(take(200) == "30 A, 2800 free");
  CHECK(take(200) == "28 A, 2800 free");
  run(WithdrawFunds{key(), bob, Money::whole(2'800), false});
  CHECK(holds() == "28 A, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PayoutAccount, "A withdrawal leaves a group's free slot its share") {
  change({part("A", "0.4"), rotation("0.6")});
  add("bob", 10'000);
  take(GENERATE(1, 2) * 2'500);
  signal("C", 1);
  wait_seconds(2);
  const Money rest = virtual_capital(books());
  for (const char* member : {"bob-source.B", "bob-source.C"})
    CHECK(abs(notional(Price::whole(100), of(member).position) - Money::from_units(rest.units() / 10 * 3)) <= Money::whole(100));
  check_settled();
}

TEST_CASE_METHOD(PayoutAccount, "A partial withdrawal resizes a waiting entry, and a full one cancels it") {
  const auto [amount, shares] = GENERATE(table<const char*, std::string>({{"500", "95"}, {"10000", "0"}}));
  submit(subscription("C", 10'000));
  SECTION("the market is closed") { set_market("C", false); }
  SECTION("the order is at the broker") { unfilled = {"C"}; }
  submit(SendSignal{key(), source, ProductId("C"), {1}, Ratio::parse("0.1"), false, EntryWindow{rig.now, rig.now + ns_per_day}});
  withdraw(amount, true);
  CHECK(paid() == amount);
  unfilled.clear();
  set_market("C", true);
  pass(60);
  CHECK(position("C") == shares);
  check_books();
}

TEST_CASE_METHOD(PayoutAccount, "A payout that has waited for a fill is a transfer, which shifts no other number") {
  add("bob", 10'000);
  take(1'000);
  const auto& open = rig.state<Transfers>(rig.shard().text()).open;
  REQUIRE(open.size() == 1);
  CHECK(open.begin()->first == first_automatic_transfer);
  CHECK(open.begin()->second.status == TransferStatus::collected);
}

TEST_CASE_METHOD(PayoutAccount, "A payout that waits for its sales is completed after a restart") {
  add("bob", 10'000);
  SECTION("the markets are closed") {
    for (const char* product : {"A", "B"}) set_market(product, false);
  }
  SECTION("the sales are at the broker") { unfilled = {"A", "B"}; }
  run(WithdrawFunds{key(), bob, Money::whole(1'000), true});
  REQUIRE(rig.all<WithdrawalSettled>().empty());
  restart();
  unfilled.clear();
  for (const char* product : {"A", "B"}) set_market(product, true);
  pass(60);
  CHECK(paid() == "1000");
  CHECK(holds() == "54 A, 36 B, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PayoutAccount, "A small withdrawal shrinks a losing short or leveraged position only in proportion") {
  const bool is_short = GENERATE(false, true);
  submit(subscription("C", 10'000, is_short ? 1 : 2));
  signal("C", is_short ? -1 : 1);
  move("C", is_short ? "120" : "90");
  withdraw("390", true);
  CHECK(paid() == "390");
  CHECK(position("C") == (is_short ? "-95" : "190"));
  check_books();
}

TEST_CASE_METHOD(PayoutAccount, "A queued reversal still enters after a partial withdrawal") {
  submit(subscription("C", 10'000));
  signal("C", 1);
  unfilled = {"C"};
  signal("C", -1);
  withdraw("500", true);
  pass(600);
  unfilled.clear();
  pass(60);
  CHECK(paid() == "500");
  CHECK(position("C") == "-95");
  check_books();
}

TEST_CASE_METHOD(PayoutAccount, "A flat part that has funded a payout still makes its next trade") {
  signal("B", 0);
  add("bob", 20'000);
  set_market("A", false);
  const std::int64_t amount = GENERATE(4'000, 8'000);
  take(amount);
  signal("B", 1);
  set_market("A", true);
  pass(60);
  CHECK(holds() == (amount == 4'000 ? "96 A, 64 B, 0 free" : "72 A, 48 B, 0 free"));
  check_settled();
}

TEST_CASE_METHOD(PayoutAccount, "A position that is sized by risk keeps its exposure after a withdrawal") {
  PlanPart sized = part("A", "1", 4);
  sized.terms.risk_fraction = Ratio::parse("0.2");
  change({sized});
  add("bob", 20'000);
  CHECK(take(15'000) == "100 A, 0 free");
}

TEST_CASE_METHOD(PayoutAccount, "A group whose members are exiting gives its share of a withdrawal") {
  signal("C", 1);
  change({part("A", "0.6"), rotation("0.4")});
  add("bob", 20'000);
  unfilled = {"B", "C"};
  for (const char* product : {"B", "C"}) signal(product, 0);
  run(WithdrawFunds{key(), bob, Money::whole(10'000), true});
  unfilled.clear();
  pass(10);
  CHECK(paid() == "10000");
  CHECK(holds() == "60 A, 0 free");
  check_settled();
}

TEST_CASE_METHOD(PayoutAccount, "A rejected sale near the broker's minimum is enlarged a little") {
  change({part("A", "1")});
  add("bob", 10'000);
  set_market("A", true, 800);
  rejected = {"A"};
  submit(WithdrawFunds{key(), bob, Money::whole(100), true});
  rejected.clear();
  pass(10);
  CHECK(paid() == "100");
  CHECK(position("bob-source-A") == "90");
}

TEST_CASE_METHOD(PayoutAccount, "A position below the broker's minimum is not sold, and still takes part in the shared exit") {
  change({part("A", "1")});
  add("bob", 300);
  add("cyd", 10'000);
  set_market("A", true, 800);
  run(WithdrawFunds{key(), bob, Money::whole(100), true});
  CHECK(alerts("WITHDRAWAL_REDUCED") == 1);
  signal("A", 0);
  CHECK(position("bob-source-A") == "0");
}

TEST_CASE_METHOD(PayoutAccount, "Undoing a withdrawal cancels its sales that wait for the open") {
  change({part("A", "0.5")});
  add("bob", 10'000);
  set_market("A", false);
  take(4'000);
  REQUIRE(run(ReverseBooking{key(), ada, BookingKind::withdrawal, 1, "typo"}) == "");
  set_market("A", true);
  pass(60);
  CHECK(holds() == "50 A, 5000 free");
  check_settled();
}
