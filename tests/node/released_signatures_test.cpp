// Tests of the legacy overloads that only programs written for an earlier release call. The namespace `wishes` holds a
// subscription's decisions about its intents, and a tape is a recording of market data.
#include "actors/subscription/wishes.hpp"
#include "node/account/feeds/feed_outlet.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/account_story.hpp"
#include "tests/node/venue_process/venue_at_home.hpp"

using namespace tally;

namespace {

struct ReleasedDecision {
  ReleasedDecision() { state.heard = Subscription::Heard{}; }

  wishes::State state;
  std::uint64_t sequence = 0;
  std::vector<Event> events;
  wishes::Outlet out{{Subscription::kind, Symbol("s")}, sequence, events};
};

}  // namespace

TEST_CASE("A feed outlet publishes a single bar, and records its position in the tape") {
  AccountStory story;
  FeedOutlet outlet(story.node(), "feed");
  const BarObserved bar = bar_of(0);
  CHECK(outlet.show(bar, 7).accepted);
  const FeedOutlet::Known known = outlet.known({bar.product});
  CHECK(known.record == 7);
  CHECK(known.closes.at(bar.product) == bar.closed_at);
  CHECK(outlet.show(bar_of(1, "-100"), 8).code == "IMPOSSIBLE_PRICE");
}

TEST_CASE_METHOD(ReleasedDecision, "The legacy emit_entry makes the entry the whole target, and releases a refused one") {
  IntentCreated intent;
  intent.target = Quantity::whole(5);
  wishes::emit_entry(state, intent, {Quantity::whole(3), {}}, out);
  wishes::emit_entry(state, intent, {{}, RuleId("MARK_MISSING")}, out);
  REQUIRE(events.size() == 3);
  CHECK(std::get<IntentCreated>(events[0].body).target == Quantity::whole(3));
  CHECK(std::get<IntentReleased>(events[2].body).rule == RuleId("MARK_MISSING"));
}

TEST_CASE_METHOD(ReleasedDecision, "The legacy after_intent closes a position that should be flat") {
  state.position = Quantity::whole(3);
  state.intent = Subscription::Intent{};
  state.intent->filled = state.position;
  wishes::after_intent(state, RuleId("ORDER_UNFILLED"), {{}, Symbol("s")}, out);
  REQUIRE(events.size() == 1);
  CHECK(std::get<IntentCreated>(events[0].body).close == -state.position);
}
