// Tests of pending bank transfers: the range of broker balances that they explain, and the amounts held back from payouts. A
// transfer is "posted" once it is known to have reached or left the broker.
#include "actors/rules/payments/paper_funding.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/payouts/cash_doubt.hpp"
#include "actors/treasury/periods/seal_check.hpp"
#include "tests/actors/treasury/accounting/fact_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// Ann has 1,000 shares at 100, and Bob and Cy have 50,000 each. The broker's balance matches the books.
struct BankAccount : FactAccount {
  const OperatorId ada{"ada"};

  BankAccount() {
    deposit("bob", 50'000);
    deposit("cy", 50'000);
    join("ann", 100'000);
    signal("ann", 1);
    rig.advance(ns_per_s);
    balance = Money{};
    REQUIRE(drift_after_balance_change(100'000) == 0);
  }
  static std::int64_t whole(Money amount) { return static_cast<std::int64_t>(amount.units() / Money::whole(1).units()); }

  // Changes the broker's balance, reconciles, and returns the resulting drift (reconciliation break).
  std::int64_t drift_after_balance_change(std::int64_t amount) {
    *balance += Money::whole(amount);
    reconcile();
    return whole(cash_drift());
  }
  std::int64_t held(const char* name) { return whole(solvency(name).held_back()); }
  const std::map<std::uint64_t, Transfer>& open() { return rig.state<Transfers>(rig.shard().text()).open; }
  std::uint64_t newest() { return rig.last<TransferUpdated>().transfer.number; }
  std::uint64_t announce(const char* name, std::int64_t amount) {
    REQUIRE(submit(AnnounceDeposit{key(), OperatorId(name), InvestorId(name), Money::whole(amount)}).empty());
    return newest();
  }
  std::string step(std::uint64_t transfer, TransferAction action = TransferAction::confirm, std::optional<Money> amount = {}) {
    return submit(AdvanceTransfer{key(), ada, transfer, action, amount, "", "a note"});
  }
  AmendBooks dated(BookingKind kind, const char* name, std::int64_t amount) {
    return {key(), ada, kind, InvestorId(name), Money::whole(amount), local_date_text(treasury(), rig.now)};
  }
  // Returns the denial of a person's record of a payout that has left today.
  std::string declare_payout(const char* name, std::int64_t amount) {
    Payment payment{key(), InvestorId(name), Money::whole(amount), local_date_text(treasury(), rig.now)};
    payment.kind = PaymentType::withdrawal;
    return submit(DeclarePayment{payment.key, payment});
  }
  std::string assign_to(const char* name) {
    ResolveDrift command = resolution();
    command.investor = InvestorId(name);
    return submit(command);
  }
  std::ptrdiff_t alarms(Severity severity = Severity::warning) {
    return std::ranges::count_if(rig.all<AlertTriggered>(),
                                 [&](const AlertTriggered& alert) { return alert.severity >= severity; });
  }
};

}  // namespace

TEST_CASE("Transfers may stay pending indefinitely and post in any order, and only a pending deposit is held back") {
  std::vector<std::int64_t> amounts{-23'000, -10'000, 4'000};
  for (int order = GENERATE(range(0, 6)); order > 0; --order) std::ranges::next_permutation(amounts);
  BankAccount account;
  account.withdraw("cy", "10000");
  account.withdraw("cy", "23000");
  account.deposit("cy", 4'000);
  while (!amounts.empty()) {
    account.days(30);
    CHECK(account.drift_after_balance_change(0) == 0);
    CHECK(account.open().size() == amounts.size());
    CHECK(account.held("cy") == 4'000 * std::ranges::count(amounts, 4'000));
    CHECK(account.held("bob") == 0);
    CHECK(account.drift_after_balance_change(amounts.back()) == 0);
    amounts.pop_back();
  }
  CHECK(account.open().empty());
  CHECK(account.alarms() == 0);
  CHECK(account.announce("bob", 10) == 1);
  account.check_books();
}

TEST_CASE("An operator can still advance a transfer that the broker's balance has already confirmed") {
  BankAccount account;
  account.withdraw("cy", "100");
  account.drift_after_balance_change(-100);
  CHECK(account.step(first_automatic_transfer, TransferAction::send).empty());
  CHECK(account.step(first_automatic_transfer, TransferAction::confirm, Money::whole(90)) == "AMOUNT_MISMATCH");
  CHECK(account.step(first_automatic_transfer).empty());
  CHECK(account.open().empty());
  CHECK(account.submit(ReverseBooking{account.key(), account.ada, BookingKind::withdrawal, 1, "typo"}) == "PAID_OUT");
}

TEST_CASE("Marking a recorded deposit as sent is accepted, because scripts do that for every listed transfer") {
  BankAccount account;
  account.deposit("cy", 100);
  const std::uint64_t number = account.newest();
  if (GENERATE(false, true)) account.drift_after_balance_change(100);
  CHECK(account.step(number, TransferAction::send) == "");
}

TEST_CASE("A deposit and a withdrawal of the same amount need an operator's confirmation") {
  BankAccount account;
  account.withdraw("cy", "5000");
  account.deposit("bob", 5'000);
  account.days(30);
  CHECK(account.drift_after_balance_change(0) == 0);
  CHECK(account.open().size() == 2);
  CHECK(account.held("bob") == 5'000);
  CHECK(account.held("ann") == 0);
  REQUIRE(account.step(first_automatic_transfer + GENERATE(0, 1)).empty());
  CHECK(account.drift_after_balance_change(0) == 0);
  CHECK(account.open().empty());
  CHECK(account.held("bob") == 0);
}

TEST_CASE("A difference that may be part of a pending transfer is held back pro rata until the transfer is confirmed") {
  BankAccount account;
  account.withdraw("cy", "40000");
  CHECK(account.drift_after_balance_change(-40'000 + 8'000) == 0);
  CHECK(std::tuple(account.held("ann"), account.held("bob"), account.held("cy")) == std::tuple(20'000, 10'000, 2'000));
  CHECK(account.alarms() == 0);
  REQUIRE(account.step(account.newest()).empty());
  CHECK(account.held("bob") == 0);
  CHECK(account.drift_after_balance_change(0) == 8'000);
}

TEST_CASE("A departing investor bears their share of a loss, whatever transfer is pending") {
  const std::string transfer = GENERATE("announced", "recorded", "unsent");
  const bool has_drift = GENERATE(false, true);
  CAPTURE(transfer, has_drift);
  BankAccount account;
  if (transfer == "announced") account.announce("cy", 40'000);
  if (transfer == "recorded") account.deposit("cy", 40'000);
  if (transfer == "unsent") account.withdraw("cy", "40000");
  *account.balance += Money::whole((transfer == "unsent" ? 0 : 40'000) - 12'000 - (has_drift ? 101 : 0));
  if (has_drift) account.broker_trades(1, 100);
  account.submit(CloseInvestor{account.key(), account.ada, InvestorId("bob")});
  CHECK(account.equity("bob") == Money::whole(transfer == "announced" ? 3'000 : transfer == "recorded" ? 2'500 : 3'750));
  account.check_books();
}

TEST_CASE("A cash loss that exceeds a pending payout is not mistaken for that payout") {
  BankAccount account;
  account.withdraw("cy", "20000");
  account.drift_after_balance_change(-20'500);
  CHECK(account.drift_after_balance_change(0) == -500);
  CHECK(account.open().size() == 1);
  CHECK(suspense_of(account.treasury()) == Money::whole(20'500));
  CHECK(account.assign_to("bob") == "RESOLUTION_REFUSED");
}

TEST_CASE("Payouts stop only if more than 1 % of the equity is missing, and a later deposit does not explain it") {
  const std::int64_t lost = GENERATE(2'000, 2'001);
  BankAccount account;
  account.drift_after_balance_change(-lost);
  CHECK(account.alarms(Severity::critical) == lost - 2'000);
  CHECK(account.withdraw("bob", "100") == (lost == 2'000 ? "" : "CASH_MISSING"));
  const std::int64_t deposit = GENERATE(2'000, 7'000);
  account.deposit("cy", deposit);
  CHECK(account.drift_after_balance_change(deposit) == -lost);
  CHECK(account.alerts("CASH_MISSING") == 1);
}

TEST_CASE("Neither withdrawals nor new deposits shift a share of the missing cash") {
  BankAccount account;
  account.drift_after_balance_change(-1'000);
  account.deposit("dee", 200'000);
  account.drift_after_balance_change(200'000);
  CHECK(account.withdraw("bob", "49750").empty());
  CHECK(account.drift_after_balance_change(-49'750) == -1'000);
  CHECK(account.open().empty());
  CHECK(account.withdraw("bob", "0.01") == "FUNDS_HELD_BACK");
  CHECK(std::tuple(account.held("ann"), account.held("cy"), account.held("dee")) == std::tuple(500, 250, 0));
}

TEST_CASE("Booked income that has not reached the broker is held back only from its owner") {
  BankAccount account;
  if (GENERATE(false, true)) account.withdraw("cy", "30000");
  REQUIRE(account.book(account.dividend("1")).empty());
  account.drift_after_balance_change(0);
  CHECK(account.held("ann") == 1'000);
  CHECK(account.held("bob") == 0);
  account.drift_after_balance_change(1'000);
  CHECK(account.held("ann") == 0);
}

TEST_CASE("A payout waits if its cash was spent on a purchase for a deposit that has not arrived") {
  BankAccount account;
  account.deposit("dee", 60'000);
  REQUIRE(account.submit(account.subscription("dee", 60'000)).empty());
  account.signal("dee", 1);
  account.drift_after_balance_change(-60'000);
  account.withdraw("bob", "30000");
  account.withdraw("cy", "20000");
  CHECK(account.paid("bob") == Money::whole(30'000));
  CHECK(account.rig.last<PayoutHeld>().rule == Code::CASH_NOT_AT_BROKER);
  account.drift_after_balance_change(60'000);
  CHECK(account.paid("cy") == Money::whole(20'000));
}

TEST_CASE("A paper funding does not wait for the deposit that it pays") {
  BankAccount account;
  account.submit(VenueConnected{VenueId("broker"), "", true, account.rig.now});
  account.deposit("dee", 40'000);
  REQUIRE(account.submit(account.subscription("dee", 40'000)).empty());
  REQUIRE(account.submit(account.subscription("cy", 50'000)).empty());
  account.signal("dee", 1);
  account.signal("cy", 1);
  REQUIRE(account.drift_after_balance_change(-90'000) == 0);  // 10,000 are left at the broker

  const bool funds = GENERATE(true, false);
  account.submit(WithdrawFunds{account.key(), InvestorId("bob"), Money::whole(40'000), true, one_cent, account.ada,
                               funds ? paper_payee(InvestorId("dee")) : ""});
  CHECK(account.drift_after_balance_change(0) == 0);
  CHECK(account.paid("bob") == Money::whole(funds ? 40'000 : 0));
  CHECK(account.open().empty() == funds);
  if (!funds) CHECK(account.rig.last<PayoutHeld>().rule == Code::CASH_NOT_AT_BROKER);
  CHECK(account.treasury().proof.doubt->fundings.empty());
}

TEST_CASE("A paper funding is denied if a part of it is held back, because a smaller amount would fund nothing") {
  BankAccount account;
  account.submit(VenueConnected{VenueId("broker"), "", true, account.rig.now});
  account.deposit("bob", 7'000);
  account.deposit("dee", 55'000);
  REQUIRE(account.drift_after_balance_change(0) == 0);
  account.submit(WithdrawFunds{account.key(), InvestorId("bob"), Money::whole(55'000), true, one_cent, account.ada,
                               paper_payee(InvestorId("dee"))});
  account.drift_after_balance_change(0);
  CHECK(account.rig.last<PayoutHeld>().rule == Code::FUNDS_HELD_BACK);
  CHECK(account.paid("bob") == Money{});
  CHECK(account.open().size() == 2);  // only the deposits
}

TEST_CASE("A deposit that never arrives is taken back, and one that was confirmed by mistake stays held back") {
  BankAccount account;
  account.deposit("dee", 1'000);
  const std::uint64_t transfer = account.newest();
  CHECK(account.submit(CancelTransfer{account.key(), account.ada, transfer}) == "TRANSFER_STATE");
  CHECK(account.step(transfer, TransferAction::confirm, Money::whole(975)) == "AMOUNT_MISMATCH");
  if (GENERATE(false, true)) account.step(transfer);
  account.drift_after_balance_change(0);
  CHECK(account.held("dee") == 1'000);
  SECTION("Undone") { CHECK(account.submit(ReverseBooking{account.key(), account.ada, BookingKind::deposit, 4, "no"}).empty()); }
  SECTION("Reversed") { CHECK(account.step(transfer, TransferAction::reverse).empty()); }
  CHECK(account.drift_after_balance_change(0) == 0);
  CHECK(account.open().empty());
  CHECK(account.equity("dee") == Money{});
  CHECK(account.alarms(Severity::critical) == 0);
}

TEST_CASE("A mistaken deposit can be undone although a wire fee had overdrawn the free cash") {
  BankAccount account;
  account.drift_after_balance_change(-25);
  REQUIRE(account.assign_to("ann").empty());
  account.deposit("ann", 700);
  CHECK(account.submit(ReverseBooking{account.key(), account.ada, BookingKind::deposit, 4, "typo"}).empty());
}

TEST_CASE("A pending transfer follows its booking to another investor") {
  const bool is_deposit = GENERATE(false, true);
  BankAccount account;
  is_deposit ? account.deposit("cy", 700) : void(account.withdraw("cy", "700"));
  const BookingKind kind = is_deposit ? BookingKind::deposit : BookingKind::withdrawal;
  REQUIRE(account.submit(AmendBooks{account.key(), account.ada, kind, InvestorId("bob"), {}, "", is_deposit ? 4U : 1U, "Bob's"})
              .empty());
  CHECK(account.drift_after_balance_change(0) == 0);
  REQUIRE(account.open().size() == 1);
  CHECK(account.open().begin()->second.investor == InvestorId("bob"));
  CHECK(account.held("bob") == (is_deposit ? 700 : 0));
  CHECK(account.drift_after_balance_change(is_deposit ? 700 : -700) == 0);
  CHECK(account.open().empty());
}

TEST_CASE("A deposit is credited once whatever the order of its steps, and an equal one only if it is marked as separate") {
  const std::string order = GENERATE("ARC", "RAC", "ACR", "ADC", "DAC", "ACD");  // announce, record, confirm, record with a date
  CAPTURE(order);
  BankAccount account;
  if (GENERATE(false, true)) account.submit(SetTransferPolicy{account.key(), account.ada, {true}});
  std::uint64_t transfer = 0;
  const auto take = [&](char action, const IdempotencyKey& key, bool another = false) {
    AmendBooks dated = account.dated(BookingKind::deposit, "bob", 5'000);
    dated.key = key;
    if (action == 'A') return void(transfer = account.announce("bob", 5'000));
    Payment payment{key, dated.investor, dated.amount, action == 'D' ? dated.date : "", "", another};
    if (action == 'C') std::tie(payment.kind, payment.transfer) = std::pair(PaymentType::confirmation, transfer);
    if (!account.submit(DeclarePayment{key, payment}).empty()) return;
    account.submit(action == 'C'   ? Message(AdvanceTransfer{key, account.ada, transfer, TransferAction::confirm})
                   : action == 'R' ? Message(DepositFunds{key, dated.investor, dated.amount})
                                   : Message(dated));
  };
  account.drift_after_balance_change(5'000);
  for (const char action : order) {
    take(action, account.key());
    account.drift_after_balance_change(0);
  }
  CHECK(account.rig.last<CommandDenied>().rule == Code::DEPOSIT_DUPLICATE);
  CHECK(account.equity("bob") == Money::whole(55'000));
  const IdempotencyKey key = account.key();
  take(order.back(), key, true);
  take(order.back(), key);  // the client retries with its own key
  CHECK(account.rig.all<CommandDenied>().size() == 1);
  CHECK(account.drift_after_balance_change(5'000) == 0);
  CHECK(account.solvency("bob").available == Money::whole(60'000));
}

TEST_CASE("Cancelling one announcement does not let the next one credit its recorded deposit again") {
  BankAccount account;
  for (int month = 0; month < 2; ++month) {
    account.announce("bob", 500);
    account.deposit("bob", 500);
    account.drift_after_balance_change(500);
    account.step(account.newest());
    account.days(30);
  }
  REQUIRE(account.submit(CancelTransfer{account.key(), account.ada, 1}).empty());
  CHECK(account.step(2) == "DEPOSIT_DUPLICATE");
}

TEST_CASE("A matching broker balance alone does not credit an announced deposit") {
  BankAccount account;
  account.announce("bob", 5'000);
  CHECK(account.drift_after_balance_change(5'000) == 0);
  CHECK(account.equity("bob") == Money::whole(50'000));
  CHECK(account.open().size() == 1);
}

TEST_CASE("A payout that left the broker before it was booked is charged once") {
  BankAccount account;
  *account.balance -= Money::whole(5'000);
  account.withdraw("bob", "5000");
  account.days(1);
  CHECK(account.assign_to("bob") == "RESOLUTION_REFUSED");
  CHECK(account.submit(account.dated(BookingKind::withdrawal, "bob", 4'000)) == "WITHDRAWAL_IN_PROGRESS");
  REQUIRE(account.submit(account.dated(BookingKind::withdrawal, "bob", 5'000)).empty());
  CHECK(account.drift_after_balance_change(0) == 0);
  CHECK(account.declare_payout("bob", 5'000) == "WITHDRAWAL_DUPLICATE");
  CHECK(account.equity("bob") == Money::whole(45'000));
  CHECK(account.open().empty());
  CHECK(account.treasury().payouts.empty());
  account.drift_after_balance_change(-5'000);
  CHECK(account.declare_payout("bob", 5'000).empty());
  CHECK(account.submit(account.dated(BookingKind::withdrawal, "bob", 5'000)).empty());
  account.check_books();
}

TEST_CASE("Cash that was already missing does not post an equal payout, and is not charged in addition to it") {
  BankAccount account;
  const std::int64_t fee = GENERATE(0, 25);
  account.drift_after_balance_change(-1'000 - fee);
  account.withdraw("bob", "1000");
  CHECK(account.drift_after_balance_change(0) == -1'000 - fee);
  REQUIRE(account.open().size() == 1);
  CHECK(account.assign_to("bob") == "RESOLUTION_REFUSED");
  CHECK(account.declare_payout("bob", 1'000 + fee) == "WITHDRAWAL_DUPLICATE");
  account.step(account.newest());
  CHECK(account.drift_after_balance_change(0) == -fee);
}

TEST_CASE("A dated payout explains missing cash together with a deposit, but a new payout does not") {
  BankAccount account;
  REQUIRE(account.drift_after_balance_change(-700 + 300) == -400);
  account.deposit("cy", 300);
  REQUIRE(account.drift_after_balance_change(0) == -400);
  const bool has_left = GENERATE(true, false);
  if (has_left)
    REQUIRE(account.submit(account.dated(BookingKind::withdrawal, "bob", 700)).empty());
  else
    account.withdraw("bob", "700");
  CHECK(account.drift_after_balance_change(0) == (has_left ? 0 : -400));
  CHECK(account.open().size() == (has_left ? 0 : 2));
}

TEST_CASE("A transfer that the bank returns is attributed to its investor") {
  BankAccount account;
  account.deposit("dee", 1'500);
  account.withdraw("bob", "400");
  account.drift_after_balance_change(1'100);
  SECTION("A deposit") {
    account.drift_after_balance_change(-1'500);
    CHECK(account.held("dee") == 1'500);
  }
  SECTION("A payout") {
    account.drift_after_balance_change(400);
    CHECK(account.assign_to("cy") == "RESOLUTION_REFUSED");
  }
}

TEST_CASE("A payout that the bank refuses becomes unsent, and can be undone") {
  BankAccount account;
  account.withdraw("bob", "400");
  account.step(account.newest(), TransferAction::send);
  CHECK(account.step(account.newest(), TransferAction::reverse).empty());
  CHECK(account.submit(ReverseBooking{account.key(), account.ada, BookingKind::withdrawal, 1, "refused"}).empty());
  CHECK(account.drift_after_balance_change(0) == 0);
  CHECK(account.alarms() == 0);
}

TEST_CASE("A payout that was confirmed too early cannot be assigned as income") {
  BankAccount account;
  account.withdraw("bob", "5000");
  account.step(account.newest());
  CHECK(account.drift_after_balance_change(0) == 5'000);
  CHECK(account.assign_to("bob") == "RESOLUTION_REFUSED");
}

TEST_CASE("A payout that leaves the broker before its approval raises an alert") {
  BankAccount account;
  account.submit(SetTransferPolicy{account.key(), account.ada, {true, Money::whole(100)}});
  account.submit(CloseInvestor{account.key(), account.ada, InvestorId("bob")});
  account.drift_after_balance_change(-50'000);
  CHECK(account.alerts("PAID_WITHOUT_APPROVAL") == 1);
}

TEST_CASE("A period close lists only the pending deposits from before the period's end") {
  BankAccount account;
  account.deposit("bob", 700);
  account.days(1);
  account.deposit("cy", 1'234);
  account.drift_after_balance_change(0);
  CHECK_FALSE(check_seal(account.treasury(), {}));
  CHECK(seal_remark(account.treasury(), {}, account.rig.now).starts_with("Deposits of 700.00 USD had not"));
}

TEST_CASE("A deposit that is undone and booked to another investor is not pending") {
  BankAccount account;
  REQUIRE(account.submit(ReverseBooking{account.key(), account.ada, BookingKind::deposit, 1, "it was Cy's"}).empty());
  if (GENERATE(false, true)) account.drift_after_balance_change(0);
  account.deposit("cy", 50'000);
  CHECK(account.drift_after_balance_change(0) == 0);
  CHECK(account.solvency("cy").available == Money::whole(100'000));
}

TEST_CASE("Another transfer does not hide a mistyped deposit") {
  const bool is_announced = GENERATE(false, true);
  BankAccount account;
  if (is_announced)
    account.announce("ann", 30'000);
  else
    account.withdraw("cy", "30000");
  account.deposit("bob", 20'000);  // 2,000 has arrived
  account.drift_after_balance_change(is_announced ? 32'000 : 2'000);
  // Bob's deposit, and the share of the possible loss that falls on his other 50,000. The total equity is 220,000, or 190,000
  // after Cy's withdrawal: 20,000 + 18,000 x 50/220, or 20,000 + 18,000 x 50/190.
  CHECK(account.held("bob") == (is_announced ? 24'090 : 24'736));
}

TEST_CASE("Equal transfers among several others do not prove that a deposit has arrived") {
  BankAccount account;
  for (int i = 0; i < 8; ++i) account.withdraw("cy", "250");
  account.withdraw("cy", "5000");
  std::int64_t change = -2'000, held = 5'000;  // only the small withdrawals have left
  SECTION("One deposit") { account.deposit("bob", 5'000); }
  SECTION("Two of three deposits") {
    account.deposit("ann", 1'100);
    account.deposit("bob", held = 3'900);
    account.deposit("bob", 300);
    change += 300;
  }
  SECTION("No amounts are equal, so all transfers are complete") {
    account.deposit("bob", 4'000);
    change = -3'000;
    held = 0;
  }
  for (const std::int64_t amount : {change, std::int64_t{0}}) {
    CHECK(account.drift_after_balance_change(amount) == 0);
    CHECK(account.held("bob") == held);
    CHECK(account.held("cy") == 0);
  }
  account.drift_after_balance_change(5'000);
  account.drift_after_balance_change(-5'000);
  CHECK(account.held("bob") == 0);
}

TEST_CASE("During a position drift, one of two announced deposits may arrive in full, but hides no loss") {
  const std::int64_t other = GENERATE(8'000, 1'000'000), lost = GENERATE(0, 2'000);
  CAPTURE(other, lost);
  BankAccount account;
  account.announce("ann", other);
  account.announce("ann", 5'000);
  *account.balance += Money::whole(5'000 - 100 - lost);
  account.broker_trades(1, 100);
  account.withdraw("bob", "50000");
  CHECK(account.paid("bob") == Money::whole(lost == 0 ? 50'000 : 0));
}

TEST_CASE("While a difference is open, the last of several quick bookings is compared with the broker's balance") {
  BankAccount account;
  REQUIRE(account.drift_after_balance_change(-70) == -70);
  account.broker_responds = false;
  const auto respond = [&] {
    VenueStateReported report = account.rig.venue.state(account.rig.last<VenueStateRequested>(), account.rig.now);
    report.cash = account.balance;
    account.submit(report);
  };
  for (int i = 0; i < 3; ++i) {
    account.deposit("bob", 100);
    account.submit(RequestReconciliation{account.key(), "cash booked"});
    if (i > 0) respond();
  }
  CHECK(account.treasury().cash_check.awaited == Money::whole(300));
}

TEST_CASE("Without an open difference, a booking is compared after 30 seconds") {
  BankAccount account;
  const std::uint64_t before = account.rig.last<VenueStateRequested>().request;
  account.deposit("bob", 100);
  account.submit(RequestReconciliation{account.key(), "cash booked"});
  account.rig.advance(29 * ns_per_s);
  CHECK(account.rig.last<VenueStateRequested>().request == before);
  account.rig.advance(ns_per_s);
  CHECK(account.rig.last<VenueStateRequested>().request == before + 1);
}

TEST_CASE("Deposits that record a surplus at the broker are posted") {
  FactAccount account;
  account.deposit("ann", 10'000);
  account.balance = Money::whole(100'000);
  account.reconcile();
  account.deposit("bob", 20'000);
  account.reconcile();
  CHECK(account.cash_drift() == Money::whole(70'000));
  CHECK(account.solvency("ann").held_back() + account.solvency("bob").held_back() == Money{});
}

TEST_CASE("A missing standing order does not hold up a deposit that is in every explanation of the balance") {
  BankAccount account;
  account.deposit("bob", 200);
  account.deposit("cy", 200);
  account.deposit("dee", 50'000);
  CHECK(account.drift_after_balance_change(50'200) == 0);
  CHECK(account.open().size() == 2);
  CHECK(account.held("dee") == 0);
  CHECK(account.held("bob") + account.held("cy") == 400);
}
