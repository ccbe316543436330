// Tests that the leverage limit counts only the equity in subscriptions, not the investors' free cash. The fixture's judge() runs
// the pre-trade risk check on a list of {exit, entry} quantities.
#include "tests/support/catch.hpp"
#include "tests/actors/risk_authority/account.hpp"

using namespace tally;
using namespace tally::test;

namespace {

// Of a deposit of 10,000, a subscription has 1,000 and holds 5 at 100. The leverage limit is 1.
struct PartlyAllotted : Account {
  PartlyAllotted() {
    RiskLimits limits = generous();
    limits.leverage_max = Ratio::whole(1);
    set(limits);
    deposit(Money::whole(10'000));
    allot(Money::whole(1'000));
    give(ReconciliationCompleted{1, true, 0});
    mark("BTC", 100);
    hold("BTC", 5, 100);
  }
  void release(std::int64_t amount) {
    give(CapitalReleased{next_key(), InvestorId("ann"), SubscriptionId("sub-1"), Money::whole(amount), true, now});
  }
};

}  // namespace

TEST_CASE("Capital that a subscription has released no longer counts toward the leverage limit") {
  PartlyAllotted account;
  account.release(300);
  CHECK(denied_by(account.judge("BTC", {{0, 3}})) == "LEVERAGE_EXCEEDED");
  CHECK(has<RiskApproved>(account.judge("BTC", {{0, 2}})));
}

TEST_CASE("Without equity in subscriptions, even an entry that lowers the account's exposure is denied") {
  const bool has_equity = GENERATE(true, false);
  PartlyAllotted account;
  account.release(has_equity ? 999 : 1'000);
  CHECK(denied_by(account.judge("BTC", {{0, -2, "sub-2"}})) == (has_equity ? "" : "LEVERAGE_EXCEEDED"));
}
