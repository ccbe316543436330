// Tests of fees that are recalculated after late bookings and reversals.
#include "actors/treasury/fees/fee_history.hpp"
#include "actors/treasury/fees/fee_replay.hpp"
#include "tests/actors/treasury/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// It is 29 January. Ann has gained 10,000 on 1,000 shares. She pays 0.01 % a day, and 20 % of her gain at the month's end.
class RestatedAccount : public FactAccount {
 public:
  RestatedAccount() {
    days(27);
    hold({{"ann", "1000"}});
    set_fees("manager");
    price("110");
  }
  void set_fees(const char* recipient) {
    REQUIRE(submit(SetFeeTerms{key(),
                               OperatorId("ada"),
                               {{FactKind::management_fee, Ratio::parse("0.0365"), InvestorId(recipient)},
                                {FactKind::performance_fee, Ratio::parse("0.2"), InvestorId(recipient)}}})
                .empty());
  }
  std::string undo(BookingKind kind) { return submit(ReverseBooking{key(), OperatorId("ada"), kind, 1, "a mistake"}); }

  std::string figures() {
    check_books();
    std::string text;
    for (const auto& [investor, index] : treasury().account_index) text += equity_of(treasury(), index).text() + ' ';
    return text + treasury().fees.balances.at(InvestorId("ann")).lines.back().balance.high_water_mark.text();
  }
};

}  // namespace

TEST_CASE("A late dividend is charged the fees of its own period") {
  RestatedAccount a;
  const AccountFact dividend = a.dividend("10");
  a.days(3);
  a.down_for_days(0);
  a.price("80");
  REQUIRE(a.book(dividend).empty());
  CHECK(a.got("ann", FactKind::management_fee) == money("-306"));      // three days on 1,020,000
  CHECK(a.got("ann", FactKind::performance_fee) == money("-3938.8"));  // on 20,000 less 306
  a.check_books();
}

TEST_CASE("A split that is booked after the month's end gives the same fees as one booked on time") {
  const bool price_follows = GENERATE(false, true);
  const auto outcome = [&](bool is_late) {
    RestatedAccount a;
    a.days(1);
    const AccountFact split = a.split(2, 1);
    if (!is_late) REQUIRE(a.book(split).empty());
    price_follows ? a.price("56") : a.rig.market.clear();
    a.days(3);
    if (is_late) REQUIRE(a.book(split).empty());
    a.price("45");
    a.days(1);
    return a.figures();
  };
  CHECK(outcome(true) == outcome(false));
}

TEST_CASE("An undo after the month's end refunds the fee on a false gain, and charges the one that a false loss prevented") {
  const FactKind kind = GENERATE(FactKind::split, FactKind::delisting, FactKind::dividend);
  const bool has_prices = GENERATE(false, true);
  const auto outcome = [&](bool with_mistake) {
    RestatedAccount a;
    a.days(1);
    const AccountFact fact = kind == FactKind::split      ? a.split(2, 1)
                             : kind == FactKind::dividend ? a.dividend("9")
                                                          : a.fact(kind);
    if (with_mistake) REQUIRE(a.book(fact).empty());
    has_prices ? a.price("115") : a.rig.market.clear();
    a.days(3);
    if (with_mistake) REQUIRE(a.undo(BookingKind::fact).empty());
    a.price("90");
    a.days(1);
    CHECK(a.got("ann", FactKind::performance_fee) < money("-1900"));
    return a.figures();
  };
  CHECK(outcome(true) == outcome(false));
}

TEST_CASE("A restated fee goes to the recipient of the original period") {
  RestatedAccount a;
  const AccountFact dividend = a.dividend("10");
  a.days(3);
  a.set_fees("successor");
  REQUIRE(a.book(dividend).empty());
  CHECK(a.equity("manager") == money("4244.8"));
  CHECK(a.got("successor", FactKind::performance_fee) == Money{});
  a.check_books();
}

TEST_CASE("The fee history is bounded, and a day without rows still corrects the management fee") {
  RestatedAccount a;
  const Time start = a.rig.now;
  a.days(4);
  TreasuryState state = a.treasury();
  const FeeReplayInputs news{{{start, InvestorId("ann"), {}, {}, "", {}, money("10000"), {}, ChangeCause::cash_fact}}};
  const auto expected = replay_fees(state, news).corrections;
  const auto add_rows = [&](std::size_t count, bool only_accrues) {
    for (const std::size_t rows : {count, std::size_t{1}})
      Treasury::evolve(state, FeeBasisRecorded{state.fees.history.count + 1, FeeOccasion::flow, a.rig.now, 0, only_accrues,
                                               std::vector<FeeBasis>(rows)});
  };
  add_rows(fee_accrual_rows_max, true);
  CHECK(state.fees.history.size < 30);
  REQUIRE(expected.size() == 2);
  for (const auto& [scope, correction] : expected) {
    const FeeCorrection thinned = replay_fees(state, news).corrections.at(scope);
    CHECK(thinned.total_charged() == correction.total_charged());
    CHECK(thinned.accrued == correction.accrued);
  }
  add_rows(fee_history_rows_max, false);
  CHECK(state.fees.history.kept.size() == 1);
}

TEST_CASE("A fact from before the fee history is denied to an operator, and booked with an alert if the broker reports it") {
  RestatedAccount a;
  AccountFact dividend = a.dividend("10");
  a.days(403);
  const std::string before = a.figures();
  CHECK(a.book(dividend) == "FACT_TOO_OLD");
  CHECK(a.figures() == before);

  REQUIRE(a.report(dividend).empty());
  CHECK(a.got("ann", FactKind::dividend) == money("10000"));
  CHECK(a.alerts("FEES_NOT_RESTATED") == 1);

  dividend.per_unit = money("2");
  dividend.effective_at = a.treasury().fees.history.dropped.value() + ns_per_day;
  dividend.pay_at.reset();
  REQUIRE(a.book(dividend).empty());
  CHECK(a.got("ann", FactKind::dividend) == money("12000"));
  CHECK(a.alerts("FEES_NOT_RESTATED") == 1);
}

TEST_CASE("A late fill changes only the fees of days that ended with a newer price") {
  RestatedAccount a;
  a.days(1);
  const Time filled_at = a.rig.now + 1;
  const FeeReplayInputs news{
      {{filled_at, InvestorId("ann"), SubscriptionId("ann"), a.product, "", Quantity::whole(100), money("-9000")}}};
  a.rig.market.clear();
  a.days(2);
  CHECK(replay_fees(a.treasury(), news).corrections.empty());
  a.price("100");
  a.days(1);
  CHECK(replay_fees(a.treasury(), news).corrections.at({InvestorId("ann"), FactKind::management_fee, {}}).accrued ==
        money("0.1"));
}
