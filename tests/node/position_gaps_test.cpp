// Tests of position gaps: the differences between target and actual positions that the status reports.
#include "messages/codes.hpp"
#include "node/operations/position_gaps.hpp"

#include "node/core/remedies.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/account/pooled_account.hpp"
#include "tests/actors/groups/entry_account.hpp"

using namespace tally;

namespace {

struct LongFollower {
  Subscription::State state;
  PositionMismatch row;
  TradeAttempt attempt;
  bool holds = true;

  LongFollower() {
    state.terms.active = true;
    state.lot = Quantity::whole(1);
    state.entry_size = Quantity::whole(100);
    state.heard = Subscription::Heard{};
    row.source_direction = state.heard->direction = Direction{1};
  }
};

}  // namespace

TEST_CASE("A position mismatch is a gap unless it is intentional, and a missed exit is always a gap") {
  using enum GapKind;
  struct Case {
    const char* rule;
    int position;
    std::optional<GapKind> gap;
    void (*change)(LongFollower&) = nullptr;
  };
  const Case cases[] = {
      {"A_NEW_CAUSE", 0, missed_entry},
      {"DRAWDOWN_EXCEEDED", 0, missed_entry},
      {"ORDER_CANCELED", 89, missed_entry},
      {"ORDER_CANCELED", 90, {}},
      {"ORDER_OPEN", 50, waiting_entry, [](LongFollower& f) { f.row.status = MismatchStatus::working; }},
      {"OPENINGS_STOPPED", 0, missed_entry, [](LongFollower& f) { f.attempt.halted_by_limit = true; }},
      {"OPENINGS_STOPPED", 0, {}},
      {"ORDER_REJECTED", 0, {}, [](LongFollower& f) { f.attempt.dry_run = true; }},
      {"BELOW_MIN_LOT", 0, {}},
      {"BELOW_MIN_LOT", 50, missed_entry},
      {"DRIFT_ASSIGNED", 0, {}},
      {"DRIFT_ASSIGNED", 50, missed_entry},
      {"JOINED_LATE", 0, {}},
      {"NO_FREE_SLOT", 0, {}},
      {"ENTRY_GIVEN_UP", 30, {}},
      {"ACCEPTED", 30, {}},
      {"ACCEPTED", -30, GapKind::exit},
      {"FLATTENED", 100, GapKind::exit, [](LongFollower& f) { f.state.heard->direction = {}; }},
      {"TRADING_HALTED", -1, {}, [](LongFollower& f) { f.holds = false; }},
  };
  for (const Case& c : cases) {
    CAPTURE(c.rule, c.position);
    LongFollower f;
    f.row.rule = RuleId(c.rule);
    f.state.position = Quantity::whole(c.position);
    if (c.change) c.change(f);
    const auto gap = position_gap(f.state, f.row, f.attempt, f.holds);
    CHECK((gap ? std::optional(gap->kind) : std::nullopt) == c.gap);
  }
}

TEST_CASE("A retry keeps the time of the first attempt, and a new trade does not") {
  TradeAttempts attempts;
  const auto attempt_at = [&](std::int64_t ns, int close, int open) {
    IntentCreated intent;
    intent.close = Quantity::whole(close);
    intent.target = intent.open = Quantity::whole(open);
    attempts.fold(intent, Time{ns});
    attempts.fold(IntentReleased{}, Time{ns});
    return attempts.of({});
  };
  const auto defer = [&](std::string_view obstacle) {
    EntryDeferred deferred;
    deferred.signal = IdempotencyKey("signal");
    deferred.obstacle = RuleId(obstacle);
    attempts.fold(deferred, {});
  };
  attempt_at(1, 0, 0);
  defer("MARKET_CLOSED");
  CHECK(attempt_at(2, 0, 10).entry_since.ns == 1);
  defer("DAILY_LOSS_PAUSE");
  CHECK(attempt_at(3, 0, 10).entry_since.ns == 3);
  CHECK(attempt_at(4, -10, -10).exit_since.ns == 4);
  attempts.fold(IntentCancelRequested{}, Time{5});
  CHECK(attempt_at(5, -10, 0).exit_since.ns == 4);
  CHECK(attempt_at(6, 0, 10).entry_since.ns == 6);
  CHECK(attempt_at(7, -10, 0).exit_since.ns == 7);
  DriftResolved sold_by_hand;
  sold_by_hand.subscription.emplace();
  sold_by_hand.quantity = Quantity::whole(-10);
  attempts.fold(sold_by_hand, {});
  CHECK(attempt_at(8, -10, 0).exit_since.ns == 8);
}

TEST_CASE("The retried exit of a reversal does not hide that a limit's halt has ended its entry") {
  for (const bool by_limit : {true, false}) {
    TradeAttempts attempts;
    TradingHalted halt;
    if (!by_limit) halt.by = OperatorId("ada");
    IntentCreated retry;
    retry.close = Quantity::whole(-10);
    attempts.fold(halt, {});
    attempts.fold(TradingRearmed{}, {});
    attempts.fold(PendingEntryCancelled{}, {});
    attempts.fold(retry, {});
    CHECK(attempts.of({}).halted_by_limit == by_limit);
  }
}

TEST_CASE("A command for another machine has that machine's data directory, and never the reader's") {
  const std::string remedy = "Run `tally broker check`.";
  const auto read_here = [&](const char* code) {
    return completed_remedy(code, with_own_directory(code, remedy, "/there"), {"/here"});
  };
  CHECK(read_here("NODE_NOT_READY") == "Run `tally broker check --data /there`.");
  CHECK(read_here("BROKER_DISCONNECTED") == "Run `tally broker check --data /here`.");
  CHECK(read_here("USERS_UNREADABLE") == remedy);  // on the leader
  CHECK(completed_remedy("NODE_NOT_READY", remedy, {"/here"}) == remedy);
}

TEST_CASE("The entry of a reversal that a resume has cancelled is missed before the exit fills") {
  tally::account::EntryAccount account;
  TradeAttempts attempts;
  attempts.subscriptions[SubscriptionId("A")].halted_by_limit = true;
  const auto missed = [&] {
    ShardReading reading(account.rig.journal(), account.rig.shard());
    std::string rules;
    for (const PositionGap& gap : position_gaps(reading, account.rig.shard(), position_mismatches(reading), attempts))
      if (gap.kind == GapKind::missed_entry) rules += gap.row.rule.text();
    return rules;
  };
  account.signal("A", -1);
  account.set_open("A", false);
  account.rig.market[ProductId("A")].quote = BrokerQuote{QuoteStatus::closed, {}, {}, account.rig.now + 600 * ns_per_s};
  account.submit(HaltTrading{account.key(), account.ada, "test", {}});
  account.submit(account.timed("A", 1));
  CHECK(missed().empty());
  account.submit(RequestRearm{account.key(), account.ada, "test", {}});
  account.submit(ConfirmRearm{account.key(), account.ada, account.rig.last<RearmRequested>().request});
  CHECK(missed() == "OPENINGS_STOPPED");
  const bool enters = GENERATE(true, false);
  CHECK(account.submit(EnterLate{account.key(), account.ada, SubscriptionId("A"), late_entry_wait_ms_default, !enters}).empty());
  CHECK(missed().empty());
  account.rig.market[ProductId("A")].quote = BrokerQuote{QuoteStatus::current, Price::whole(100)};
  account.set_open("A", true);
  account.wait_seconds(3'600);
  CHECK(account.position("A") == (enters ? "98" : "0"));  // the cap leaves room for both fees
  CHECK(missed().empty());
}

TEST_CASE("If short positions keep a spot venue from filling an exit, the remedy names the largest one and the quantity to buy") {
  tally::account::PooledAccount account;
  const auto enter = [&](const char* name, std::int64_t shares) {
    account.join(name, std::abs(shares) * 100);
    account.signal(name, shares > 0 ? 1 : -1);
    REQUIRE(account.of(name).position == Quantity::whole(shares));
  };
  const auto remedy_for_ann = [&](bool allows_short) {
    account.submit(VenuePermissionsReported{AccountId(account.rig.shard()), allows_short});
    account.broker_fills = false;
    account.signal("ann", 0);
    ShardReading reading(account.rig.journal(), account.rig.shard());
    const std::vector<PositionGap> gaps = position_gaps(reading, account.rig.shard(), position_mismatches(reading), {});
    REQUIRE(gaps.size() == 1);
    REQUIRE(gaps.front().exit == Quantity::whole(-100));
    return gaps.front().remedy.terminal;
  };
  enter("ann", 100);
  enter("bob", -20);
  enter("cy", -30);
  enter("dee", -10);

  SECTION("The account holds 40 of Ann's 100 shares") {
    const std::string remedy = remedy_for_ann(false);
    CHECK_THAT(remedy, ContainsSubstring("flatten --subscription cy"));
    CHECK_THAT(remedy, ContainsSubstring("buy at least 60 at the broker"));
  }
  SECTION("Another long position makes up the difference") {
    enter("eve", 60);
    CHECK(remedy_for_ann(false).empty());
  }
  SECTION("The venue allows short sales") { CHECK(remedy_for_ann(true).empty()); }
}
