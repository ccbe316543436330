// Nobody lends without being asked: with several investors, shorts and leverage need somebody who covers a shortfall.
#include "tests/actors/account/pooled_account.hpp"

using namespace tally;

namespace {

// Cy trades with 20,000.
struct Club : account::PooledAccount {
  explicit Club(std::int64_t leverage = 1, LoanKinds needs_cover = {true, true}) {
    configure(needs_cover);
    join("cy", 20'000, leverage);
  }

  void configure(LoanKinds needs_cover, const char* guarantor = nullptr) {
    AccountConfigured configured{AccountId(rig.shard()), {}, "USD", one_cent};
    configured.needs_cover = needs_cover;
    if (guarantor) configured.guarantor = InvestorId(guarantor);
    submit(configured);
  }
  void close_out(bool on) { submit(SetInstructions{key(), OperatorId("ada"), {}, on}); }
  void roll(std::int8_t direction) {
    submit(SendSignal{key(), SignalSourceId("cy"), product, {0}, {}, true});
    submit(SendSignal{key(), SignalSourceId("cy"), product, {direction}, Ratio::parse("0.001"), true});
  }
  std::int64_t shares() { return static_cast<std::int64_t>(of("cy").position.units() / Quantity::whole(1).units()); }
  // The position after an entry from flat.
  std::int64_t entry(std::int8_t direction) {
    signal("cy", 0);
    signal("cy", direction);
    return shares();
  }
};

}  // namespace

TEST_CASE("A short or leveraged entry beside another investor's cash needs a choice of who covers a shortfall") {
  struct Row {
    LoanKinds needs_cover;
    std::int64_t leverage;
    std::int8_t direction;
    std::int64_t shares;
  };
  const Row row = GENERATE(values<Row>({{{true, true}, 1, 1, 200},
                                        {{true, true}, 1, -1, 0},
                                        {{true, true}, 3, 1, 0},
                                        {{true, false}, 3, 1, 600},
                                        {{true, false}, 3, -1, 0},
                                        {{false, true}, 1, -1, -200},
                                        {{false, true}, 3, -1, 0},
                                        {{false, false}, 3, -1, -600}}));
  CAPTURE(row.needs_cover.shorts, row.needs_cover.leverage, row.leverage, int{row.direction});
  Club club(row.leverage, row.needs_cover);
  CHECK(club.entry(row.direction) == 200 * row.leverage * row.direction);  // alone, he risks only his own money
  club.deposit("bob", 100'000);
  CHECK(club.entry(row.direction) == row.shares);
  if (row.shares == 0) CHECK(club.rig.last<IntentReleased>().rule == RuleId("SHORTFALL_UNCOVERED"));
  club.check_replay();
}

TEST_CASE("A subscription that is added beside other investors cannot sell short unasked") {
  Club club;
  club.join("dee", 10'000);
  club.signal("dee", -1);
  CHECK(club.of("dee").position == Quantity{});
}

TEST_CASE("Shorts are allowed exactly while the close-out is on, a guarantor has money, or nobody else has") {
  Club club;
  club.deposit("bob", 100'000);
  club.close_out(true);
  CHECK(club.entry(-1) == -200);
  club.close_out(false);
  CHECK(club.shares() == -200);
  CHECK(club.entry(-1) == 0);

  club.configure({true, true}, "ann");
  CHECK(club.entry(-1) == 0);
  club.deposit("ann", 5'000);
  CHECK(club.entry(-1) == -200);
  club.configure({true, true});
  CHECK(club.entry(-1) == 0);
  club.configure({true, true}, "ann");
  CHECK(club.entry(-1) == -200);
  club.withdraw("ann", "5000");
  CHECK(club.entry(-1) == 0);

  club.withdraw("bob", "100000");
  CHECK(club.entry(-1) == -200);
}

TEST_CASE("A reversal to an uncovered short still closes the long position") {
  Club club;
  club.deposit("bob", 100'000);
  REQUIRE(club.entry(1) == 200);
  club.signal("cy", -1);
  CHECK(club.shares() == 0);
  CHECK(club.rig.venue.position(club.product) == Quantity{});
}

TEST_CASE("A loan from before the second investor stays, rolls and exits, but does not grow") {
  const auto [leverage, direction] = GENERATE(table<std::int64_t, std::int8_t>({{1, -1}, {3, 1}}));
  Club club(leverage);
  const std::int64_t shares = club.entry(direction);
  REQUIRE(shares == 200 * leverage * direction);
  club.deposit("bob", 100'000);
  CHECK(club.shares() == shares);
  club.roll(direction);
  CHECK(club.shares() == shares);

  club.withdraw("cy", "10000", true);
  CHECK(club.paid("cy") == Money::whole(10'000));
  CHECK(std::abs(club.shares() - shares / 2) <= 3);

  const std::int64_t kept = club.shares();
  club.deposit("cy", 5'000);
  club.submit(AllotCapital{club.key(), InvestorId("cy"), SubscriptionId("cy"), Money::whole(5'000)});
  const auto add_to_position = [&] { club.submit(EnterLate{club.key(), OperatorId("ada"), SubscriptionId("cy")}); };
  add_to_position();
  CHECK(club.shares() == kept);
  club.close_out(true);
  add_to_position();
  CHECK(std::abs(club.shares()) > std::abs(kept));

  club.close_out(false);
  club.signal("cy", 0);
  CHECK(club.shares() == 0);
}

TEST_CASE("A roll does not turn a long position into an uncovered short") {
  Club club;
  club.deposit("bob", 100'000);
  REQUIRE(club.entry(1) == 200);
  club.roll(-1);
  CHECK(club.shares() == 0);
}

TEST_CASE("A high leverage limit allows an entry that the investor pays for, and no withdrawal turns it into a loan") {
  Club club(3);
  club.deposit("bob", 100'000);
  club.submit(SendSignal{club.key(), SignalSourceId("cy"), club.product, {1}, Ratio::whole(1)});
  REQUIRE(club.shares() == 200);
  CHECK(club.submit(ReleaseCapital{club.key(), InvestorId("cy"), SubscriptionId("cy"), Money::whole(100)}) ==
        "INSUFFICIENT_FREE_CASH");
  club.withdraw("cy", "10000", true);
  CHECK(club.paid("cy") == Money::whole(10'000));
  CHECK(club.of("cy").cash >= Money{});
}
