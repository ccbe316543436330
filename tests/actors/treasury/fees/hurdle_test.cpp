// Tests of the performance fee's hurdle rate. tests/node/value_dates_test.cpp covers backdated transfers.
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/fees/fee_history.hpp"
#include "actors/treasury/fees/fee_restatement.hpp"
#include "actors/treasury/fees/fee_revisions.hpp"
#include "tests/actors/treasury/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// It is 22 January. Ann has 1,000,000, of which 1,000 shares cost 100,000. The fee is 20 %, and the hurdle is 0.01 % a day.
class HurdleAccount : public FactAccount {
 public:
  const OperatorId ada{"ada"};
  const FeeScope scope{InvestorId("ann"), FactKind::performance_fee, {}};

  explicit HurdleAccount(std::int64_t months = 1, const char* hurdle = "0.0365") : months_(months) {
    days(20);
    hold({{"ann", "1000"}});
    REQUIRE(set_hurdle(hurdle).empty());
  }
  SetFeeTerms terms_with(const char* hurdle, FactKind kind = FactKind::performance_fee) {
    return {key(), ada, {{kind, Ratio::parse("0.2"), InvestorId("manager"), {}, {}, months_, Ratio::parse(hurdle)}}};
  }
  std::string set_hurdle(const char* hurdle) { return submit(terms_with(hurdle)); }
  void charge() { REQUIRE(submit(ChargeFees{key(), ada}).empty()); }
  std::string undo(BookingKind kind, std::uint64_t number = 1) {
    return submit(ReverseBooking{key(), ada, kind, number, "a mistake"});
  }
  void pass(std::int64_t count, const char* close) {
    for (price(close); count > 0; --count) {
      days(1);
      price(close);
    }
  }
  std::string figures(const char* name = "ann") {
    check_books();
    const FeeBalance& fee = *fee_balance_of(treasury().fees, {InvestorId(name), scope.kind, {}});
    return "paid " + (fee.due - total(name, scope.kind).cash).text() + ", mark " + fee.high_water_mark.text() + ", hurdle " +
           fee.accrued_hurdle().text();
  }

 private:
  std::int64_t months_;
};

}  // namespace

TEST_CASE("A year from 100 to 120 costs 3, with a fee of 20 % above a hurdle of 5 %") {
  HurdleAccount a(0, "0.05");
  for (const char* close : {"125", "155", "195", "240", "300"}) a.pass(73, close);
  a.charge();
  CHECK(a.figures() == "paid 30000, mark 1170000, hurdle 0");
}

TEST_CASE("The hurdle restarts with each period, and a gain within it is never charged") {
  const auto [close, expected] = GENERATE(table<const char*, const char*>({{"90", "paid 0, mark 1000000, hurdle 100"},
                                                                           {"100.6", "paid 0, mark 1000600, hurdle 100.06"},
                                                                           {"101", "paid 0, mark 1001000, hurdle 100.1"},
                                                                           {"111", "paid 2000, mark 1009000, hurdle 100.9"}}));
  HurdleAccount a;
  a.pass(11, close);
  CHECK(a.figures() == expected);
  a.check_replay();
}

TEST_CASE("A deposit accrues the hurdle from its day, a withdrawal takes its part, and an undo reverses either") {
  HurdleAccount a(0);
  a.pass(5, "100");
  a.deposit("ann", 500'000);
  a.pass(10, "112");
  CHECK(a.figures() == "paid 0, mark 1500000, hurdle 2000");
  REQUIRE(a.withdraw("ann", "377500").empty());  // a quarter of 1,512,000 less the fee of 2,000
  CHECK(a.figures() == "paid 500, mark 1125000, hurdle 1500");
  a.pass(2, "112");
  REQUIRE(a.undo(BookingKind::withdrawal).empty());
  CHECK(a.figures() == "paid 0, mark 1500000, hurdle 2300");
  REQUIRE(a.undo(BookingKind::deposit, 2).empty());
  CHECK(a.figures() == "paid 0, mark 1000000, hurdle 1700");
}

TEST_CASE("A departing investor pays on the gain above the accrued hurdle, and only a loss is carried forward") {
  const auto [close, expected] = GENERATE(table<const char*, const char*>(
      {{"110", "paid 1900, mark 0, hurdle 0"}, {"100.3", "paid 0, mark 0, hurdle 0"}, {"90", "paid 0, mark 10000, hurdle 0"}}));
  HurdleAccount a;
  a.pass(5, close);
  a.trade("ann", "-1000", close);
  REQUIRE(a.submit(CloseInvestor{a.key(), a.ada, InvestorId("ann")}).empty());
  CHECK(a.figures() == expected);
}

TEST_CASE("Changing the hurdle first charges under the old one, and an undo cannot apply a lower hurdle to that gain") {
  HurdleAccount a;
  a.pass(5, "110");
  REQUIRE(a.set_hurdle("0.0365").empty());
  CHECK(a.figures() == "paid 0, mark 1000000, hurdle 500");
  REQUIRE(a.set_hurdle("0.073").empty());
  a.pass(1, "110");
  CHECK(a.figures() == "paid 1900, mark 1008100, hurdle 201.62");
  REQUIRE(a.set_hurdle("0").empty());
  CHECK_FALSE(fee_balance_of(a.treasury().fees, a.scope)->hurdle);
  CHECK(a.undo(BookingKind::fee) == "FEE_TERMS_CHANGED");
}

TEST_CASE("The undo of a charge restores the hurdles, also of those who paid nothing") {
  HurdleAccount a;
  a.deposit("bob", 10'000);
  a.pass(5, "110");
  a.charge();
  a.pass(2, "110");
  REQUIRE(a.undo(BookingKind::fee).empty());
  CHECK(a.figures() == "paid 0, mark 1000000, hurdle 700");
  CHECK(a.figures("bob") == "paid 0, mark 10000, hurdle 7");
}

TEST_CASE("A late or delayed charge uses the hurdle of its own period") {
  HurdleAccount a;
  SECTION("a dividend is booked late") {
    a.pass(1, "100");
    const AccountFact dividend = a.dividend("11");
    a.pass(11, "100");
    REQUIRE(a.book(dividend).empty());
  }
  SECTION("a drift delays the charge") {
    a.pass(9, "111");
    a.broker_trades(-100, 111);
    a.pass(3, "111");
    REQUIRE(a.assign("ann", Price::whole(111)).empty());
  }
  a.pass(1, "100");
  CHECK(a.figures() == "paid 2000, mark 1009000, hurdle 302.7");
}

TEST_CASE("A deposit accrues no hurdle for a day that ended before it") {
  HurdleAccount a;
  const Time day_end = *a.treasury().day_end;
  a.rig.submit(ClosingMarksAwaited{day_end});
  a.rig.advance(day_end - a.rig.now + ns_per_s);
  a.deposit("ann", 500'000);
  a.submit(ClosingMarksRecorded{day_end, {{a.product, Price::whole(100), day_end}}});
  CHECK(a.figures() == "paid 0, mark 1500000, hurdle 100");
}

TEST_CASE("Days whose rows are no longer kept still correct the hurdle") {
  HurdleAccount a;
  a.pass(2, "90");
  a.deposit("ann", 10'000);
  const Time start = a.rig.now + 1;
  a.pass(12, "90");
  const int news = GENERATE(0, 1, 2, 3);
  CAPTURE(news);
  const auto correction = [&](const TreasuryState& state) {
    const accounting::DatedChange income{start, a.scope.investor, {}, {}, "", {}, money("30000"), {}, ChangeCause::cash_fact};
    const RestatedFees restated = news == 0   ? replay_fees(state, {{income}})
                                  : news == 1 ? fees_without(state, *find_booking(state.bookings, {BookingKind::deposit, 2}))
                                  : news == 2
                                      ? fees_with_withdrawal(state, a.scope.investor, start + 9 * ns_per_day, money("10000"))
                                      : replay_fees(state, {.revision = clock_setback_revision(state, start)});
    return restated.corrections.at(a.scope);
  };
  TreasuryState thinned = a.treasury();
  for (auto& [number, basis] : thinned.fees.history.kept)
    if (basis.only_accrues && basis.occasion == FeeOccasion::day_end && number < thinned.fees.history.count) basis.rows.clear();
  CHECK(correction(thinned).hurdle != Money{});
  CHECK(correction(thinned).hurdle == correction(a.treasury()).hurdle);
  CHECK(correction(thinned).total_charged() == correction(a.treasury()).total_charged());
}

TEST_CASE("A hurdle is denied if it is out of range, is set on another kind of fee, or reuses an idempotency key") {
  HurdleAccount a;
  for (const char* hurdle : {"-0.01", "1", "5"}) CHECK(a.set_hurdle(hurdle) == "FEE_TERMS_INVALID");
  CHECK(a.submit(a.terms_with("0.05", FactKind::management_fee)) == "FEE_TERMS_INVALID");
  SetFeeTerms command = a.terms_with("0.05");
  REQUIRE(a.submit(command).empty());
  command.terms.front().hurdle.reset();
  CHECK(a.submit(command) == "KEY_REUSED");
}
