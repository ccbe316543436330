// Tests of the reconciliation before a payout or a seal (the close of an accounting period), and of the commands that the
// treasury blocks while an entity is stopped.
#include "actors/treasury/command_gate.hpp"
#include "actors/rules/payments/unattended_withdrawals.hpp"
#include "tests/actors/treasury/accounting/leaving_account.hpp"

using namespace tally;
using namespace tally::account;

TEST_CASE("Closing an investor after a mistyped dividend sells at once, but pays only after the mistake is undone") {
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
  const auto respond_to_newest = [&] {
    account.broker_has();
    account.answer(account.rig.last<VenueStateRequested>());
  };
  SECTION("The reconciliation began before the request") {
    account.reconcile();
    account.withdraw("ann", "30000", true);
    respond_to_newest();
  }
  SECTION("The reconciliation began before a booking") {
    account.withdraw("ann", "30000", true);
    account.book(account.dividend("1"));
    respond_to_newest();
  }
  SECTION("An unreachable broker") {
    account.withdraw("ann", "30000", true);
    account.days(1);
    CHECK(account.alerts("WITHDRAWAL_WAITING") == 1);
    account.reconcile();
  }
  CHECK(account.of("ann").position < Quantity::whole(1'000));
  CHECK(account.hold_of("ann") == "RECONCILIATION_PENDING");
  respond_to_newest();
  CHECK(account.paid("ann") == Money::whole(30'000));
  CHECK(account.alerts("WITHDRAWAL_BOOKED") == 1);
  CHECK(account.alerts("WITHDRAWAL_COLLECTED") == account.alerts("WITHDRAWAL_WAITING"));
  account.check_books();
}

TEST_CASE("A withdrawal that completes after a delay creates exactly one transfer") {
  CheckedAccount account;
  account.broker_responds = false;
  const WithdrawFunds command{account.key(), InvestorId("bob"), Money::whole(500)};
  account.submit(as_unattended_withdrawal(command));
  CHECK(account.treasury().payouts.empty());
  account.submit(command);
  account.submit(as_unattended_withdrawal(command));
  CHECK(account.rig.last<TransferUpdated>().transfer.status == TransferStatus::approved);
  account.days(1);
  const bool cancels = GENERATE(false, true);
  if (cancels) account.submit(CancelWithdrawal{account.key(), InvestorId("bob")});
  account.broker_responds = true;
  account.agree();
  account.submit(as_unattended_withdrawal(command));
  CHECK(account.rig.all<TransferUpdated>().size() == 2);
  CHECK(account.rig.last<TransferUpdated>().transfer.status == (cancels ? TransferStatus::cancelled : TransferStatus::collected));
  CHECK(account.paid("bob") == Money::whole(cancels ? 0 : 500));
  account.check_books();
}

TEST_CASE("A position drift does not hide missing cash, and its purchase cost does not count as missing") {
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

TEST_CASE("Small income during a position drift is not mistaken for an announced deposit") {
  CheckedAccount account;
  account.deposit("cy", 30'000);
  account.agree();
  REQUIRE(account.submit(AnnounceDeposit{account.key(), OperatorId("cy"), InvestorId("cy"), Money::whole(40'000)}).empty());
  account.broker_has(12 - 100);
  account.broker_trades(1, 100);
  account.reconcile();
  account.withdraw("bob", "40000");
  CHECK(account.paid("bob") == Money::whole(40'000));
}

TEST_CASE("A deposit in transit during a position drift is held back from its depositor, and does not count as missing") {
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

TEST_CASE("If the broker reports no balance, an unpriced trade that offsets a liquidation does not hide the loss") {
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
  for (const std::int64_t fee : {-1, 1})  // a fee and its refund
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

TEST_CASE("A later fill does not invalidate a completed reconciliation") {
  CheckedAccount account;
  account.broker_fills = false;
  account.withdraw("ann", "30000", true);
  account.agree();
  account.broker_responds = false;
  account.broker_fills = true;
  account.settle();
  CHECK(account.paid("ann") == Money::whole(30'000));
}

TEST_CASE("Closing a period needs a new reconciliation or a note, and a reason if a reconciliation break is open") {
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

TEST_CASE("While an entity is stopped, the treasury accepts only allowlisted commands") {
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

TEST_CASE("The status of an idempotency key shows the outcome of its booking, and a retry changes nothing") {
  CheckedAccount account;
  BookFact command{account.key(), clerk, account.dividend("1")};
  const auto after_submit = [&] {
    account.submit(command);
    return standing_of(account.treasury(), command);
  };
  CHECK(standing_of(account.treasury(), command) == IdempotencyStatus::fresh);
  CHECK(after_submit() == IdempotencyStatus::booked);
  account.reverse(1);
  CHECK(after_submit() == IdempotencyStatus::reversed);
  command.fact =
      AccountFact{.kind = FactKind::account_charge, .effective_at = account.rig.now, .broker_amount = Money::whole(-600)};
  CHECK(after_submit() == IdempotencyStatus::reused);
  account.submit(SetTransferPolicy{account.key(), clerk, {true, Money::whole(500)}});
  command.key = account.key();
  CHECK(after_submit() == IdempotencyStatus::waiting);
  account.days(2);
  CHECK(after_submit() == IdempotencyStatus::lapsed);
}
