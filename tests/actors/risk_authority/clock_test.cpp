// Tests of the risk authority while the system clock is checked or corrected.
#include "actors/host/shard/shard_core.hpp"
#include "actors/risk_authority/deadlines.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/risk_authority/account.hpp"

using namespace tally;
using namespace tally::test;

namespace {

// An account that has lost 1,000 today.
struct LosingAccount : Account {
  LosingAccount() : Account(Account::ready()) {
    now = Time{25'000 * ns_per_day + ns_per_day / 2};
    set_back(0);
    mark("BTC", 100);
    hold("BTC", 100, 100);
    mark("BTC", 90);
  }

  std::vector<Message> set_back(std::int64_t days) {
    now = now + -days * ns_per_day;
    ShardStarted started = shard_started();
    started.live_clock = true;
    started.set_back_ns = days * ns_per_day;
    auto events = give(started);
    give(ReconciliationCompleted{1, true, 0});
    return events;
  }
  void jump(std::int64_t days, ClockVerdict verdict) {
    now = now + days * ns_per_day;
    give(ClockChecked{"node", verdict, {}, 0, now});
    mark("BTC", 90);
  }
};

}  // namespace

TEST_CASE("During a check of the clock, exits pass and the day does not end") {
  LosingAccount account;
  account.jump(365, ClockVerdict::checking);
  CHECK(follows_calendar({account.now, {RiskAuthority::kind, {}}, deadlines::day_begin}));
  CHECK(denied_by(account.judge("BTC", {{0, 1}})) == "CLOCK_UNCHECKED");
  CHECK(denied_by(account.judge("BTC", {{-100, 0}})).empty());
  CHECK(daily_loss(account.state()) == money("1000"));
}

TEST_CASE("The daily loss survives a wrong date that was accepted") {
  LosingAccount account;
  SECTION("ahead") {
    account.jump(365, ClockVerdict::unanswered);
    CHECK(daily_loss(account.state()) == Money{});
    CHECK(only<AlertTriggered>(account.set_back(365)).rule == RuleId("CLOCK_SET_BACK"));
    account.jump(0, ClockVerdict::corrected);
  }
  SECTION("behind") {
    account.set_back(365);
    account.jump(365, ClockVerdict::corrected);
  }
  account.mark("BTC", 85);
  CHECK(daily_loss(account.state()) == money("1500"));
  CHECK(denied_by(account.judge("BTC", {{0, 1}})).empty());
}
