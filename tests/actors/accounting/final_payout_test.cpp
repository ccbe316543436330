// The checks before a payout or a seal, reserves, write-offs and the fractions that leavers hold.
#include "actors/treasury/command_gate.hpp"
#include "actors/treasury/seal_check.hpp"
#include "actors/unattended_withdrawals.hpp"
#include "tests/actors/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

const OperatorId clerk("ada");

struct LeavingAccount : FactAccount {
  using FactAccount::FactAccount;
  // From now on, the broker reports the books' present cash plus `difference`.
  void broker_has(std::int64_t difference = 0) {
    balance = rig.state<Reconciliation>(rig.shard().text()).cash + Money::whole(difference);
  }
  void agree() {
    broker_has();
    REQUIRE(reconcile());
  }
  void at_real_broker() { submit(VenueConnected{VenueId("broker"), "", false, rig.now}); }
  std::string close(const char* name) { return submit(CloseInvestor{key(), clerk, InvestorId(name)}); }
  std::string write_off(const char* name, bool undo = false) {
    return submit(WriteOffShortfall{key(), clerk, InvestorId(name), "gone", undo});
  }
  std::string hold_of(const char* name) { return std::string(treasury().payouts.at(InvestorId(name)).hold.text()); }
  Money reserve(const char* name) {
    return solvency_of(treasury(), rig.now)[treasury().account_index.at(InvestorId(name))].reserve;
  }
  void set_fee(FactKind kind, const char* rate) {
    REQUIRE(submit(SetFeeTerms{key(), clerk, {{kind, Ratio::parse(rate), InvestorId("manager"), {}, {}, 0}}}).empty());
  }
  // For the last 30 days, and borne by Cy.
  void post(FactKind kind, std::int64_t cost) {
    const bool is_interest = kind == FactKind::interest;
    AccountFact posting{kind, rig.now, is_interest ? ProductId{} : product};
    posting.period_from = rig.now + -30 * ns_per_day;
    posting.broker_amount = Money::whole(-cost);
    const FactHolder cy{InvestorId("cy"), SubscriptionId(is_interest ? "" : "cy"), Quantity::whole(-1),
                        Money::whole(is_interest ? -1 : 1)};
    REQUIRE(submit(BookFact{key(), clerk, posting, std::vector{cy}}).empty());
  }
  ClosePeriod seal(const SealCheck& check) {
    const std::string hash(64, 'a');
    return {key(), clerk, {"2023", "UTC", Time{1}, rig.now, 0, hash, 1, seal_remark(treasury(), check, rig.now), hash}, 0, hash,
            {},    check};
  }
  // Cy loses 4,000 more than he has.
  void ruin_cy() {
    join("cy", 10'000, 10);
    signal("cy", 1);
    price("86");
  }
};

// Ann has 1,000 shares and 20,000 of free cash, and Bob has 50,000. The broker agrees.
struct CheckedAccount : LeavingAccount {
  explicit CheckedAccount(std::uint16_t rules = newest_rules) : LeavingAccount(nullptr, rules) {
    deposit("bob", 50'000);
    deposit("ann", 20'000);
    join("ann", 100'000);
    signal("ann", 1);
    rig.advance(ns_per_s);
    agree();
  }
  void answer(const VenueStateRequested& request) {
    VenueStateReported report = rig.venue.state(request, rig.now);
    report.cash = balance;
    submit(report);
  }
};

}  // namespace

TEST_CASE("A closing after a mistyped dividend sells at once, and pays only after the mistake is undone") {
  CheckedAccount account;
  REQUIRE(account.book(account.dividend("12")).empty());
  account.broker_has(100'000 - 12'000);
  account.close("ann");
  CHECK(account.of("ann").position == Quantity{});
  CHECK(account.hold_of("ann") == "CASH_MISSING");
  CHECK(account.paid("ann") == Money{});
  REQUIRE(account.reverse(1).empty());
  CHECK(account.paid("ann") == Money::whole(120'000));
  account.check_books();
}

TEST_CASE("A transfer in transit does not hide mistyped income from a payout") {
  CheckedAccount account;
  std::int64_t unsent = 0;
  SECTION("A deposit that has arrived") { account.deposit("bob", 30'000); }
  SECTION("A withdrawal that has not left") {
    account.withdraw("bob", "30000");
    unsent = 30'000;
  }
  REQUIRE(account.book(account.dividend("12")).empty());
  account.broker_has(unsent - 12'000);
  account.reconcile();
  account.broker_has(unsent - 12'000 + 100'000);
  account.close("ann");
  CHECK(account.paid("ann") == Money::whole(120'000));
  CHECK(account.solvency("ann").unconfirmed == Money::whole(12'000));
  account.agree();
  CHECK(account.paid("ann") == Money::whole(132'000));
}

TEST_CASE("A payout waits for a reconciliation that began after its request and the last booking, but its sale does not") {
  CheckedAccount account;
  account.broker_responds = false;
  const auto answer_newest = [&] {
    account.broker_has();
    account.answer(account.rig.last<VenueStateRequested>());
  };
  SECTION("One that began before the request") {
    account.reconcile();
    account.withdraw("ann", "30000", true);
    answer_newest();
  }
  SECTION("One that began before a booking") {
    account.withdraw("ann", "30000", true);
    account.book(account.dividend("1"));
    answer_newest();
  }
  SECTION("An unreachable broker") {
    account.withdraw("ann", "30000", true);
    account.days(1);
    CHECK(account.alerts("WITHDRAWAL_WAITING") == 1);
    account.reconcile();
  }
  CHECK(account.of("ann").position < Quantity::whole(1'000));
  CHECK(account.hold_of("ann") == "RECONCILIATION_PENDING");
  answer_newest();
  CHECK(account.paid("ann") == Money::whole(30'000));
  CHECK(account.alerts("WITHDRAWAL_BOOKED") == 1);
  CHECK(account.alerts("WITHDRAWAL_COLLECTED") == account.alerts("WITHDRAWAL_WAITING"));
  account.check_books();
}

TEST_CASE("A withdrawal that outlasts its command becomes one transfer") {
  CheckedAccount account;
  account.broker_responds = false;
  const WithdrawFunds command{account.key(), InvestorId("bob"), Money::whole(500)};
  account.submit(left_unattended(command));
  CHECK(account.treasury().payouts.empty());
  account.submit(command);
  account.submit(left_unattended(command));
  CHECK(account.rig.last<TransferUpdated>().transfer.status == TransferStatus::approved);
  account.days(1);
  const bool cancels = GENERATE(false, true);
  if (cancels) account.submit(CancelWithdrawal{account.key(), InvestorId("bob")});
  account.broker_responds = true;
  account.agree();
  account.submit(left_unattended(command));
  CHECK(account.rig.all<TransferUpdated>().size() == 2);
  CHECK(account.rig.last<TransferUpdated>().transfer.status == (cancels ? TransferStatus::cancelled : TransferStatus::collected));
  CHECK(account.paid("bob") == Money::whole(cancels ? 0 : 500));
  account.check_books();
}

TEST_CASE("A position drift does not hide missing cash, and its own cost is not missing") {
  const std::int64_t bought = GENERATE(100, -100), lost = GENERATE(0, 60'000);
  const bool is_reported = GENERATE(true, false);
  CAPTURE(bought, lost, is_reported);
  CheckedAccount account;
  account.broker_has(-bought * 103 - 5 - lost);
  if (is_reported)
    account.broker_trades(bought, 103);
  else
    account.rig.venue.trade_behind_our_back(account.product, Quantity::whole(bought));
  account.withdraw("bob", "20000");
  if (lost > 0) {
    REQUIRE(account.paid("bob") == Money{});
    CHECK(account.hold_of("bob") == "CASH_MISSING");
    CHECK(account.submit(account.seal({})) == "CASH_MISSING");
    account.broker_has(-bought * 103 - 5);
    account.reconcile();
  }
  CHECK(account.paid("bob") == Money::whole(20'000));
  CHECK(account.solvency("bob").held_back() == Money{});
}

TEST_CASE("Under rules 8, a transfer in transit does not hide a loss from a payout or a seal") {
  const std::string transfer = GENERATE("announced", "recorded", "unsent");
  const bool has_drift = GENERATE(false, true);
  CAPTURE(transfer, has_drift);
  CheckedAccount account(8);
  account.deposit("cy", 30'000);
  account.agree();
  if (transfer == "announced")
    account.submit(AnnounceDeposit{account.key(), OperatorId("cy"), InvestorId("cy"), Money::whole(30'000)});
  if (transfer == "recorded") account.deposit("cy", 30'000);
  if (transfer == "unsent") account.withdraw("cy", "30000");
  account.broker_has((transfer == "recorded" ? 0 : 30'000) - 12'000);
  account.reconcile();
  if (has_drift) {
    *account.balance -= Money::whole(100);
    account.broker_trades(1, 100);
  }
  account.reconcile();
  CHECK(account.submit(account.seal({})) == "CASH_MISSING");
  account.close("bob");
  const bool waits = has_drift && transfer != "unsent";
  CHECK(account.paid("bob") == Money::whole(waits ? 0 : 38'000));
  CHECK(account.alerts(waits ? "WITHDRAWAL_WAITING" : "CASH_MISSING") > 0);
  account.check_books();
}

TEST_CASE("Small income beside a position drift is not the arrival of an announced deposit") {
  CheckedAccount account(8);
  account.deposit("cy", 30'000);
  account.agree();
  REQUIRE(account.submit(AnnounceDeposit{account.key(), OperatorId("cy"), InvestorId("cy"), Money::whole(40'000)}).empty());
  account.broker_has(12 - 100);
  account.broker_trades(1, 100);
  account.reconcile();
  account.withdraw("bob", "40000");
  CHECK(account.paid("bob") == Money::whole(40'000));
}

TEST_CASE("A deposit in transit beside a position drift is held back from its depositor, and is not missing") {
  const std::int64_t bought = GENERATE(100, -100);
  const bool is_reported = GENERATE(true, false), is_compared = GENERATE(true, false);
  CAPTURE(bought, is_reported, is_compared);
  CheckedAccount account;
  account.deposit("cy", 30'000);
  if (is_compared) account.reconcile();
  account.broker_has(-30'000 - bought * 103 - 5);
  if (is_reported)
    account.broker_trades(bought, 103);
  else
    account.rig.venue.trade_behind_our_back(account.product, Quantity::whole(bought));
  account.reconcile();
  account.withdraw("bob", "50000");
  CHECK(account.paid("bob") == Money::whole(50'000));
  CHECK(account.withdraw("cy", "1") == "FUNDS_HELD_BACK");
}

TEST_CASE("Without a balance, a trade without a price that cancels a liquidation does not hide its loss") {
  FactAccount account;
  account.deposit("bob", 10'000);
  account.join("ann", 1'000, 5);
  account.signal("ann", 1);
  const auto buy_unreported = [&](std::int64_t quantity) {
    account.rig.venue.trade_behind_our_back(account.product, Quantity::whole(quantity));
    account.reconcile();
  };
  const std::string purchase = GENERATE("earlier", "later", "in steps", "reported");
  const std::int64_t sold_at = GENERATE(70, 0);
  CAPTURE(purchase, sold_at);
  if (purchase == "earlier") buy_unreported(50);
  account.broker_trades(-50, sold_at);
  if (purchase == "later") buy_unreported(50);
  if (purchase == "reported") account.broker_trades(50, 0);
  for (int step = 0; step < 5 && purchase == "in steps"; ++step) buy_unreported(10);
  for (const std::int64_t fee : {-1, 1})  // and its refund
    account.submit(VenueFactReported{
        ExecutionId(account.key().text()), {}, account.product, {}, {}, Money::whole(fee), "", "fee", account.rig.now});
  CHECK(account.solvency("ann").available == Money{});
  CHECK(account.withdraw("bob", "9500.01") == "FUNDS_HELD_BACK");
  REQUIRE(account.treasury().drifts.size() == 1);
  CHECK(seal_remark(account.treasury(), {}, {}).find("is unknown") != std::string::npos);
  const std::uint64_t drift = account.treasury().drifts.begin()->first;
  REQUIRE(account.assign("ann").empty());
  CHECK(account.solvency("ann").available == Money::whole(1'000));
  CHECK(account.submit(ReverseBooking{account.key(), OperatorId("ada"), BookingKind::drift, drift, "typo"}) ==
        "AMENDMENT_INVALID");
  account.check_replay();
}

TEST_CASE("A fill after the reconciliation does not void it") {
  CheckedAccount account;
  account.broker_fills = false;
  account.withdraw("ann", "30000", true);
  account.agree();
  account.broker_responds = false;
  account.broker_fills = true;
  account.settle();
  CHECK(account.paid("ann") == Money::whole(30'000));
}

TEST_CASE("A seal needs a new reconciliation or a note, and a reason for an open break") {
  CheckedAccount account;
  SealCheck check{account.treasury().proof.requested};
  CHECK(account.submit(account.seal(check)) == "RECONCILIATION_PENDING");
  std::string shown;
  SECTION("Unreachable") {
    check.unreachable = true;
    shown = "not verified";
  }
  SECTION("A break") {
    account.broker_has(60'000);
    account.reconcile();
    CHECK_FALSE(check_seal(account.treasury(), check));
    account.broker_has(-60'000);
    account.reconcile();
    CHECK(account.submit(account.seal(check)) == "CASH_MISSING");
    check.reason = "under investigation";
    shown = "60,000.00 USD";
  }
  ClosePeriod silent = account.seal(check);
  silent.seal.note.clear();
  CHECK(account.submit(silent) == "RECONCILIATION_PENDING");
  REQUIRE(account.submit(account.seal(check)).empty());
  CHECK(account.rig.last<PeriodClosed>().seal.note.find(shown) != std::string::npos);
  CHECK(account.alerts("PERIOD_CLOSED") == 1);
  CHECK(account.submit(account.seal(check)) == "PERIOD_OUT_OF_ORDER");
}

TEST_CASE("A period is not closed with a malformed seal, before its end, or before its last day is accrued") {
  LeavingAccount account;
  ClosePeriod command = account.seal({});
  command.seal.to = account.rig.now + ns_per_day;
  CHECK(account.submit(command) == "PERIOD_NOT_ENDED");
  command.seal.note = "two\nlines";
  CHECK(account.submit(command) == "TEXT_INVALID");
  command.seal.root = "a";
  CHECK(account.submit(command) == "PERIOD_INVALID");
  account.set_fee(FactKind::management_fee, "0.02");
  account.submit(ClosingMarksAwaited{*account.treasury().day_end});
  account.days(1);
  CHECK(account.submit(account.seal({})) == "CLOSING_MARKS_PENDING");
}

TEST_CASE("A leaver's reserve is 1.5 times the unposted cost, until the posting, 45 days or a command") {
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
  const Money left = Money::whole(kind == FactKind::interest ? 1'836 : 1'800);  // the interest has increased the debit
  CHECK(account.reserve("cy") == left);
  CHECK(account.equity("cy") == account.reserve("cy"));
  CHECK(account.withdraw("cy", "1", true) == "FUNDS_HELD_BACK");
  SECTION("Posted") {
    account.days(10);
    account.post(kind, 1'200);
  }
  SECTION("Lapsed") {
    account.days(44);
    CHECK(account.reserve("cy") >= left);
    account.days(1);
  }
  SECTION("Released") { CHECK(account.submit(ReleaseReserve{account.key(), clerk, InvestorId("cy")}).empty()); }
  CHECK(account.submit(ReleaseReserve{account.key(), clerk, InvestorId("cy")}) == "NO_RESERVE");
  CHECK(account.rig.all<LeaverPayoutDue>().size() == 1);
  CHECK(account.rig.last<TransferUpdated>().transfer.number == first_automatic_transfer);
  CHECK(account.equity("cy") == Money{});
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

TEST_CASE("A payout shifts no share of an uncovered reserve, so a repeated closing pays nothing") {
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

TEST_CASE("An uncovered reserve keeps its shares when its posting makes it a shortfall") {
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

TEST_CASE("A reserve covers 75 days, and is paid out in one piece") {
  const std::uint16_t rules = GENERATE(8, 9);
  LeavingAccount account(nullptr, rules);
  account.at_real_broker();
  account.join("cy", 90'000);
  account.signal("cy", -1);
  account.days(300);
  account.close("cy");
  CHECK(account.equity("cy") == money(rules == 8 ? "11250" : "2812.5"));
  for (int day = 0; day < 45; ++day) {
    account.days(1);
    account.reconcile();
  }
  CHECK(account.alerts("RESERVE_RELEASED") == (rules == 8 ? 1 : 0));
  CHECK(account.rig.all<WithdrawalSettled>().size() == (rules == 8 ? 1 : 2));
  CHECK((account.equity("cy") == Money{}) == (rules == 9));
  account.check_books();
}

TEST_CASE("A leaver's late income is paid out from 1.00 on, unless an operator has stopped the payout") {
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

TEST_CASE("The fee that the last sale has accrued stays behind") {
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

TEST_CASE("A leaver pays no performance fee on later income below their high-water mark") {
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

TEST_CASE("A write-off or a closing repays a subscription's debt exactly") {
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

TEST_CASE("Leavers' fractions are pooled and sold, and those of other investors stay") {
  const std::string side = GENERATE("", "-");
  LeavingAccount account;
  for (const auto& [name, quantity] : {std::pair{"ann", "3.6"}, {"bob", "3.7"}, {"cy", "0.7"}})
    account.trade(name, (side + quantity).c_str());
  account.close("ann");
  CHECK(account.of("ann").position == Quantity::parse(side + "0.6"));
  account.close("bob");
  CHECK(account.of("ann").position == Quantity::parse(side + "0.3"));
  CHECK(account.of("cy").position == Quantity::parse(side + "0.7"));
  account.close("cy");
  account.close("ann");
  for (const char* name : {"ann", "bob", "cy"}) {
    CHECK(account.of(name).position == Quantity{});
    CHECK(account.paid(name) == Money::whole(FactAccount::capital));
  }
  CHECK(account.reconcile());
  account.check_books();
}

TEST_CASE("While an entity is stopped, only the listed commands pass the treasury's gate") {
  CheckedAccount account;
  const EntityRef bob{EntityKind::investor, Symbol("bob")};
  account.rig.host().on_fault([&](const EntityRef& entity, Offset, std::uint32_t) { return entity == bob ? "x" : ""; });
  account.submit(account.subscription("bob", 50'000));
  const ReverseBooking undo{account.key(), clerk, BookingKind::deposit, 1, "wrong investor"};
  CHECK(account.submit(undo) == "ENTITY_STOPPED");
  CHECK(account.submit(ChargeFees{account.key(), clerk}) == "ENTITY_STOPPED");
  CHECK(account.submit(account.seal({})) == "ENTITY_STOPPED");
  CHECK(account.write_off("bob") == "ENTITY_STOPPED");
  CHECK(account.withdraw("ann", "100").empty());
  CHECK(account.book(account.dividend("1")).empty());
  account.rig.host().on_fault(nullptr);
  account.submit(EntityResumed{account.key(), clerk, bob});
  CHECK(account.submit(undo) == "INSUFFICIENT_CASH");
}

TEST_CASE("The standing of a key shows how its fact ended, and a retry changes nothing") {
  CheckedAccount account;
  BookFact command{account.key(), clerk, account.dividend("1")};
  const auto after_submit = [&] {
    account.submit(command);
    return standing_of(account.treasury(), command);
  };
  CHECK(standing_of(account.treasury(), command) == KeyStanding::fresh);
  CHECK(after_submit() == KeyStanding::booked);
  account.reverse(1);
  CHECK(after_submit() == KeyStanding::reversed);
  command.fact =
      AccountFact{.kind = FactKind::account_charge, .effective_at = account.rig.now, .broker_amount = Money::whole(-600)};
  CHECK(after_submit() == KeyStanding::reused);
  account.submit(SetTransferPolicy{account.key(), clerk, {true, Money::whole(500)}});
  command.key = account.key();
  CHECK(after_submit() == KeyStanding::waiting);
  account.days(2);
  CHECK(after_submit() == KeyStanding::lapsed);
}
