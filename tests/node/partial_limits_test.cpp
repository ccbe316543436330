// Risk limits as the running account applies them.
#include "node/core/fresh_key.hpp"
#include "node/core/risk_text.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/story_tables.hpp"

using namespace tally;

namespace {

ChangeLimits change_of(const std::string& assignment) {
  ChangeLimits change{fresh_key(), OperatorId("olga"), {}};
  set_limit(change, assignment);
  return change;
}

}  // namespace

TEST_CASE("A change of one limit keeps the others, whatever its sender knew of them") {
  AccountStory story;
  const Message position = change_of("positionMax=700");
  story.say(change_of("dailyLossMax=500"));
  story.say(change_of("tradepickerKey=account_and_source"));
  story.say(position);
  story.say(position);
  story.say(change_of("orderQuantityMax=none"));
  const LimitsChanged now = story_events<LimitsChanged>(story).back();
  CHECK(now.version == 5);
  CHECK(now.limits.position_max == Quantity::whole(700));
  CHECK(now.limits.daily_loss_max == Money::whole(500));
  CHECK(now.limits.leverage_max == Ratio::whole(5));
  CHECK_FALSE(now.limits.order_quantity_max);
  CHECK(now.picker_key == PickerKey::account_and_source);
  CHECK(story_events<CommandDenied>(story).empty());
}

TEST_CASE("No subscription sells another's position if the limits or the simulated venue forbid shorts") {
  Profile profile = AccountStory::default_profile();
  (GENERATE(false, true) ? profile.limits.allow_short : profile.venue_reach.allow_short) = false;
  AccountStory story(std::make_shared<MemoryJournal>(), profile);
  story.minute("42000", "475");
  story.deposit("ada", "100000");
  story.deposit("bob", "100000");
  story.subscribe("ada-spy", "ada", "trend", "SPY", "60000");
  story.subscribe("bob-spy", "bob", "turn", "SPY", "10000");
  for (const auto& [source, direction] : {std::pair{"trend", 1}, {"turn", -1}}) {
    story.signal(source, "SPY", direction);
    for (int i = 0; i < 4; ++i) story.minute("42000", "475");
  }
  const auto orders = story_events<OrderCommanded>(story);
  REQUIRE(orders.size() == 1);
  CHECK(orders[0].side == Side::buy);
  CHECK(story_events<IntentReleased>(story).back().rule.text() == "SHORT_NOT_ALLOWED");
}
