// Tests of payouts that must wait for the broker or for a stopped entity, and of the treasury's allocation of held-back funds.
#include "actors/treasury/treasury.hpp"
#include "tests/actors/account/pooled_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

// The treasury's state alone, so that a test controls the order of its inputs.
struct TreasuryBooks {
  TreasuryState state;

  TreasuryBooks() { apply_event(ShardStarted{"node", "test", {}, 0, newest_rules}); }
  void apply_event(const auto& event) { Treasury::evolve(state, event); }
  void book(const char* name, std::int64_t amount) {
    apply_event(InvestorLedgerUpdated{{}, InvestorId(name), {}, LedgerReason::deposit, Money::whole(amount), {}});
  }
  InvestorSolvency of(const char* name) const { return solvency_of(state)[state.account_index.at(InvestorId(name))]; }
  RuleId hold() const { return payout_hold(state, 0).value_or(PayoutHold{}).rule; }
};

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
  books.apply_event(ReconciliationCompleted{1, true, 0, CashCheck{}});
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

  books.apply_event(ReconciliationCompleted{2, true, 0});
  CHECK(books.hold() == payout_rule::reconciliation_pending);
  books.apply_event(VenueStateRequested{3, "withdrawal", {}});
  books.apply_event(ReconciliationCompleted{3, false, 1});  // a difference that did not become a drift
  CHECK(books.hold() == payout_rule::reconciliation_pending);
  books.apply_event(VenueStateRequested{4, "withdrawal", {}});
  books.apply_event(ReconciliationCompleted{4, true, 0});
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
