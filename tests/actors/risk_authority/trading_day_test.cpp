// The daily loss on the live clock, where a day's last bar arrives after midnight.
#include "actors/risk_authority/deadlines.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "actors/risk_authority/limit_watch.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "messages/formats.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

// An account with 10 shares, marked at 100 at the start of day 1, and a daily loss limit of 100.
struct OvernightAccount {
  const ProductId product{"SPY"};
  RiskState state;

  OvernightAccount() {
    state.rules = newest_rules;
    state.limits.daily_loss_max = Money::whole(100);
    RiskAuthority::evolve(state, ClosingMarksRecorded{});
    change_product(state, product, [](ProductRisk& held) { held.position = Quantity::whole(10); });
    mark(100, midnight(1));
    begin_day(1);
  }

  static Time midnight(int day) { return Time{day * ns_per_day}; }
  void begin_day(int day) { RiskAuthority::evolve(state, DeadlineReached{{}, deadlines::day_begin, midnight(day)}); }
  void mark(int price, Time at) { RiskAuthority::evolve(state, MarkCaptured{product, Price::whole(price), "test", at, {}}); }
  void close(int price, int next_day) {
    RiskAuthority::evolve(state, ClosingMarksRecorded{midnight(next_day), {{product, Price::whole(price), midnight(next_day)}}});
  }
  bool halts() const { return !violations_of(state).empty(); }
};

}  // namespace

TEST_CASE("A late bar neither adds to the next day's loss nor hides it") {
  const int close = GENERATE(93, 120);
  OvernightAccount account;
  account.begin_day(2);
  if (GENERATE(false, true)) account.mark(close, OvernightAccount::midnight(2));
  account.mark(close - 7, OvernightAccount::midnight(2) + ns_per_s);
  account.close(close, 2);
  CHECK(daily_loss(account.state) == Money::whole(70));
  CHECK_FALSE(account.halts());
}

TEST_CASE("A late bar that takes its own day beyond the limit halts entries once") {
  OvernightAccount account;
  account.mark(94, OvernightAccount::midnight(2) + -3'600 * ns_per_s);
  account.begin_day(2);
  account.close(89, 2);
  CHECK(violations_of(account.state).size() == 1);
  RiskAuthority::evolve(account.state, TradingHalted{{}, {}, RuleId("DAILY_LOSS_EXCEEDED"), {}});
  account.state.halts.clear();
  CHECK_FALSE(account.halts());
}

TEST_CASE("A dividend that is booked before the first price of its ex-date offsets the fall of that price") {
  OvernightAccount account;
  account.state.prices.live = true;
  CashAttributed dividend;
  dividend.effective_at = dividend.at = OvernightAccount::midnight(4);
  dividend.rows = {{.investor = InvestorId("ann"), .subscription = SubscriptionId("ann-SPY"), .receivable = Money::whole(110)}};
  account.begin_day(2);  // the node was off, so no later day has begun
  RiskAuthority::evolve(account.state, dividend);
  account.mark(89, dividend.at + ns_per_s);
  CHECK(daily_loss(account.state) == Money{});
}

TEST_CASE("The days of an outage are measured one by one") {
  OvernightAccount account;
  account.begin_day(4);
  account.close(93, 2);
  account.close(86, 3);
  CHECK_FALSE(account.halts());
  account.close(75, 4);
  CHECK(account.halts());
}
