// Tests of the deposit and withdrawal workflows, including approval by a second operator.
#include "actors/transfers/transfers.hpp"

#include <functional>

#include "actors/rules/payments/paper_funding.hpp"
#include "actors/transfers/in_transit.hpp"
#include "tests/actors/account/pooled_account.hpp"
#include "tests/actors/risk_authority/one_entity.hpp"

using namespace tally;

namespace {

constexpr std::int64_t hour_ns = 3'600 * ns_per_s;
using Status = TransferStatus;
using Action = TransferAction;

// Ann has 100,000. Withdrawals above 10,000 in 24 hours need a second operator, who has four hours.
struct GuardedAccount : account::PooledAccount {
  GuardedAccount() {
    deposit("ann", 100'000);
    REQUIRE(set_limit(10'000).empty());
  }

  std::string set_limit(std::int64_t limit) {
    return submit(SetTransferPolicy{key(), OperatorId("ada"), {true, Money::whole(limit), 4 * hour_ns / ns_per_ms}});
  }
  WithdrawFunds withdrawal(const char* name, std::int64_t amount, const char* payee = "", bool immediate = false) {
    return {key(), InvestorId(name), Money::whole(amount), immediate, one_cent, OperatorId("ada"), payee};
  }
  Status request(std::int64_t amount, const char* payee = "") {
    REQUIRE(submit(withdrawal("ann", amount, payee)).empty());
    return newest().status;
  }
  // Builds a command that applies `action` to the newest transfer.
  AdvanceTransfer step(Action action, const char* by = "olga") {
    const Transfer& transfer = newest();
    return {key(), OperatorId(by), transfer.number, action, transfer.amount, transfer.payee, "note"};
  }
  std::string advance(Action action, const char* by = "olga") { return submit(step(action, by)); }
  std::string announce(const char* name, const char* amount) {
    return submit(AnnounceDeposit{key(), OperatorId("ada"), InvestorId(name), Money::parse(amount)});
  }

  const TransfersState& transfers() { return rig.state<Transfers>(rig.shard().text()); }
  const Transfer& newest() { return *transfers().find(transfers().transfers); }
  Money cash(const char* name) { return rig.state<Investor>(name).unallotted; }
};

}  // namespace

TEST_CASE("Without a policy, a withdrawal is paid at once and leaves no transfer") {
  account::PooledAccount account;
  account.deposit("ann", 100'000);
  CHECK(account.withdraw("ann", "50000").empty());
  CHECK(account.paid("ann") == Money::whole(50'000));
  CHECK(account.submit(AnnounceDeposit{account.key(), OperatorId("ada"), InvestorId("ann"), Money::whole(1)}) == "TRANSFERS_OFF");
  CHECK(account.rig.all<TransferUpdated>().empty());
  CHECK(account.rig.all<TransferPolicyApplied>().empty());
}

TEST_CASE("A large withdrawal is requested, approved, collected, sent and confirmed") {
  GuardedAccount account;
  const WithdrawFunds command = account.withdrawal("ann", 25'000);
  account.submit(command);
  account.submit(command);
  REQUIRE(account.transfers().open.size() == 1);
  CHECK(account.newest().status == Status::requested);
  CHECK(account.alerts("APPROVAL_NEEDED") == 1);
  CHECK(account.advance(Action::send) == "TRANSFER_STATE");
  CHECK(account.advance(Action::approve, "ada") == "SAME_OPERATOR");
  AdvanceTransfer other = account.step(Action::approve);
  other.amount = Money::whole(2'500);
  CHECK(account.submit(other) == "APPROVAL_MISMATCH");
  other = account.step(Action::approve);
  other.payee = "elsewhere";
  CHECK(account.submit(other) == "APPROVAL_MISMATCH");
  CHECK(account.cash("ann") == Money::whole(100'000));

  const AdvanceTransfer approval = account.step(Action::approve);
  CHECK(account.submit(approval).empty());
  CHECK(account.submit(approval).empty());
  CHECK(account.submit(command).empty());
  CHECK(account.advance(Action::approve) == "TRANSFER_STATE");
  CHECK(account.newest().status == Status::collected);
  CHECK(account.cash("ann") == Money::whole(75'000));
  CHECK(account.submit(CancelTransfer{account.key(), OperatorId("ada"), account.newest().number}) == "TRANSFER_STATE");
  CHECK(account.rig.last<CommandDenied>().reason.ends_with("`tally undo`"));
  other = account.step(Action::send);
  other.amount = Money::whole(24'990);
  CHECK(account.submit(other) == "AMOUNT_MISMATCH");
  CHECK(account.set_limit(-1) == "POLICY_OUT_OF_RANGE");
  CHECK(account.advance(Action::send).empty());
  CHECK(account.advance(Action::confirm).empty());
  CHECK(account.newest().status == Status::confirmed);
  CHECK(account.transfers().open.empty());
  account.check_replay();
}

TEST_CASE("Without a policy, the announcement of a recorded deposit cannot be confirmed") {
  const bool is_recorded_first = GENERATE(false, true);
  account::PooledAccount account;
  const auto confirm = [&] { return account.submit(AdvanceTransfer{account.key(), OperatorId("ada"), 1, Action::confirm}); };
  if (is_recorded_first) account.deposit("ann", 4'990);
  account.submit(AnnounceDeposit{account.key(), OperatorId("ann"), InvestorId("ann"), Money::whole(5'000)});
  if (!is_recorded_first) account.deposit("ann", 4'990);
  account.rig.advance(7 * ns_per_day);
  CHECK(confirm() == "DEPOSIT_DUPLICATE");
  CHECK(account.rig.all<InvestorLedgerUpdated>().size() == 1);
  REQUIRE(account.submit(ReverseBooking{account.key(), OperatorId("ada"), BookingKind::deposit, 1, "a mistake"}).empty());
  CHECK(confirm().empty());
  account.check_replay();
}

TEST_CASE("A recorded deposit may match either of two announcements, and only the newest deposits are kept") {
  GuardedAccount account;
  for (std::size_t i = 0; i < recent_deposits_max; ++i) account.deposit("ann", 500);
  CHECK(account.transfers().recorded.at(InvestorId("ann")).size() == recent_deposits_max);
  account.rig.advance(3 * ns_per_day);
  account.announce("ann", "500");
  account.announce("ann", "500");
  account.deposit("ann", 500);
  account.submit(CancelTransfer{account.key(), OperatorId("ada"), account.newest().number - 1});
  CHECK(account.advance(Action::confirm).empty());
  CHECK(account.alerts("DEPOSIT_DUPLICATE") == 1);  // the cancelled one may never have been sent
}

TEST_CASE("The announcement and the reversal of a deposit each raise an alert") {
  GuardedAccount account;
  account.announce("ann", "500");
  CHECK(account.alerts("DEPOSIT_ANNOUNCED") == 1);
  account.advance(Action::confirm);
  account.advance(Action::reverse, "ada");
  account.advance(Action::approve);
  CHECK(account.alerts("DEPOSIT_REVERSED") == 1);
}

TEST_CASE("A reversal that arrives after its withdrawal was sent raises an alert") {
  GuardedAccount account;
  account.request(6'000);
  account.advance(Action::send);
  BookingReversed late;
  late.key = account.key();
  late.booking = {BookingKind::withdrawal, 1};
  late.investor = InvestorId("ann");
  late.amount = Money::whole(6'000);
  late.transfer = account.newest().number;
  account.submit(late);
  CHECK(account.alerts("REVERSAL_CONFLICT") == 1);
}

TEST_CASE("An investor's requests of the last 24 hours are added together") {
  GuardedAccount account;
  CHECK(account.request(6'000) == Status::collected);
  account.rig.advance(23 * hour_ns);
  CHECK(account.request(4'000) == Status::collected);
  CHECK(account.request(1) == Status::requested);
  CHECK(account.submit(CancelTransfer{account.key(), OperatorId("olga"), account.newest().number}).empty());
  account.rig.advance(hour_ns);
  CHECK(account.request(6'000) == Status::collected);
  CHECK(account.request(1) == Status::requested);
}

TEST_CASE("A request expires, and can then not be approved") {
  GuardedAccount account;
  account.request(25'000);
  account.rig.advance(4 * hour_ns);
  CHECK(account.newest().status == Status::expired);
  CHECK(account.alerts("APPROVAL_EXPIRED") == 1);
  CHECK(account.advance(Action::approve) == "TRANSFER_STATE");
  CHECK(account.paid("ann") == Money{});
}

TEST_CASE("Nothing is sold before the approval, and the amount is validated again then") {
  GuardedAccount account;
  SECTION("Positions are reduced only afterwards") {
    REQUIRE(account.submit(account.subscription("ann", 100'000)).empty());
    account.signal("ann", 1);
    account.submit(account.withdrawal("ann", 50'000, "", true));
    CHECK(account.of("ann").position == Quantity::whole(1'000));
    CHECK(account.advance(Action::approve).empty());
    CHECK(account.of("ann").position == Quantity::whole(500));
    CHECK(account.newest().status == Status::collected);
  }
  SECTION("The cash was allotted meanwhile") {
    account.request(50'000);
    REQUIRE(account.submit(account.subscription("ann", 60'000)).empty());
    CHECK(account.advance(Action::approve) == "INSUFFICIENT_CASH");
    CHECK(account.newest().status == Status::failed);
    CHECK(account.paid("ann") == Money{});
  }
  account.check_replay();
}

TEST_CASE("A payee needs approval once") {
  GuardedAccount account;
  CHECK(account.request(10, "DE02 1203") == Status::requested);
  CHECK(account.advance(Action::approve).empty());
  CHECK(account.request(10, "DE02 1203") == Status::collected);
  CHECK(account.request(10, "CH93 0076") == Status::requested);
}

TEST_CASE("The policy binds an investor who joins later") {
  GuardedAccount account;
  account.submit(account.subscription("bob", 0, 5));
  CHECK(account.of("bob").terms.leverage_max == Ratio::whole(1));
  account.deposit("bob", 50'000);
  account.submit(account.withdrawal("bob", 20'000));
  CHECK(account.newest().status == Status::requested);
  CHECK(account.withdraw("bob", "20000") == "OPERATOR_MISSING");
}

TEST_CASE("Higher leverage, a higher fee, a drift assignment and a new limit wait for a second operator") {
  GuardedAccount account;
  const OperatorId ada("ada");
  std::function<bool()> applied;
  SECTION("Leverage") {
    CHECK(account.submit(account.subscription("ann", 1'000, 3)) == "APPROVAL_REQUIRED");
    account.submit(SetInvestorCeiling{account.key(), ada, InvestorId("ann"), Ratio::whole(3)});
    applied = [&] { return account.submit(account.subscription("ann", 1'000, 3)).empty(); };
  }
  SECTION("Fee") {
    account.submit(SetFeeTerms{account.key(), ada, {{FactKind::performance_fee, Ratio::parse("0.2"), InvestorId("boss")}}});
    applied = [&] { return !account.treasury().fees.terms.empty(); };
  }
  SECTION("Lower hurdle") {
    const auto set_hurdle = [&](const char* hurdle) {
      const FeeTerms fee{FactKind::performance_fee, Ratio::parse("0.2"), InvestorId("boss"), {}, {}, 1, Ratio::parse(hurdle)};
      account.submit(SetFeeTerms{account.key(), ada, {fee}});
    };
    set_hurdle("0.05");
    REQUIRE(account.advance(Action::approve).empty());
    set_hurdle("0.08");  // needs no approval
    set_hurdle("0.06");
    applied = [&] { return account.treasury().fees.terms.begin()->second.hurdle == Ratio::parse("0.06"); };
  }
  SECTION("Drift") {
    account.broker_books("-30", "data fee");
    ResolveDrift command = account.resolution();
    command.investor = InvestorId("ann");
    account.submit(command);
    applied = [&] { return account.cash("ann") == Money::whole(99'970); };
  }
  SECTION("Limit") {
    account.set_limit(1'000'000);
    applied = [&] { return account.transfers().policy.approval_above == Money::whole(1'000'000); };
  }
  REQUIRE(account.newest().status == Status::requested);
  CHECK(account.advance(Action::approve, "ada") == "SAME_OPERATOR");
  CHECK_FALSE(applied());
  CHECK(account.advance(Action::approve).empty());
  CHECK(applied());
  CHECK(account.transfers().open.empty());
  account.check_replay();
}

TEST_CASE("Without a policy, an investor's own withdrawal and a loss limit's wait until an operator has sent the money") {
  account::PooledAccount account;
  account.deposit("ann", 100'000);
  SECTION("The investor withdraws, and retries") {
    const WithdrawFunds own{account.key(), InvestorId("ann"), Money::whole(89'000), false, one_cent, OperatorId("ann")};
    CHECK(account.submit(own).empty());
    CHECK(account.submit(own).empty());
  }
  SECTION("A loss limit withdraws") {
    AddSubscription add = account.subscription("ann", 100'000);
    add.loss_limit = Money::whole(90'000);
    REQUIRE(account.submit(add).empty());
    account.signal("ann", 1);
    account.price("89");
  }
  const auto open = [&] { return account.rig.state<Transfers>(account.rig.shard().text()).open; };
  REQUIRE(open().size() == 1);
  CHECK(open().at(1).amount == Money::whole(89'000));
  CHECK(account.alerts("WITHDRAWAL_COLLECTED") == 1);
  CHECK(account.submit(SetTransferPolicy{account.key(), OperatorId("ada"), {}}).empty());
  for (const Action action : {Action::send, Action::confirm})
    CHECK(account.submit(AdvanceTransfer{account.key(), OperatorId("ada"), 1, action}).empty());
  CHECK(open().empty());
  CHECK(account.paid("ann") == Money::whole(89'000));
}

TEST_CASE("A loss limit's withdrawal is collected at once, and one operator cannot both approve and send it") {
  GuardedAccount account;
  AddSubscription add = account.subscription("ann", 100'000);
  add.loss_limit = Money::whole(90'000);
  REQUIRE(account.submit(add).empty());
  account.signal("ann", 1);
  account.price("89");
  REQUIRE(account.newest().status == Status::collected);
  CHECK(account.advance(Action::send) == "APPROVAL_REQUIRED");
  CHECK(account.advance(Action::approve).empty());
  CHECK(account.advance(Action::send) == "SAME_OPERATOR");
  CHECK(account.advance(Action::confirm) == "SAME_OPERATOR");
  CHECK(account.advance(Action::send, "ada").empty());
  CHECK(account.advance(Action::confirm).empty());
  CHECK(account.paid("ann") == Money::whole(89'000));
}

TEST_CASE("An announced deposit is booked when it is confirmed, and can be reversed") {
  GuardedAccount account;
  CHECK(account.announce("bob", "0") == "AMOUNT_NOT_POSITIVE");
  CHECK(account.announce("bob", "0.001") == "AMOUNT_NOT_WHOLE_UNITS");
  CHECK(account.announce("bob", "5000").empty());
  CHECK(account.cash("bob") == Money{});
  CHECK(account.submit(CancelTransfer{account.key(), OperatorId("ann"), account.newest().number, InvestorId("ann")}) ==
        "TRANSFER_UNKNOWN");
  AdvanceTransfer confirmation = account.step(Action::confirm);
  confirmation.amount = Money::whole(4'990);
  account.submit(confirmation);
  account.submit(confirmation);
  CHECK(account.advance(Action::confirm) == "TRANSFER_STATE");
  CHECK(account.cash("bob") == Money::whole(4'990));

  REQUIRE(account.submit(account.subscription("bob", 4'000)).empty());
  const AdvanceTransfer second_reversal = account.step(Action::reverse);
  CHECK(account.advance(Action::reverse, "ada").empty());
  CHECK(account.cash("bob") == Money::whole(990));
  CHECK(account.advance(Action::approve).empty());
  CHECK(account.submit(second_reversal) == "TRANSFER_STATE");
  CHECK(account.cash("bob") == Money::whole(-4'000));
  account.check_replay();
}

TEST_CASE("Money in transit is not drift, however long it takes, and another difference still is") {
  GuardedAccount account;
  const auto drift_at = [&](std::int64_t balance) {
    account.balance = Money::whole(balance);
    account.reconcile();
    Money sum;
    for (const auto& [number, drift] : account.treasury().drifts) sum += drift.amount;
    return sum;
  };
  REQUIRE(drift_at(100'000) == Money{});
  account.request(5'000);
  account.rig.advance(30 * ns_per_day);
  CHECK(drift_at(100'000) == Money{});
  account.advance(Action::send);
  CHECK(drift_at(95'000) == Money{});
  account.advance(Action::confirm);
  account.announce("bob", "2000");
  CHECK(drift_at(95'000) == Money{});
  CHECK(drift_at(97'000) == Money{});
  account.advance(Action::confirm);
  CHECK(drift_at(97'000) == Money{});
  account.request(5'000);
  CHECK(drift_at(96'988) == Money{});
  CHECK(account.solvency("ann").suspense > Money{});
  CHECK(drift_at(91'988) == Money::whole(-12));
}

TEST_CASE("Open withdrawals explain the broker's balance only as whole amounts") {
  TransfersInTransit transit{{}, {{1, Money::whole(500)}, {2, Money::whole(70)}}};
  for (const auto& [unbooked, explained] : {std::pair{0, 0}, {70, 70}, {570, 570}, {490, 500}, {600, 570}, {-20, 0}})
    CHECK(transit.explained(Money::whole(unbooked)) == Money::whole(explained));
  for (std::uint64_t number = 3; number < 100; ++number) transit.withdrawals[number] = Money::whole(1);
  CHECK(transit.explained(Money::whole(300)) == Money::whole(300));  // too many to combine, so any amount up to their sum counts
}

TEST_CASE("The transfers that wait are bounded, and the workflows stay on while one is open") {
  GuardedAccount account;
  for (std::size_t i = 0; i < Transfers::waiting_per_investor_max; ++i) REQUIRE(account.announce("bob", "1").empty());
  CHECK(account.announce("bob", "1") == "TOO_MANY_TRANSFERS");
  CHECK(account.announce("ann", "1").empty());
  CHECK(account.submit(SetTransferPolicy{account.key(), OperatorId("ada"), {}}) == "TRANSFERS_OPEN");
}

TEST_CASE("Only a paper account funds a deposit from another investor, and only once") {
  test::OneEntity<Transfers> entity("acct");
  const InvestorId ann("ann"), bob("bob");
  const Money amount = Money::whole(500);
  const auto denial = [&](const char* key, InvestorId payer, Money asked) {
    const WithdrawFunds withdrawal{IdempotencyKey(key), payer, asked, true, one_cent, OperatorId("ada"), paper_payee(bob)};
    const auto events = entity.give(ApprovalRequested{withdrawal.key, withdrawal.by, {.withdrawal = withdrawal}, entity.now});
    const auto* denied = get_if<CommandDenied>(&events.at(0));
    return denied ? denied->reason : "";
  };
  CHECK(denial("b", ann, amount).starts_with("the broker has reported no cash"));
  const PendingTransfer deposit{bob, IdempotencyKey("d"), PendingKind::deposit, amount, entity.now};
  entity.give(ReconciliationCompleted{.range = CashRange{.pending = {deposit}}});
  CHECK(denial("b", ann, amount).starts_with("this account has real money"));
  entity.give(VenueConnected{VenueId("broker"), "", true, entity.now});
  CHECK(denial("b", bob, amount).starts_with("only another investor's"));
  CHECK(denial("b", ann, amount + one_cent).starts_with("only another investor's"));
  CHECK(denial("b", ann, amount).empty());
  CHECK(denial("c", InvestorId("cy"), amount).starts_with("a withdrawal for this deposit"));
  const Money paid = GENERATE(Money::whole(500), Money::whole(499));
  entity.give(WithdrawalSettled{IdempotencyKey("b"), ann, amount, paid, true, entity.now});
  CHECK(entity.state().find(1)->status == (paid == amount ? Status::confirmed : Status::collected));
  CHECK(entity.state().open.contains(first_automatic_transfer) == (paid != amount));
}
