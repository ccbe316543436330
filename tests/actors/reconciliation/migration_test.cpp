// Tests of the upgrade of an account whose deposits and payouts were in transit under rules version 8. The old events are those
// that version 8 recorded, which had no list of pending transfers.
#include "actors/transfers/transfers.hpp"
#include "tests/actors/reconciliation/venue.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::test;

namespace {

using Amounts = std::map<std::string, Money>;  // by the key of the booking

Amounts amounts_of(const std::vector<PendingTransfer>& transfers) {
  Amounts amounts;
  for (const PendingTransfer& transfer : transfers) amounts[std::string(transfer.key.text())] = transfer.amount;
  return amounts;
}

// Cy has 100,000, and rules version 8 has found them at the broker.
struct OldAccount : Comparison {
  OneEntity<Transfers> transfers{"acct"};
  Money balance = Money::whole(100'000);

  OldAccount() {
    apply(ShardStarted{"node", "old", now, 0, 8});
    apply(AccountConfigured{AccountId("acct"), {}, "USD", one_cent});
    book("capital", "cy", 100'000);
    apply_old_reconciliation({});
  }

  void book(const char* key, const char* investor, std::int64_t amount) {
    const LedgerReason reason = amount > 0 ? LedgerReason::deposit : LedgerReason::withdrawal;
    apply(InvestorLedgerUpdated{IdempotencyKey(key), InvestorId(investor), {}, reason, Money::whole(amount), now});
  }

  // `drift` is the part of the broker's surplus that no tracked transfer explains.
  void apply_old_reconciliation(const CashCheck& check, Money drift = {}, Money unproven = {}) {
    const std::uint64_t request = state().request_count + 1;
    apply(VenueStateRequested{request, "schedule", AccountId("acct")});
    apply(DeadlineSet{{}, "answer:" + std::to_string(request), now + Reconciliation::answer_wait_ms * ns_per_ms});
    apply(VenueStateFolded{request, true, {}, balance});
    if (drift != Money{})
      apply(DriftDetected{1, DriftKind::cash, {}, {}, {}, {}, "", now, drift, "", "", DriftOrigin{0, now, now, {}, {}, drift}});
    apply(ReconciliationCompleted{.request = request, .clean = true, .cash = check, .unproven = unproven});
  }

  // Reconciles under today's rules, which must leave no drift.
  CashRange reconcile() {
    if (!state().request) ask();
    VenueStateFolded folded = report({});
    folded.cash = balance;
    const auto completed = only<ReconciliationCompleted>(give(folded));
    CHECK(completed.clean);
    CHECK(state().drifts.empty());
    for (const TransferUpdated& updated : all_of<TransferUpdated>(transfers.give(completed))) give(updated);
    REQUIRE(completed.range);
    return *completed.range;
  }
};

}  // namespace

TEST_CASE_METHOD(OldAccount, "Transfers that are open under rules version 8 are migrated, however old they are") {
  book("posted", "cy", -300);
  balance -= Money::whole(300);
  apply_old_reconciliation({});

  const Money deposit = Money::whole(1'000), payout = Money::whole(20'000);
  const DepositInTransit by_bob{InvestorId("bob"), deposit, now};
  book("deposit", "bob", 1'000);
  book("payout", "cy", -20'000);
  // After five days, version 8 no longer counted them as in transit.
  const std::int64_t days = GENERATE(1, 10);
  now = now + days * ns_per_day;
  CashCheck check;
  if (days < 5) {
    check.awaited = check.deposits = deposit;
    check.depositors = {by_bob};
    check.withdrawals = payout;
  } else {
    check.surplus = payout - deposit;
  }
  apply_old_reconciliation(check, /*drift=*/payout - deposit, /*unproven=*/deposit);

  start();
  const Amounts both{{"deposit", deposit}, {"payout", payout}};
  const CashRange before = reconcile();
  CHECK(amounts_of(before.pending) == both);
  CHECK(before.posted.empty());
  CHECK(transfers.state().open.size() == 2);

  balance -= Money::whole(19'000);
  const CashRange after = reconcile();
  CHECK(after.pending.empty());
  CHECK(amounts_of(after.posted) == both);
  CHECK(transfers.state().open.empty());
}

TEST_CASE_METHOD(OldAccount, "An unconfirmed payout that left the broker under rules version 8 is posted after the upgrade") {
  const auto collect = [&](std::uint64_t number, const char* key, std::int64_t amount) {
    book(key, "cy", -amount);
    Transfer transfer;
    transfer.number = number;
    transfer.kind = TransferKind::withdrawal;
    transfer.status = TransferStatus::collected;
    transfer.key = IdempotencyKey(key);
    transfer.investor = InvestorId("cy");
    transfer.amount = Money::whole(amount);
    apply(TransferUpdated{number, {}, {}, transfer.investor, transfer, 0, now});
  };
  collect(1, "sent", 20'000);
  collect(2, "unsent", 300);
  balance -= Money::whole(20'000);
  apply_old_reconciliation({});
  // The old state marks a payout that has left by its sign.
  CHECK(state().open_transfers.withdrawals.at(1) == Money::whole(-20'000));
  CHECK(state().open_transfers.withdrawals.at(2) == Money::whole(300));

  start();
  const CashRange range = reconcile();
  CHECK(amounts_of(range.posted) == Amounts{{"sent", Money::whole(20'000)}});
  CHECK(amounts_of(range.pending) == Amounts{{"unsent", Money::whole(300)}});
}
