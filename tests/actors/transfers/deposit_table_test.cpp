// Tests of booking a table of deposits.
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "tests/actors/treasury/accounting/fact_account.hpp"

using namespace tally;

namespace {

struct TableAccount : account::FactAccount {
  const OperatorId ada{"ada"};

  TableAccount() {
    deposit("ann", 1'000);
    deposit("bob", 1'000);
    days(20);
  }
  Payment row(const char* name, std::int64_t amount, std::int64_t days_ago = 0) {
    return {key(), InvestorId(name), Money::whole(amount), local_date_text(treasury(), rig.now + -days_ago * ns_per_day)};
  }
  std::string record(std::vector<Payment> rows) { return submit(RecordDeposits{key(), ada, std::move(rows)}); }
  std::string equities() { return equity("ann").text() + ' ' + equity("bob").text(); }
};

}  // namespace

TEST_CASE_METHOD(TableAccount, "A table books all its rows or none, and each row once") {
  const Payment first = row("ann", 200, 3);
  Payment reused = row("bob", 5), payout = row("bob", 5), wordy = row("bob", 5);
  reused.key = first.key;
  payout.kind = PaymentType::withdrawal;
  wordy.reference = std::string(201, 'x');
  CHECK(record({}) == "AMENDMENT_INVALID");
  CHECK(record(std::vector(deposit_rows_max + 1, first)) == "AMENDMENT_INVALID");
  CHECK(record({first, row("cy", 5)}) == "UNKNOWN_INVESTOR");
  CHECK(record({first, row("bob", 5, -1)}) == "AMENDMENT_INVALID");
  CHECK(record({first, payout}) == "AMENDMENT_INVALID");
  CHECK(record({first, reused}) == "KEY_REUSED");
  CHECK(record({first, wordy}) == "TEXT_INVALID");
  CHECK(record({first, row("ann", 200, 3)}) == "DEPOSIT_DUPLICATE");
  CHECK(equities() == "1000 1000");
  CHECK(record({first}) == "");
  CHECK(record({first, row("bob", 50)}) == "");
  CHECK(equities() == "1200 1050");
  check_books();
}

TEST_CASE_METHOD(TableAccount, "A row that was recorded by hand is booked only as another payment") {
  deposit("ann", 200);
  Payment same = row("ann", 200, 1);
  CHECK(record({same}) == "DEPOSIT_DUPLICATE");
  same.another = true;
  CHECK(record({same, row("ann", 200, 7)}) == "");
  CHECK(equities() == "1600 1000");
}

TEST_CASE_METHOD(TableAccount, "Under second approval, a table waits as a whole and is booked once") {
  submit(SetTransferPolicy{key(), ada, {true, Money::whole(100)}});
  const std::vector rows{row("ann", 200, 3), row("bob", 50)};
  for (int copy = 0; copy < 2; ++copy) CHECK(record(rows) == "");
  CHECK(equities() == "1000 1000");
  for (const auto& [number, request] : std::map(rig.state<Transfers>(rig.shard().text()).open))
    submit(AdvanceTransfer{key(), OperatorId("olga"), number});
  CHECK(equities() == "1200 1050");
  check_books();
}

TEST_CASE("A table causes the same fees as its deposits one by one") {
  TableAccount together, apart;
  for (TableAccount* one : {&together, &apart}) {
    one->trade("ann", "1000");
    const InvestorId manager("manager");
    one->submit(SetFeeTerms{one->key(),
                            one->ada,
                            {{FactKind::management_fee, Ratio::parse("0.0365"), manager, {}, {}, 1},
                             {FactKind::performance_fee, Ratio::parse("0.2"), manager, {}, {}, 1}}});
    one->price("110");
    one->days(14);
    const std::vector rows{one->row("ann", 20'000, 2), one->row("bob", 50'000, 9), one->row("ann", 70'000, 8),
                           one->row("bob", 9)};
    if (one == &together) REQUIRE(one->record(rows) == "");
    for (const Payment& row : one == &apart ? rows : std::vector<Payment>())
      REQUIRE(one->submit(AmendBooks{row.key, one->ada, BookingKind::deposit, row.investor, row.amount, row.date}) == "");
    one->days(1);
  }
  CHECK(together.equity("manager") > Money::whole(2'000));
  CHECK(together.equities() == apart.equities());
  together.check_books();
}

TEST_CASE_METHOD(TableAccount, "An approval is denied if its deposit was booked while it waited") {
  submit(SetTransferPolicy{key(), ada, {true, Money::whole(100)}});
  const Payment paid = row("ann", 200, 5);
  REQUIRE((GENERATE(false, true)
               ? record({paid})
               : submit(AmendBooks{key(), ada, BookingKind::deposit, paid.investor, paid.amount, paid.date})) == "");
  const std::uint64_t request = rig.last<TransferUpdated>().transfer.number;
  submit(AnnounceDeposit{key(), ada, paid.investor, paid.amount});
  submit(AdvanceTransfer{key(), ada, request + 1, TransferAction::confirm});
  CHECK(submit(AdvanceTransfer{key(), OperatorId("olga"), request}) == "DEPOSIT_DUPLICATE");
  CHECK(equities() == "1200 1000");
}

TEST_CASE_METHOD(TableAccount, "A row's reference is not the reason for a correction") {
  Payment march = row("ann", 200, 3);
  march.reference = "March";
  REQUIRE(record({march}) == "");
  CHECK(rig.last<BooksAmended>().reason.empty());  // a statement lists only amendments with a reason
}
