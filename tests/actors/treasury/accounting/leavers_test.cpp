// Tests of departing investors: write-offs, late income, fractional shares, and the reserve that is withheld from their payout
// for interest and borrow fees that the broker has not charged yet.
#include "tests/actors/treasury/accounting/leaving_account.hpp"

using namespace tally;
using namespace tally::account;

TEST_CASE("A departing investor's reserve is 1.5 times the expected cost, until it is charged, 45 days pass or it is released") {
  const FactKind kind = GENERATE(FactKind::borrow_fee, FactKind::interest);
  LeavingAccount account;
  account.at_real_broker();
  account.join("cy", 90'000, kind == FactKind::interest ? 2 : 1);
  account.signal("cy", kind == FactKind::interest ? 1 : -1);
  account.days(30);
  CHECK(account.reserve("cy") == Money::whole(1'125));  // 90,000 at 10 % for 30 of 360 days
  account.post(kind, 1'800);
  CHECK(account.reserve("cy") == Money{});
  account.days(20);
  account.close("cy");
  const Money remaining_reserve =
      Money::whole(kind == FactKind::interest ? 1'836 : 1'800);  // the interest has increased the debit
  CHECK(account.reserve("cy") == remaining_reserve);
  CHECK(account.equity("cy") == account.reserve("cy"));
  CHECK(account.withdraw("cy", "1", true) == "FUNDS_HELD_BACK");
  SECTION("Posted") {
    account.days(10);
    account.post(kind, 1'200);
  }
  SECTION("Lapsed") {
    account.days(44);
    CHECK(account.reserve("cy") >= remaining_reserve);
    account.days(1);
  }
  SECTION("Released") { CHECK(account.submit(ReleaseReserve{account.key(), clerk, InvestorId("cy")}).empty()); }
  CHECK(account.submit(ReleaseReserve{account.key(), clerk, InvestorId("cy")}) == "NO_RESERVE");
  CHECK(account.rig.all<LeaverPayoutDue>().size() == 1);
  CHECK(account.rig.last<TransferUpdated>().transfer.number == first_automatic_transfer);
  CHECK(account.equity("cy") == Money{});
  account.check_books();
}

TEST_CASE("A leaver pays the performance fee on what they gain in the end, and no management fee on their reserve") {
  constexpr std::int64_t lapses_unseen = -1;
  const std::int64_t cost = GENERATE_COPY(as<std::int64_t>{}, lapses_unseen, 0, 500, 1'125);
  CAPTURE(cost);
  LeavingAccount account;
  account.terms.borrow_rate = GENERATE(std::optional<Ratio>(), std::optional(Ratio::parse("0.03")));
  account.account.awaits_postings = true;
  account.configure();
  account.at_real_broker();
  account.set_fee(FactKind::performance_fee, "0.2");
  account.set_fee(FactKind::management_fee, "0.02");
  account.join("cy", 90'000);
  account.signal("cy", -1);
  account.days(30);
  account.price("80");
  account.close("cy");
  REQUIRE(account.reserve("cy") > Money::whole(500));
  const Money management_fee = account.got("cy", FactKind::management_fee);
  account.days(10);
  if (cost == lapses_unseen) account.down_for_days(50);
  CHECK(account.got("cy", FactKind::management_fee) == management_fee);
  if (cost == 0)
    REQUIRE(account.submit(ReleaseReserve{account.key(), clerk, InvestorId("cy")}).empty());
  else if (cost > 0)
    account.post(FactKind::borrow_fee, cost);
  const Money gain = account.paid("cy") + account.equity("cy") - Money::whole(90'000);
  const Money fee = -account.got("cy", FactKind::performance_fee);
  CAPTURE(gain.text(), fee.text());
  CHECK(abs(fee + fee + fee + fee - gain) < money("0.15"));  // 20 % of the gain before it
  account.check_books();
}

TEST_CASE("A reserve that a debtor cannot cover is held back from the guarantor, and is not written off") {
  LeavingAccount account;
  account.account.guarantor = InvestorId("gus");
  account.configure();
  account.at_real_broker();
  account.deposit("gus", 50'000);
  account.deposit("bob", 50'000);
  account.join("cy", 9'000, 10);
  account.signal("cy", -1);
  account.days(30);
  account.price("114");
  account.signal("cy", 0);
  REQUIRE(account.write_off("cy").empty());
  account.close("cy");
  CHECK(account.treasury().book_of(SubscriptionId("cy")).cash == Money{});
  account.close("gus");
  CHECK(account.paid("gus") == Money::whole(50'000 - 3'600 - 1'125));
  CHECK(account.solvency("bob").held_back() == Money{});
  CHECK(account.submit(ReleaseReserve{account.key(), clerk, InvestorId("cy")}).empty());
  CHECK(account.paid("gus") == Money::whole(50'000 - 3'600));
  account.check_books();
}

TEST_CASE("A payout does not reallocate an uncovered reserve, so closing the investor again pays nothing") {
  const bool leaves_first = GENERATE(false, true);
  LeavingAccount account;
  account.at_real_broker();
  account.deposit("ann", 100'000);
  account.deposit("bob", 50'000);
  account.join("cy", 9'000, 10);
  account.signal("cy", -1);
  account.days(30);
  account.price("114");
  account.signal("cy", 0);
  if (leaves_first) account.close("bob");
  REQUIRE(account.write_off("cy").empty());
  for (int round = 0; round < 2; ++round) {
    for (const char* name : {"bob", "ann"}) account.close(name);
    CHECK(account.equity("ann") == Money::whole(750));
    CHECK(account.equity("bob") == Money::whole(375));
  }
  REQUIRE(account.submit(ReleaseReserve{account.key(), clerk, InvestorId("cy")}).empty());
  for (const char* name : {"bob", "ann"}) {
    account.close(name);
    CHECK(account.equity(name) == Money{});
  }
  CHECK(account.treasury().flows.empty());
  account.check_books();
}

TEST_CASE("An uncovered reserve keeps its allocation among investors when the broker's charge turns it into a shortfall") {
  const bool is_released = GENERATE(false, true);
  LeavingAccount account;
  account.at_real_broker();
  account.deposit("ann", 100'000);
  account.deposit("bob", 50'000);
  account.join("cy", 9'000, 10);
  account.signal("cy", -1);
  account.days(30);
  account.price("110");
  account.signal("cy", 0);
  account.withdraw("bob", "25000");
  if (is_released) account.submit(ReleaseReserve{account.key(), clerk, InvestorId("cy")});
  account.post(FactKind::borrow_fee, 750);
  REQUIRE(account.write_off("cy").empty());
  CHECK(account.got("bob", FactKind::write_off) == Money::whole(is_released ? -150 : -250));
  account.check_books();
}

TEST_CASE("A reserve covers 75 days of costs, and is released in a single payout") {
  LeavingAccount account;
  account.at_real_broker();
  account.join("cy", 90'000);
  account.signal("cy", -1);
  account.days(300);
  account.close("cy");
  CHECK(account.equity("cy") == money("2812.5"));
  for (int day = 0; day < 45; ++day) {
    account.days(1);
    account.reconcile();
  }
  CHECK(account.rig.all<WithdrawalSettled>().size() == 2);
  CHECK(account.equity("cy") == Money{});
  account.check_books();
}

TEST_CASE("A departed investor's late income is paid out once it reaches 1.00, unless an operator has stopped the payout") {
  LeavingAccount account;
  account.join("ann", 1'000);
  account.close("ann");
  const auto credit = [&](const char* amount) {
    account.broker_books(amount, "refund");
    REQUIRE(account.assign("ann").empty());
    account.reconcile();
  };
  credit("0.99");
  CHECK(account.paid("ann") == Money::whole(1'000));
  credit("0.01");
  CHECK(account.paid("ann") == Money::whole(1'001));
  SECTION("Undone") { REQUIRE(account.submit(ReverseBooking{account.key(), clerk, BookingKind::withdrawal, 2, "wait"}).empty()); }
  SECTION("She returns") { account.deposit("ann", 1); }
  credit("5");
  CHECK(account.equity("ann") == Money::whole(6));
  account.check_books();
}

TEST_CASE("A debt below 1.00 is held back without a critical alert, until it grows") {
  LeavingAccount account;
  account.deposit("bob", 1'000);
  account.join("ann", 1'000);
  account.close("ann");
  for (const auto& [debt, severity] : {std::pair{"0.55", Severity::info}, {"1.1", Severity::critical}}) {
    account.broker_books("-0.55", "fee");
    REQUIRE(account.assign("ann").empty());
    CHECK(account.rig.last<AlertTriggered>().rule == Code::NEGATIVE_EQUITY);
    CHECK(account.rig.last<AlertTriggered>().severity == severity);
    CHECK(account.solvency("bob").held_back() == money(debt));
  }
}

TEST_CASE("The fee accrued on the final sale is withheld from the payout") {
  CheckedAccount account;
  account.broker_responds = false;
  account.close("ann");
  account.broker_has();
  VenueStateReported report = account.rig.venue.state(account.rig.last<VenueStateRequested>(), account.rig.now);
  report.cash = *account.balance - money(GENERATE("0", "0.55"));
  report.notes = BalanceNotes{money("0.55"), {}};
  account.submit(report);
  CHECK(account.equity("ann") == money("0.55"));
  CHECK(account.solvency("bob").held_back() == Money{});
}

TEST_CASE("The simulated exchange needs no reserve") {
  LeavingAccount account;
  account.join("cy", 90'000);
  account.signal("cy", -1);
  account.days(30);
  account.close("cy");
  CHECK(account.paid("cy") == Money::whole(90'000));
}

TEST_CASE("A departed investor pays no performance fee on later income below their high-water mark") {
  LeavingAccount account;
  account.join("ann", 100'000);
  account.set_fee(FactKind::performance_fee, "0.2");
  account.signal("ann", 1);
  account.price("99");
  SECTION("Closed") { account.close("ann"); }
  SECTION("Withdrawn") { account.withdraw("ann", "99000", true); }
  account.days(1);
  account.broker_books("1500", "refund");
  REQUIRE(account.assign("ann").empty());
  account.close("ann");
  CHECK(account.equity("manager") == Money::whole(100));
}

TEST_CASE("A shortfall is written off to the guarantor first, once, and can be undone") {
  LeavingAccount account;
  account.account.guarantor = InvestorId("gus");
  account.configure();
  account.deposit("gus", 1'000);
  account.deposit("ann", 200'000);
  account.deposit("bob", 100'000);
  account.ruin_cy();
  CHECK(account.write_off("cy") == "POSITIONS_OPEN");
  CHECK(account.write_off("bob") == "NO_SHORTFALL");
  CHECK(account.write_off("nobody") == "UNKNOWN_INVESTOR");
  account.signal("cy", 0);
  const WriteOffShortfall command{account.key(), clerk, InvestorId("cy"), "gone"};
  for (int attempt = 0; attempt < 2; ++attempt) CHECK(account.submit(command).empty());
  for (const auto& [name, equity] : {std::pair{"cy", 0}, {"gus", 0}, {"ann", 198'000}, {"bob", 99'000}}) {
    CHECK(account.equity(name) == Money::whole(equity));
    CHECK(account.solvency(name).held_back() == Money{});
  }
  CHECK(account.of("cy").cash == Money{});
  CHECK(account.rig.state<RiskAuthority>(account.rig.shard().text()).idle == Money::whole(297'000));
  account.broker_books("500", "refund");
  account.assign("cy");
  CHECK(account.withdraw("cy", "500", true) == "FUNDS_HELD_BACK");

  account.submit(SetTransferPolicy{account.key(), clerk, {true, Money::whole(1'000'000)}});
  CHECK(account.write_off("cy", true).empty());
  CHECK(account.equity("gus") == Money{});
  CHECK(account.submit(AdvanceTransfer{account.key(), OperatorId("olga"), 2}).empty());
  CHECK(account.equity("gus") == Money::whole(1'000));
  CHECK(account.equity("cy") == Money::whole(-3'500));
  CHECK(account.of("cy").cash == Money::whole(-3'500));
  CHECK(account.rig.state<RiskAuthority>(account.rig.shard().text()).idle == Money::whole(301'000));
  CHECK(account.write_off("cy", true) == "UNKNOWN_BOOKING");
  account.check_books();
}

TEST_CASE("Writing off or closing an investor repays a subscription's debt exactly") {
  const bool is_written_off = GENERATE(true, false);
  LeavingAccount account;
  account.deposit("bob", 100'000);
  account.ruin_cy();
  account.signal("cy", 0);
  account.broker_books("-100.755", "fee");
  REQUIRE(account.assign("cy").empty());
  REQUIRE(account.equity("cy") == Money::parse("-4100.755"));
  if (!is_written_off) account.deposit("cy", 5'000);
  REQUIRE((is_written_off ? account.write_off("cy") : account.close("cy")).empty());
  CHECK(account.of("cy").cash == Money{});
  account.close("bob");
  CHECK(account.equity("cy") + account.equity("bob") < one_cent);
  account.check_books();
}

TEST_CASE("A write-off refunds the fees on the lost money") {
  LeavingAccount account;
  account.deposit("bob", 104'000);
  account.ruin_cy();
  account.signal("cy", 0);
  account.set_fee(FactKind::management_fee, "0.0365");
  account.set_fee(FactKind::performance_fee, "0.2");
  account.days(10);
  account.submit(ChargeFees{account.key(), clerk});
  REQUIRE(account.write_off("cy").empty());
  account.submit(ChargeFees{account.key(), clerk});
  CHECK(account.got("bob", FactKind::management_fee) == Money::whole(-100));
  CHECK(account.got("manager", FactKind::performance_fee) == Money{});
  CHECK(account.equity("cy") == Money{});
  account.check_books();
}

TEST_CASE("Departing investors are paid for their fractional shares, long or short") {
  const std::string side = GENERATE("", "-");
  LeavingAccount account;
  for (const auto& [name, quantity] : {std::pair{"ann", "3.6"}, {"bob", "3.7"}, {"cy", "0.7"}})
    account.trade(name, (side + quantity).c_str());
  for (const char* name : {"ann", "bob", "cy"}) {
    account.close(name);
    CHECK(account.of(name).position == Quantity{});
    CHECK(account.paid(name) == Money::whole(FactAccount::capital));
  }
  CHECK(account.reconcile());
  account.check_books();
}
