// Tests of fees for days whose closing marks (end-of-day prices) arrive late, and of prices in a closed market.
#include "tests/actors/treasury/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// Ann holds 1,000 shares, bought at 100. January has just ended, and its closing marks have not arrived.
class WaitingAccount : public FactAccount {
 public:
  Time month_end;

  explicit WaitingAccount(FactKind kind = FactKind::performance_fee, const char* rate = "0.2") {
    days(29);
    trade("ann", "1000");
    const SignalSourceId source = kind == FactKind::provider_share ? SignalSourceId("ann") : SignalSourceId{};
    REQUIRE(submit(SetFeeTerms{key(), OperatorId("ada"), {{kind, Ratio::parse(rate), InvestorId("manager"), {}, source, 1}}})
                .empty());
    month_end = await_day();
  }
  Time await_day() {
    const Time day_end = *treasury().day_end;
    rig.submit(ClosingMarksAwaited{day_end});
    rig.advance(day_end - rig.now + ns_per_s);
    return day_end;
  }
  void close_at(const char* text) { submit(ClosingMarksRecorded{month_end, {{product, Price::parse(text), month_end}}}); }
  Money earned() { return rig.state<Investor>("manager").unallotted; }
};

}  // namespace

TEST_CASE("A period's fee uses its closing marks, whatever happens before they arrive") {
  WaitingAccount a(GENERATE(FactKind::performance_fee, FactKind::provider_share));
  SECTION("the price moves") { a.price("130"); }
  SECTION("the position is sold") { a.trade("ann", "-1000", "125"); }
  SECTION("the position grows") { a.trade("ann", "500", "90"); }
  SECTION("a dividend goes ex") { REQUIRE(a.book(a.dividend("3")).empty()); }
  SECTION("the shares split") {
    REQUIRE(a.book(a.split(4, 1)).empty());
    a.price("27");
  }
  SECTION("capital is released") {
    REQUIRE(a.submit(ReleaseCapital{a.key(), InvestorId("ann"), SubscriptionId("ann"), Money::whole(500'000)}).empty());
  }
  SECTION("the subscription rolls") {
    a.trade("ann", "-1000", "125");
    ChangeSubscription roll{a.key(), SubscriptionId("ann"), InvestorId("ann"), a.of("ann").terms, {}, a.define("Q", "50")};
    REQUIRE(a.submit(roll).empty());
  }
  SECTION("the investor deposits") { a.deposit("ann", 50'000); }
  SECTION("more days end, and the node restarts") {
    a.await_day();
    a.down_for_days(0);
  }
  CHECK(a.earned() == Money{});
  a.close_at("110");
  CHECK(a.earned() == money("2000"));
  a.close_at("120");
  CHECK(a.earned() == money("2000"));
  a.check_books();
}

TEST_CASE("A deposit bears no management fee for a day that ended before it") {
  WaitingAccount a(FactKind::management_fee, "0.0365");
  a.deposit("ann", 500'000);
  a.close_at("110");
  CHECK(a.earned() == money("101"));
}

TEST_CASE("A payout waits for the previous day's closing marks, so that it bears that day's fee") {
  WaitingAccount a;
  REQUIRE(a.withdraw("ann", "1000000", true).empty());
  CHECK(a.rig.last<PayoutHeld>().rule == Code::FEES_PENDING);
  CHECK(a.paid("ann") == Money{});
  a.close_at("110");
  CHECK(a.paid("ann") == money("998000"));
  CHECK(a.equity("ann") == Money{});
  a.check_books();
}

TEST_CASE("A closing mark that may hide a reverse split defers the period's fee") {
  WaitingAccount a;
  a.close_at("1000");
  CHECK(a.earned() == Money{});
  CHECK(a.alerts("FEES_DEFERRED") == 1);
}

TEST_CASE("Charging fees by command uses current marks, and ends the wait") {
  WaitingAccount a;
  a.price("105");
  REQUIRE(a.submit(ChargeFees{a.key(), OperatorId("ada")}).empty());
  a.close_at("110");
  CHECK(a.earned() == money("1000"));
  a.check_books();
}

TEST_CASE("The number of days that wait for closing marks is bounded, and each day is accrued once") {
  WaitingAccount a;
  for (std::size_t day = 0; day < waiting_days_max; ++day) a.await_day();
  CHECK(a.treasury().waiting.ends.size() == waiting_days_max);
  a.days(1);  // a host that records no closing marks
  CHECK(a.treasury().waiting.ends.empty());
  CHECK(a.rig.all<DayAccrued>().size() == waiting_days_max + 1);
}

TEST_CASE("The risk check counts only the hours in which the market was open") {
  struct Case {
    std::int64_t priced, closed, opens;  // minutes from now
    bool enters;
  };
  const Case c = GENERATE(Case{-600, -600, 60, true}, Case{-420, -600, 60, true}, Case{-600, -600, -1, true},
                          Case{-600, -600, -3, false}, Case{-2040, -600, 60, false});
  CAPTURE(c.priced, c.closed, c.opens);
  PooledAccount a;
  a.join("ann", 10'000);
  a.rig.advance(3 * ns_per_day);
  a.broker_fills = false;
  a.rig.market.clear();
  a.submit(MarkCaptured{a.product, Price::whole(100), "test", a.rig.now + c.priced * 60 * ns_per_s, {}});
  a.submit(
      MarketHoursReported{a.product, {a.rig.now + c.closed * 60 * ns_per_s, a.rig.now + c.opens * 60 * ns_per_s}, a.rig.now});
  a.signal("ann", 1);
  CHECK(a.rig.all<OrderCommanded>().size() == (c.enters ? 1U : 0U));
}
