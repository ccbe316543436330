// Stock splits and delistings that occur while an entry or exit is under way.
#include <set>

#include "tests/actors/groups/entry_account.hpp"

using namespace tally;
using namespace tally::account;

TEST_CASE("A split converts the size of a pending entry like that of an open order") {
  const bool during_attempt = GENERATE(false, true);
  EntryAccount account;
  account.unfilled = {"A"};
  account.price("A", "950");  // 10.5 shares, rounded down
  if (during_attempt)
    account.rig.submit(account.timed("A", 1));
  else
    account.defer_long();
  const ClientOrderId order = during_attempt ? account.take_order() : ClientOrderId();
  account.rig.market.erase(ProductId("A"));
  account.wait_seconds(1);
  AccountFact split{FactKind::split, account.rig.now, ProductId("A")};
  split.new_shares = 2;
  split.old_shares = 1;
  account.rig.submit(BookFact{account.key(), account.ada, split});
  if (during_attempt) account.reject_as_lost(order);
  account.wait_seconds(10);
  CHECK(account.rig.last<IntentCreated>().open == Quantity::whole(20));
}

TEST_CASE("If a split is booked after the exit, the remaining shares are sold") {
  EntryAccount account;
  account.signal("A", 1);
  account.wait_seconds(60);
  BookFact split{account.key(), account.ada, AccountFact{FactKind::split, account.rig.now, ProductId("A")}};
  split.fact->new_shares = 4;
  split.fact->old_shares = 1;
  split.holders = std::vector<FactHolder>{{account.ann, SubscriptionId("A"), Quantity::whole(100)}};
  account.price("A", "25");
  account.signal("A", 0);
  REQUIRE(account.submit(split).empty());
  CHECK(account.position("A") == "300");
  account.wait_seconds(1);
  CHECK(account.position("A") == "0");
}

TEST_CASE("If a split is booked while the exit is open, and the exit fills in old shares, the remaining shares are sold") {
  EntryAccount account;
  account.signal("A", 1);
  account.wait_seconds(60);
  account.rig.submit(account.timed("A", 0));
  const ClientOrderId order = account.take_order();
  BookFact split{account.key(), account.ada, AccountFact{FactKind::split, account.rig.now, ProductId("A")}};
  split.fact->new_shares = 4;
  split.fact->old_shares = 1;
  account.rig.submit(split);
  REQUIRE(account.position("A") == "400");
  account.rig.to_venue.clear();  // the cancel comes too late
  account.rig.market[ProductId("A")].mark = Price::whole(25);
  account.rig.advance(ns_per_ms);
  account.fill(order, Quantity::whole(100));
  CHECK(account.rig.last<IntentCreated>().close == Quantity::whole(-300));
}

TEST_CASE("An entry whose order the broker cancels is renewed only if a split follows") {
  const bool reverses = GENERATE(false, true);
  const bool splits = GENERATE(false, true);
  const bool halts = GENERATE(false, true);
  CAPTURE(reverses, splits, halts);
  EntryAccount account;
  if (reverses) account.submit(account.timed("A", -1));
  account.unfilled = {"A"};
  account.submit(account.timed("A", 1));
  account.submit(account.rig.venue.cancel(account.rig.last<OrderCommanded>().order, account.rig.now));
  if (halts) account.halt_and_resume({});
  if (splits) account.split_in_two();
  if (splits && !halts)
    CHECK(std::ranges::count(account.rig.all<EntryDeferred>(), RuleId("STOCK_SPLIT"), &EntryDeferred::obstacle) > 0);
  account.unfilled.clear();
  account.wait_seconds(2);
  CHECK(account.position("A") == (splits && !halts ? "200" : "0"));
  account.check_books();
}

TEST_CASE("A split renews an order that was queued beyond its expiry, unless the market has traded since") {
  const bool reverses = GENERATE(false, true);
  const std::string meanwhile = GENERATE("nothing", "a trade", "a halt", "a week");
  CAPTURE(reverses, meanwhile);
  EntryAccount account;
  if (reverses) account.submit(account.timed("A", -1));
  account.unfilled = {"A"};
  account.submit(account.timed("A", 1, 20));
  account.rig.market.erase(ProductId("A"));
  account.wait_seconds(meanwhile == "a week" ? 7 * 86'400 : 30);
  account.submit(account.rig.venue.cancel(account.rig.last<OrderCommanded>().order, account.rig.now));
  if (meanwhile == "a halt") account.halt_and_resume({});
  AccountFact split{FactKind::split, account.rig.now, ProductId("A")};
  split.new_shares = 2;
  split.old_shares = 1;
  split.price = Price::whole(100);
  account.rig.submit(BookFact{account.key(), account.ada, split});
  if (meanwhile == "a trade") account.price("A", "50");
  account.settle();
  account.wait_seconds(2);
  CAPTURE(account.released_for());
  CHECK((account.of("A").position + outstanding(account.of("A"))).text() == (meanwhile == "nothing" ? "200" : "0"));
  CHECK(account.alerts("ENTRY_EXPIRED") == (meanwhile == "a trade" ? 1 : 0));
}

TEST_CASE("An entry whose order an operator resolves is listed with its remedy, and no split renews it") {
  EntryAccount account;
  account.rig.submit(account.timed("A", 1));
  ExecutionReported report = account.rig.venue.cancel(account.take_order(), account.rig.now);
  report.type = GENERATE(ExecutionType::canceled, ExecutionType::rejected);
  report.text = "resolved by ada: confirmed by phone";
  account.submit(report);
  account.split_in_two();
  account.wait_seconds(2);
  CHECK(account.orders() == 1);
  CHECK(account.of("A").missed->rule.text() == "ORDER_RESOLVED");
  account.submit(EnterLate{account.key(), account.ada, SubscriptionId("A")});
  CHECK(account.position("A") == "200");
}

TEST_CASE("A split's time of day does not decide which of two equal fractions is rounded up") {
  std::set<std::string> positions;
  for (const std::int64_t hour : {-9, -8, -2, -1, 0, 4, 5, 6}) {
    EntryAccount account;
    account.add_bob("source");
    account.price("A", "1400");
    account.signal("A", 1);  // 7 and 3 shares
    account.rig.advance(2 * ns_per_day - account.rig.now.ns % ns_per_day + hour * 3'600 * ns_per_s);
    AccountFact split{FactKind::split, account.rig.now, ProductId("A")};
    split.new_shares = 3;
    split.old_shares = 2;
    REQUIRE(account.book(split).empty());
    REQUIRE(account.of("A").position + account.of("bob").position == Quantity::whole(15));
    positions.insert(account.position("A"));
  }
  CHECK(positions.size() == 1);
}

TEST_CASE("A group whose only position has no prices resumes trading when the delisting is booked") {
  EntryAccount account;
  account.add_group();
  account.signal("B", 1);
  account.wait_seconds(2);
  account.unfilled = {"B"};
  account.rig.market.erase(ProductId("B"));
  account.signal("B", 0);
  account.signal("C", 1);
  for (int day = 0; day < 13; ++day) account.wait_seconds(86'400);
  CHECK(account.alerts("GROUP_EXIT_UNFILLED") == 1);
  AccountFact delisting{FactKind::delisting, account.rig.now, ProductId("B")};
  delisting.price = Price::whole(80);
  account.rig.market[delisting.product].mark = *delisting.price;
  REQUIRE(account.book(delisting).empty());
  account.wait_seconds(2);
  CHECK(account.position("g.C") == "80");
}

TEST_CASE("A split during a group's exit does not cost the waiting entry its slot") {
  EntryAccount account;
  account.add_group();
  account.signal("B", 1);
  account.wait_seconds(2);
  account.unfilled = {"B"};
  account.signal("B", 0);
  account.signal("C", 1);
  account.wait_seconds(2);
  account.split_in_two("B");
  account.unfilled.clear();
  account.wait_seconds(2);
  CHECK(account.position("g.C") == "100");
}
