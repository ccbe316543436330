// Tests of the stop and flatten commands while one of the account's entities is stopped after a failure.
#include "node/client/stopping.hpp"

#include "actors/broker_session/broker_session.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/subscription/subscription.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/story_node_access.hpp"

using namespace tally;

namespace {

// ada and bob follow one source each.
void set_up_two_followers(AccountStory& story) {
  story.minute("42000.01", "475.31");
  story.deposit("ada", "100000");
  story.deposit("bob", "100000");
  story.subscribe("ada-trend", "ada", "trend", "BTC-USD", "60000");
  story.subscribe("bob-turn", "bob", "turn", "SPY", "60000");
}

HaltTrading halt(const char* key, TradingScope scope) { return {IdempotencyKey(key), OperatorId("grace"), "stop", scope}; }

Profile at_once() {
  Profile profile = AccountStory::default_profile();
  for (ProductDefined& product : profile.products) product.netting_window_ms = 0;
  return profile;
}

}  // namespace

TEST_CASE("If a stopped entity prevents cancels, the result lists the open orders and that entity") {
  const TradingScope ada{ScopeKind::investor, Symbol("ada")};
  struct Row {
    EntityRef stopped;
    TradingScope scope;
    std::size_t orders;
  };
  const Symbol account("demo");
  const Row rows[] = {{{BrokerSession::kind, account}, {}, 2},
                      {{BrokerSession::kind, account}, ada, 1},
                      {{RiskAuthority::kind, account}, ada, 1},
                      {{EntityKind::netting_book, Symbol("BTC-USD")}, ada, 1}};
  for (const Row& row : rows) {
    CAPTURE(text_of(row.stopped), row.orders);
    AccountStory story(std::make_shared<MemoryJournal>(), at_once());
    StoryNodeAccess node(story);
    set_up_two_followers(story);
    story.signal("trend", "BTC-USD", 1);
    story.signal("turn", "SPY", 1);
    node.fail(row.stopped, 3, "drill");
    for (const char* key : {"first", "again"}) {
      const Stopped stopped = stop_trading(node, halt(key, row.scope), "test", {});
      CHECK_FALSE(stopped.all);
      CHECK(stopped.orders.size() == row.orders);
      CHECK(stopped.waits);
      REQUIRE(stopped.remarks.size() == 1);
      CHECK(stopped.remarks[0].starts_with(text_of(row.stopped) + " is stopped"));
    }
  }
}

TEST_CASE("A flatten reports a stopped subscription that cannot close its position") {
  AccountStory story(std::make_shared<MemoryJournal>(), at_once());
  StoryNodeAccess node(story);
  set_up_two_followers(story);
  story.signal("trend", "BTC-USD", 1);
  story.minute("42013.37", "475.90");
  node.fail({Subscription::kind, Symbol("ada-trend")}, 3, "drill");
  const Flattened flattened =
      flatten_positions(node, {IdempotencyKey("f"), OperatorId("grace"), "flatten", {}}, positions_held(node, {}), "test", {});
  CHECK_FALSE(flattened.all);
  CHECK(flattened.waits);
  REQUIRE(flattened.remarks.size() == 1);
  CHECK(flattened.remarks[0].starts_with("subscription/ada-trend is stopped"));
}
