// Tests of "facts" (corporate actions, interest and fees) that are booked late. They pass through admission, where the node looks
// up the holders at the time of the fact.
#include "node/account/admission/admit.hpp"
#include "node/views/compared_books.hpp"
#include "tests/actors/treasury/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

class AdmittedAccount : public FactAccount {
 public:
  const Time start = rig.now + 3'600 * ns_per_s;  // the start of a posting period. Each day's trades come before this time of day

  AdmissionContext context() const { return {.journal = &rig.journal(), .account = rig.shard(), .now = rig.now}; }
  std::string command(Message message) {
    AdmissionContext admission = context();
    if (const auto refused = admit(message, admission)) return refused->text;
    return submit(std::move(message));
  }
  std::string enter(const AccountFact& late) { return command(BookFact{key(), OperatorId("ada"), late}); }

  // Builds the broker's posting for `count` days, beginning with the day of `start`.
  AccountFact posting(FactKind kind, const char* amount, std::int64_t count) const {
    return {.kind = kind,
            .effective_at = start + (count - 1) * ns_per_day,
            .product = kind == FactKind::borrow_fee ? product : ProductId{},
            .period_from = start + -ns_per_day,
            .broker_amount = money(amount)};
  }
};

}  // namespace

TEST_CASE("A borrow fee is shared by each day's shorts, on the days on which the account was short") {
  AdmittedAccount a;
  const AccountFact fee = a.posting(FactKind::borrow_fee, "-301", 5);
  bool is_booked = false;
  a.trade("cy", "-1000");
  SECTION("after the period") {}
  SECTION("in advance") { is_booked = a.enter(fee).empty(); }
  a.days(3);
  a.hold({{"cy", "1000"}, {"dee", "-10"}});
  a.days(1);
  a.hold({{"ann", "900"}, {"bob", "-500"}});
  a.days(1);
  if (!is_booked) REQUIRE(a.enter(fee).empty());
  CHECK(a.got("cy", fee.kind) == money("-300"));
  CHECK(a.got("dee", fee.kind) == money("-1"));
  CHECK(a.got("bob", fee.kind) == Money{});
  a.check_books();
}

TEST_CASE("A borrow fee for a period without shorts is not charged to the current shorts") {
  AdmittedAccount a;
  a.days(6);
  a.trade("dee", "-10");
  CHECK(a.enter(a.posting(FactKind::borrow_fee, "-600", 5)) == "FACT_MISMATCH");
}

TEST_CASE("Debit interest goes to those who borrowed, and credit interest to those who had cash") {
  AdmittedAccount a;
  a.deposit("ann", 500'000);
  a.trade("cy", "20000");
  a.days(2);
  a.trade("cy", "-20000");
  a.days(3);
  REQUIRE(a.enter(a.posting(FactKind::interest, "-150", 5)).empty());
  CHECK(a.got("cy", FactKind::interest) == money("-150"));
  REQUIRE(a.enter(a.posting(FactKind::interest, "90", 5)).empty());
  CHECK(a.got("ann", FactKind::interest) == money("30"));
}

TEST_CASE("Interest without a period covers the preceding month, or the time since the previous posting") {
  AdmittedAccount a;
  a.deposit("ann", 1'000);
  a.days(40);
  a.deposit("bob", 1'000);
  a.days(4);
  AccountFact first = a.posting(FactKind::interest, "32", 41), second = a.posting(FactKind::interest, "20.32", 44);
  first.period_from = second.period_from = std::nullopt;
  if (GENERATE(false, true)) std::swap(first, second);
  REQUIRE(a.enter(first).empty());
  REQUIRE(a.enter(second).empty());
  CHECK(a.got("bob", FactKind::interest) == money("11.01"));
  CHECK(a.alerts("PERIOD_ASSUMED") == 2);
  a.check_books();
}

TEST_CASE("A month's posting corrects the interest that accrued before a late dividend was known") {
  const auto interest_of_ann = [](int dividend_step) {
    AdmittedAccount a;
    a.account.interest = {{"", Ratio::parse("0.036"), Ratio::parse("0.05")}};
    a.account.awaits_postings = true;
    a.configure();
    a.hold({{"ann", "5000"}, {"bob", "1"}});
    const AccountFact dividend = a.dividend("20");
    for (int step = 0; step < 3; ++step) {
      if (step == dividend_step) REQUIRE(a.enter(dividend).empty());
      if (step == 0) a.days(30);
      if (step == 1)
        REQUIRE(a.enter({.kind = FactKind::interest, .effective_at = {}, .broker_amount = money("4799.70")}).empty());
    }
    return a.got("ann", FactKind::interest);
  };
  const Money on_time = interest_of_ann(0);
  CHECK(abs(on_time - money("1800")) < money("0.1"));
  CHECK(interest_of_ann(1) == on_time);
  CHECK(interest_of_ann(2) == on_time);
}

TEST_CASE("Each trade in a drift counts for the dividends after its own time") {
  AdmittedAccount a;
  a.trade("ann", "500");
  a.broker_trades(-100, 100);
  a.days(1);
  const AccountFact dividend = a.dividend("2");
  const bool is_first = GENERATE(false, true);
  if (is_first) REQUIRE(a.enter(dividend).empty());
  a.days(1);
  a.broker_trades(-300, 100);
  REQUIRE(a.assign("ann", Price::whole(100)).empty());
  if (!is_first) REQUIRE(a.enter(dividend).empty());
  CHECK(a.got("ann", FactKind::dividend) == money("800"));
  const ComparedBooks books = books_for_period(a.rig.journal(), a.rig.shard(), {{}, dividend.effective_at});
  CHECK(books.trades.at(a.product).sold == Quantity::whole(100));
  CHECK(books.positions.at(a.product) == Quantity::whole(400));
}

TEST_CASE("A late assignment belongs to the writers of its date") {
  AdmittedAccount a;
  a.terms.contract = ContractTerms{ContractKind::call, a.rig.now + 90 * ns_per_day, a.define("U", "75"), Price::whole(70)};
  a.configure();
  a.trade("cy", "-2", "5");
  AccountFact assignment = a.fact(FactKind::assignment);
  assignment.quantity = Quantity::whole(2);
  a.trade("dee", "-8", "5");
  REQUIRE(a.enter(assignment).empty());
  CHECK(a.of("dee").position == Quantity::whole(-8));
  CHECK(a.of("cy.U").position == Quantity::whole(-2));
  a.check_books();
}

TEST_CASE("A split that is dated before a booked one is denied, and the denial names that fact") {
  AdmittedAccount a;
  a.hold({{"ann", "100"}, {"cy", "-100"}});
  const AccountFact earlier = a.split(5, 4);
  a.days(10);
  REQUIRE(a.enter(a.split(2, 1)).empty());
  CHECK(a.enter(earlier) == "LATER_BOOKING");
  CHECK(a.rig.last<CommandDenied>().reason.find("tally undo fact 1") != std::string::npos);
}

TEST_CASE("A fact is admitted again if an earlier trade is recorded while it waits") {
  AdmittedAccount a;
  a.trade("ann", "500");
  a.broker_trades(-100, 100);
  a.days(1);
  Message command = BookFact{a.key(), OperatorId("ada"), a.dividend("2")};
  AdmissionContext first = a.context(), second = a.context();
  REQUIRE_FALSE(admit(command, first).has_value());
  note_history_read(command, first);
  REQUIRE(a.assign("ann", Price::whole(100)).empty());
  readmit(command, second);
  REQUIRE(a.submit(command).empty());
  CHECK(a.got("ann", FactKind::dividend) == money("800"));
}

TEST_CASE("An undated fact is booked once under its key, and again under another") {
  AdmittedAccount a;
  a.deposit("ann", 1'000);
  BookFact charge{a.key(), OperatorId("ada"),
                  AccountFact{.kind = FactKind::account_charge, .effective_at = {}, .broker_amount = money("-25")}};
  for (int attempt = 0; attempt < 2; ++attempt) {
    CHECK(a.command(charge).empty());
    a.days(2);
  }
  CHECK(a.equity("ann") == money("975"));
  CHECK(a.enter(*charge.fact).empty());
  CHECK(a.equity("ann") == money("950"));
  charge.fact->broker_amount = money("-26");
  CHECK(a.command(charge) == "KEY_REUSED");
}

TEST_CASE("A broker without a position does not confirm a price jump") {
  AdmittedAccount a;
  a.hold({{"ann", "500"}, {"cy", "-500"}});
  a.deposit("cy", 100);
  a.price("25");
  REQUIRE(a.withdraw("cy", "100").empty());
  REQUIRE(a.reconcile());
  CHECK(a.paid("cy") == Money{});
  CHECK(a.alerts("WITHDRAWAL_WAITING") == 1);
  REQUIRE(a.submit(ConfirmPrice{a.key(), OperatorId("ada"), a.product}).empty());
  CHECK(a.paid("cy") == money("100"));
}
