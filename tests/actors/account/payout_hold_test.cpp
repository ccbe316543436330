// Tests of payouts that must wait for the broker or for a stopped entity, and of the treasury's allocation of held-back funds.
#include "actors/treasury/periods/seal_check.hpp"
#include "actors/treasury/treasury.hpp"
#include "tests/actors/account/pooled_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// The treasury's state alone, so that a test controls the order of its inputs.
struct TreasuryBooks {
  TreasuryState state;

  explicit TreasuryBooks(std::uint16_t rules = newest_rules) { apply_event(ShardStarted{"node", "test", {}, 0, rules}); }
  void apply_event(const auto& event) { Treasury::evolve(state, event); }
  void book(const char* name, std::int64_t amount) {
    apply_event(InvestorLedgerUpdated{{}, InvestorId(name), {}, LedgerReason::deposit, Money::whole(amount), {}});
  }
  void pay(const char* name, std::int64_t amount) {
    apply_event(InvestorLedgerUpdated{{}, InvestorId(name), {}, LedgerReason::withdrawal, Money::whole(-amount), {}});
  }
  // The broker agrees with the books.
  void reconcile(std::uint64_t request) {
    const CashRange range{.match = BalanceMatch::one};
    apply_event(ReconciliationCompleted{.request = request, .clean = true, .cash = CashCheck{}, .range = range});
  }
  InvestorSolvency of(const char* name) const { return solvency_of(state)[state.account_index.at(InvestorId(name))]; }
  RuleId hold() const { return payout_hold(state, 0).value_or(PayoutHold{}).rule; }
};

// A cash check as rules version 8 recorded it.
CashCheck awaiting_deposit(const char* name, std::int64_t amount) {
  CashCheck check;
  check.awaited = check.deposits = Money::whole(amount);
  check.depositors = {{InvestorId(name), Money::whole(amount), {}}};
  return check;
}

void stop_on_next_input(PooledAccount& account, const EntityRef& target) {
  account.rig.host().on_fault([target](const EntityRef& entity, Offset, std::uint32_t) { return entity == target ? "x" : ""; });
}

void resume(PooledAccount& account, const EntityRef& target) {
  account.rig.host().on_fault(nullptr);
  account.rig.advance(ns_per_s);
  account.submit(EntityResumed{account.key(), OperatorId("ada"), target});
}

}  // namespace

TEST_CASE("If the books are in doubt, payouts wait for a conclusive reconciliation that was requested afterwards") {
  TreasuryBooks books;
  books.book("ann", 1'000);
  books.reconcile(1);
  books.apply_event(VenueStateRequested{2, "schedule", {}});
  REQUIRE(books.hold().empty());

  SECTION("A report names an unknown order") { books.apply_event(ReportMismatched{{}, {}, RuleId("UNKNOWN_ORDER"), ""}); }
  SECTION("A position drift ends") {
    DriftResolved resolved;
    resolved.resolution = DriftResolution::explained_by_fills;
    books.apply_event(resolved);
  }
  SECTION("Cash is assigned while a deposit is in transit") {
    books.state.cash_check.awaited = Money::whole(10);
    DriftResolved resolved;
    resolved.kind = DriftKind::cash;
    resolved.resolution = DriftResolution::assigned;
    resolved.investor = InvestorId("ann");
    books.apply_event(resolved);
  }
  SECTION("The broker session is resumed") {
    const EntityRef session{EntityKind::broker_session, Symbol("acme")};
    books.apply_event(EntityStopped{session, 1, 1, "x", {}});
    books.apply_event(EntityResumed{{}, OperatorId("ada"), session});
  }
  CHECK(books.hold() == payout_rule::reconciliation_pending);

  books.reconcile(2);
  CHECK(books.hold() == payout_rule::reconciliation_pending);
  books.apply_event(VenueStateRequested{3, "withdrawal", {}});
  // A position differed while fills kept arriving, so it did not become a drift.
  books.apply_event(ReconciliationCompleted{.request = 3, .differences = 1, .cash_skipped = true});
  CHECK(books.hold() == payout_rule::reconciliation_pending);
  books.apply_event(VenueStateRequested{4, "withdrawal", {}});
  books.reconcile(4);
  CHECK(books.hold().empty());
}

TEST_CASE("The shares of a shortfall cover it completely, even if it does not divide evenly") {
  TreasuryBooks books;
  books.book("ann", -100);
  for (const char* name : {"bob", "cy", "dee"}) books.book(name, 1'000);
  const Money covered = books.of("bob").held_back() + books.of("cy").held_back() + books.of("dee").held_back();
  CHECK(covered >= Money::whole(100));
  CHECK(covered < Money::parse("100.01"));
}

TEST_CASE("A later depositor bears the part of a shortfall that the earlier investors cannot") {
  TreasuryBooks books;
  books.book("ann", -500);
  books.book("bob", 100);
  books.apply_event(ShortfallUpdated{InvestorId("ann"), Money::whole(500), {}, {}});
  books.book("dee", 5'000);
  CHECK(books.of("bob").available == Money{});
  CHECK(books.of("dee").shortfall_share == Money::whole(400));
}

TEST_CASE("A deposit in transit is held back from its depositor, and from the others if the depositor cannot cover it") {
  TreasuryBooks books;
  books.book("ann", 300);
  books.book("bob", 1'000);
  const PendingTransfer deposit{InvestorId("ann"), IdempotencyKey("d"), PendingKind::deposit, Money::whole(500), {}};
  const CashRange range{.pending = {deposit}, .match = BalanceMatch::one};
  books.apply_event(ReconciliationCompleted{.request = 1, .clean = true, .cash = CashCheck{}, .range = range});
  CHECK(books.of("ann").available == Money{});
  CHECK(books.of("bob").held_back() == Money::whole(200));
}

TEST_CASE("A deposit that rules version 8 left in transit is held back in the same way") {
  TreasuryBooks books(8);
  books.book("ann", 300);
  books.book("bob", 1'000);
  books.apply_event(ReconciliationCompleted{1, true, 0, awaiting_deposit("ann", 500)});
  CHECK(books.of("ann").available == Money{});
  CHECK(books.of("bob").held_back() == Money::whole(200));
  CHECK_THAT(seal_remark(books.state, {}, {}), ContainsSubstring("Deposits of 500.00"));
}

// Rules version 8 recorded the broker's surplus over the books as a drift. If neither transfer has moved, it is 2,000 - 1,000. If
// the transfers do not explain it, the deposit may have arrived and the payout may not have left, so it should have been 2,000.
// A difference of up to 1 % of the smaller transfer counts as a charge, and hides nothing else.
TEST_CASE("A loss that transfers of rules version 8 may hide is held back from every investor, and prevents a seal") {
  const auto [surplus, hidden] = GENERATE(table<int, int>({{1'000, 0}, {500, 1'500}, {995, 5}}));
  CAPTURE(surplus);
  TreasuryBooks books(8);
  books.book("ann", 10'000);
  books.book("bob", 5'000);
  books.apply_event(ReconciliationCompleted{1, true, 0, CashCheck{}});
  books.book("ann", 1'000);
  books.pay("bob", 2'000);

  DriftDetected drift;
  drift.drift = 1;
  drift.kind = DriftKind::cash;
  drift.amount = drift.origin.emplace().unexplained = Money::whole(surplus);
  books.apply_event(drift);
  CashCheck check = awaiting_deposit("ann", 1'000);
  check.withdrawals = Money::whole(surplus + 1'000);
  books.apply_event(
      ReconciliationCompleted{.request = 2, .clean = true, .cash = check, .unproven = Money::whole(2'000 - surplus)});

  CHECK(books.of("ann").held_back() == Money::whole(std::max(1'000, hidden)));  // her deposit may be a part of the loss
  CHECK(books.of("bob").held_back() == Money::whole(hidden));
  CHECK(check_seal(books.state, {}).value_or(FactRefusal{}).rule.text() == (hidden > 0 ? "CASH_MISSING" : ""));
}

TEST_CASE("A fee that is reported after its payer has sold is not offset by another holder's income") {
  PooledAccount account;
  account.join("ann", 1'000);
  account.join("bob", 1'000);
  account.signal("ann", 1);
  account.signal("ann", 0);
  account.broker_books("-100", "commission");
  account.signal("bob", 1);
  account.broker_books("90", "dividend");
  CHECK(account.solvency("ann").held_back() == Money::whole(100));
}

TEST_CASE("A price that arrives late does not replace a newer one in an investor's equity") {
  PooledAccount account;
  account.join("ann", 1'000);
  account.signal("ann", 1);
  account.submit(MarkCaptured{account.product, Price::whole(120), "test", account.rig.now + -ns_per_s, {}});
  CHECK(account.solvency("ann").equity == Money::whole(1'000));
}

TEST_CASE("A payout approval that was queued for a stopped investor entity is checked again") {
  PooledAccount account;
  account.deposit("ann", 500);
  account.join("ann", 1'000);
  account.signal("ann", 1);
  account.broker_responds = false;
  account.price("150");
  REQUIRE(account.withdraw("ann", "500").empty());

  const EntityRef investor{EntityKind::investor, Symbol("ann")};
  stop_on_next_input(account, investor);
  account.submit(ConfirmPrice{account.key(), OperatorId("ada"), account.product});
  REQUIRE(account.rig.all<PayoutCleared>().size() == 1);
  account.broker_trades(-10, 150);
  resume(account, investor);
  CHECK(account.paid("ann") == Money{});
  CHECK(account.rig.last<PayoutHeld>().rule == payout_rule::drift_open);
}

TEST_CASE("A resumed treasury clears no payout before it has processed all its queued inputs") {
  PooledAccount account;
  account.deposit("bob", 3'000);
  account.join("ann", 1'000, 5);
  account.signal("ann", 1);

  const EntityRef treasury{EntityKind::treasury, account.rig.shard()};
  stop_on_next_input(account, treasury);
  account.withdraw("bob", "3000", true);
  account.broker_trades(-50, 70);  // a loss of 1,500, of which Ann can bear 1,000
  resume(account, treasury);
  CHECK(account.paid("bob") == Money::whole(2'500));
}
