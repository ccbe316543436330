// Tests that an operator's overrides of limits and budgets survive restarts with a changed profile.
#include "node/storage/operator_overrides.hpp"

#include "actors/risk_authority/risk_authority.hpp"
#include "node/core/fresh_key.hpp"
#include "node/storage/shard_reading.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/account_story.hpp"

using namespace tally;

namespace {

const SignalSourceId trend("trend"), turn("turn");

class RestartedNode {
 public:
  Profile profile = AccountStory::default_profile();

  // Starts the node, runs `meanwhile`, and stops the node. Returns the resulting risk state.
  RiskState run_node(const std::function<void(AccountStory&)>& meanwhile = {}) {
    AccountStory story(journal_, profile);
    if (meanwhile) meanwhile(story);
    return ShardReading(*journal_, story.account()).state<RiskAuthority>(story.account());
  }

 private:
  std::shared_ptr<Journal> journal_ = std::make_shared<MemoryJournal>();
};

}  // namespace

TEST_CASE("A limit override survives profile changes to other limits, but not to that limit") {
  RestartedNode restarted;
  const RiskLimits first = restarted.run_node().limits;
  const RiskState tight = restarted.run_node([&](AccountStory& story) {
    ChangeLimits by_hand{fresh_key(), OperatorId("ada"), first, PickerKey::account_and_source};
    by_hand.limits.order_notional_max = Money::whole(100);
    by_hand.limits.daily_loss_max.reset();
    by_hand.equity_limits.daily_loss_fraction_max = Ratio::parse("0.03");
    story.say(by_hand);
  });
  CHECK(tight.limits.order_notional_max == Money::whole(100));

  restarted.profile.limits.leverage_max = Ratio::whole(3);
  restarted.profile.equity_limits.daily_loss_halt_ends = true;
  for (int i = 0; i < 3; ++i) {  // it also survives further restarts
    const RiskState after_restart = restarted.run_node();
    CHECK(after_restart.limits.leverage_max == Ratio::whole(3));
    CHECK(after_restart.limits.order_notional_max == Money::whole(100));
    CHECK_FALSE(after_restart.limits.daily_loss_max);
    CHECK(after_restart.equity_limits == EquityLimits{{}, {}, Ratio::parse("0.03"), true});
    CHECK(after_restart.picker_key == PickerKey::account_and_source);
  }
  restarted.profile.limits.order_notional_max = Money::whole(200);
  const RiskState last = restarted.run_node();
  CHECK(last.limits.order_notional_max == Money::whole(200));
  CHECK_FALSE(last.limits.daily_loss_max);
}

TEST_CASE("A budget override survives profile changes to other budgets, but not to that budget") {
  RestartedNode restarted;
  restarted.profile.budgets.emplace();
  restarted.profile.budgets->sources = {{trend, Ratio::parse("0.5")}, {turn, Ratio::parse("0.5")}};
  restarted.run_node([&](AccountStory& story) {
    ChangeBudgets by_hand{fresh_key(), OperatorId("ada"), true};
    by_hand.budgets = {{trend, Ratio::parse("0.1")}, {SignalSourceId("third"), Ratio::parse("0.2")}};
    story.say(by_hand);
  });
  restarted.profile.budgets->sources[1].weight = Ratio::parse("0.4");
  for (int i = 0; i < 2; ++i) {
    const RiskState after_restart = restarted.run_node();
    CHECK(after_restart.budgets_on);
    CHECK(after_restart.budgets.at(trend) == Ratio::parse("0.1"));
    CHECK(after_restart.budgets.at(turn) == Ratio::parse("0.4"));
    CHECK(after_restart.budgets.at(SignalSourceId("third")) == Ratio::parse("0.2"));
  }
  restarted.profile.budgets->sources[0].weight.reset();
  CHECK_FALSE(restarted.run_node().budgets.contains(trend));
}

TEST_CASE("Limit changes are reported, including the removal of a limit") {
  RiskState state;
  state.limits.leverage_max = Ratio::whole(5);
  state.limits.drawdown_max = Ratio::parse("0.5");
  ChangeLimits limit_change;
  limit_change.limits = state.limits;
  CHECK(changed_limits(state, limit_change).empty());
  limit_change.limits.leverage_max = Ratio::whole(7);
  limit_change.limits.drawdown_max.reset();
  CHECK(changed_limits(state, limit_change) == "leverageMax 5 -> 7, drawdownMax 0.5 -> none");
}
