// Fees whose period ends while a price or a position is in doubt.
#include "tests/actors/treasury/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// It is 31 January. Ann has gained 10,000 on 1,000 shares, and Bob 1,000 on shares that he has sold. The fee is 20 %.
class DoubtedAccount : public FactAccount {
 public:
  DoubtedAccount() {
    days(29);
    hold({{"ann", "1000"}, {"bob", "100"}});
    const FeeTerms fee{FactKind::performance_fee, Ratio::parse("0.2"), InvestorId("manager"), {}, {}, 1};
    REQUIRE(submit(SetFeeTerms{key(), OperatorId("ada"), {fee}}).empty());
    price("110");
    trade("bob", "-100", "110");
  }
  Money fees_paid(const char* name) const { return -total(name, FactKind::performance_fee).cash; }
  Money mark_of_ann() { return treasury().fees.balances.at(InvestorId("ann")).lines.front().balance.high_water_mark; }
};

}  // namespace

TEST_CASE("A drift delays only its holders' fees, which are then charged at the prices of the period's end") {
  DoubtedAccount a;
  a.broker_trades(-100, 105);
  a.days(1);
  CHECK(a.fees_paid("bob") == money("200"));
  CHECK(a.fees_paid("ann") == Money{});
  CHECK(a.submit(ChargeFees{a.key(), OperatorId("ada"), InvestorId("bob")}).empty());
  CHECK(a.submit(ChargeFees{a.key(), OperatorId("ada"), InvestorId("ann")}) == "DRIFT_OPEN");
  a.price(GENERATE(false, true) ? "130" : "95");
  a.down_for_days(2);
  REQUIRE(a.assign("ann", Price::whole(105)).empty());
  a.days(1);
  CHECK(a.fees_paid("ann") == money("1900"));
  CHECK(a.mark_of_ann() == money("1007600"));
  CHECK(a.treasury().fees.delayed.empty());
  a.check_books();
}

TEST_CASE("A delayed fee counts a split that is booked after the period's end") {
  DoubtedAccount a;
  const AccountFact split = a.split(1, 10);
  a.price("1100");
  a.days(1);
  a.price("1300");
  REQUIRE(a.book(split).empty());
  a.days(1);
  CHECK(a.fees_paid("ann") == money("2000"));
}

TEST_CASE("Two delayed periods are charged one after the other, and before a withdrawal") {
  DoubtedAccount a;
  a.broker_trades(-100, 110);
  a.days(1);
  a.price("120");
  a.days(29);
  a.price("100");
  REQUIRE(a.assign("ann", Price::whole(110)).empty());
  REQUIRE(a.withdraw("ann", "2000000", true).empty());
  CHECK(a.paid("ann") == money("997200"));  // 1,001,000 less fees of 2,000 and 1,800
  a.check_books();
}

TEST_CASE("Closing marks that arrive after their day was accrued still decide its fee") {
  DoubtedAccount a;
  const Time month_end = *a.treasury().day_end;
  a.submit(ClosingMarksAwaited{month_end});
  a.broker_trades(-100, 110);
  a.days(2);
  a.submit(ClosingMarksRecorded{month_end, {{a.product, Price::whole(120), month_end}}});
  REQUIRE(a.assign("ann", Price::whole(110)).empty());
  a.days(1);
  CHECK(a.fees_paid("ann") == money("3800"));
}
