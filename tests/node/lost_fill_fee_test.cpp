// Tests of the fees that a broker posts separately for fills that a restored journal has lost.
#include "node/account/admission/admit.hpp"
#include "node/operations/restore_steps.hpp"
#include "node/storage/shard_reading.hpp"
#include "tests/actors/treasury/plans/restored_account.hpp"

using namespace tally;

namespace {

// The backup lacks two sales of A: Bob's for a payout, and then the exit of Bob and Cy, with 30 shares each.
struct LostSales : account::RestoredAccount {
  std::vector<OrderFilled> sales;
  Offset journal_end = 0;  // as admission sees it

  LostSales() {
    pay_in("cy", 5'000);
    back_up();
    pay_out("bob", 5'000);
    pass(10);
    signal("A", 0);
    for (const OrderFilled& filled : rig.all<OrderFilled>())
      if (filled.batch.product == ProductId("A") && filled.change() < Quantity{}) sales.push_back(filled);
    REQUIRE(sales.size() == 2);
    pass(10);
  }

  Message admitted_fee(const OrderFilled& sale, const char* amount, Time at) {
    *balance -= Money::parse(amount);
    const AccountFact fee{.kind = FactKind::broker_fee,
                          .effective_at = at,
                          .product = ProductId("A"),
                          .broker_amount = -Money::parse(amount),
                          .trade = sale.execution};
    Message report = FactReported{ExecutionId(key().text()), {}, fee};
    AdmissionContext context{.journal = &rig.journal(), .account = rig.shard(), .now = rig.now, .end = journal_end};
    admit_report(report, context);
    note_history_read(report, context);
    return report;
  }
  void book(Message fee) {
    AdmissionContext context{&rig.journal(), rig.shard(), rig.now};
    readmit(fee, context);
    const auto denial = run(std::move(fee));
    REQUIRE(denial == "");
  }

  void assign_exit(std::int64_t of_bob, std::int64_t of_cy) {
    ResolveDrift command{key(), ada, open_fills().at(0).number, "restore", {}, {}};
    command.shares = {{SubscriptionId("bob-source-A"), Quantity::whole(-of_bob), {}},
                      {SubscriptionId("cy-source-A"), Quantity::whole(-of_cy), {}}};
    REQUIRE(run(command) == "");
  }
  void assign_all() {
    while (open_fills().size() > 1) REQUIRE(run(assignment(open_fills().front(), "bob")) == "");
    REQUIRE(record("bob", -5'000, today()) == "");
    assign_exit(30, 30);
    reconcile();
  }

  std::string fees_of(const char* name) {
    Money sum;
    for (const CashAttributed& cash : rig.all<CashAttributed>())
      for (const CashRow& row : cash.rows)
        if (cash.kind == FactKind::broker_fee && row.investor == InvestorId(name)) sum -= row.amount();
    return sum.text();
  }
  void check_resumed() {
    CHECK_FALSE(is_on_hold());
    CHECK(reconciliation().drifts.empty());
    for (const AlertTriggered& alert : rig.all<AlertTriggered>()) CHECK_FALSE(alert.rule.text().starts_with("FACT_"));
    check_books();
  }
};

}  // namespace

TEST_CASE_METHOD(LostSales, "The broker's fee for a lost fill goes to the fill's owners, whenever it arrives") {
  const std::string arrival = GENERATE("with the fill", "before the assignment", "during the assignment", "after the restore");
  const std::int64_t dated_ns = GENERATE(-3'600, 0, 5) * ns_per_s;
  CAPTURE(arrival, dated_ns);
  std::vector<Message> queued;
  const auto report_fees = [&] {
    queued = {admitted_fee(sales[0], "0.1", sales[0].at + dated_ns), admitted_fee(sales[1], "0.6", sales[1].at + dated_ns)};
  };
  const auto book_fees = [&] {
    for (const Message& fee : queued) book(fee);
  };
  restore();
  if (arrival == "with the fill") journal_end = backup;
  if (arrival != "after the restore") report_fees();
  const bool precedes_assignment = arrival == "with the fill" || arrival == "before the assignment";
  if (precedes_assignment) book_fees();
  CHECK(fees_of("bob") == "0");
  assign_all();
  if (arrival == "after the restore") report_fees();
  if (!precedes_assignment) book_fees();
  reconcile();
  CHECK(fees_of("bob") == "0.4");
  CHECK(fees_of("cy") == "0.3");
  check_resumed();
}

TEST_CASE_METHOD(LostSales, "The broker's fee for a lost fill follows an undo and the next assignment") {
  restore();
  assign_all();
  book(admitted_fee(sales[1], "0.6", sales[1].at));
  const auto undo = [&] {
    REQUIRE(run(ReverseBooking{key(), ada, BookingKind::drift, rig.last<LostFillAssigned>().drift, "typo"}) == "");
    CHECK(fees_of("bob") == "0");
    CHECK(fees_of("cy") == "0");
  };
  undo();
  assign_exit(40, 20);
  CHECK(fees_of("bob") == "0.4");
  CHECK(fees_of("cy") == "0.2");
  undo();
  book(admitted_fee(sales[1], "0.2", sales[1].at));
  assign_exit(30, 30);
  reconcile();
  CHECK(fees_of("bob") == "0.4");
  CHECK(fees_of("cy") == "0.4");
  check_resumed();
}

TEST_CASE_METHOD(LostSales, "The broker's fee for a fill that nobody knows still raises an alert after a restore") {
  restore();
  OrderFilled unknown = sales[0];
  unknown.execution = ExecutionId("unknown");
  book(admitted_fee(unknown, "0.1", unknown.at));
  CHECK(std::ranges::count(rig.all<AlertTriggered>(), RuleId(Code::FACT_MISMATCH), &AlertTriggered::rule) == 1);
}

TEST_CASE("The list of lost fills names the currency, and no fee below its unit") {
  const std::int64_t fee_millionths = GENERATE(1, 1'000);
  account::RestoredAccount club(fee_millionths);
  club.signal("B", 0);
  club.restore();
  const LostFill fill = club.open_fills().at(0);
  REQUIRE(fill.fee > Money{});
  ShardReading reading(club.rig.journal(), club.rig.shard());
  const std::string line = restore_steps(reading, club.rig.shard()).at(2).lines.at(0);
  CHECK(line.substr(line.find("sold")) == (fee_millionths == 1 ? "sold 40 B at 100 EUR" : "sold 40 B at 100 EUR, fee 4.00 EUR"));
}
