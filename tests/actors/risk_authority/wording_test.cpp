// Tests of the texts that the risk authority writes to the journal.
#include "actors/rules/wording.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/risk_authority/account.hpp"

using namespace tally;
using namespace tally::test;

namespace {

constexpr std::int64_t one_day_ms = 86'400'000;

// Has an equity of 1,000,000 and holds 1,000 BTC bought at 100, so a mark price of 94 is a loss of 6,000.
Account account_holding_btc(const RiskLimits& limits) {
  Account account = Account::ready(limits);
  account.hold("BTC", 1'000, 100);
  return account;
}

RiskLimits limits_with_daily_loss() {
  RiskLimits limits = generous();
  limits.daily_loss_max = Money::whole(5'000);
  return limits;
}

std::string entry_denial_reason(Account& account) { return only<RiskRejected>(account.judge("BTC", {{0, 1}})).reason; }

}  // namespace

TEST_CASE("An amount in a recorded text is rounded to two decimals, unless it is between -1 and 1") {
  CHECK(recorded_money_text(money("1234.565")) == "1,234.57");
  CHECK(recorded_money_text(money("0")) == "0.00");
  CHECK(recorded_money_text(money("-0.0042")) == "-0.0042");
}

TEST_CASE("A denial cites a daily loss halt from an earlier day instead of today's loss") {
  Account account = account_holding_btc(limits_with_daily_loss());
  const std::string cause = only<TradingHalted>(account.mark("BTC", 94)).reason;
  account.pass(one_day_ms);
  account.mark("BTC", 94);

  CHECK(cause == "Equity fell by 6,000.00 within one UTC day, above the daily loss limit of 5,000.00. Entries are halted.");
  CHECK(entry_denial_reason(account) ==
        "An earlier halt is still in force. Recorded cause: " + cause + " To allow entries again, run `tally risk resume`.");
}

TEST_CASE("A denial cites a drawdown halt after equity has recovered") {
  RiskLimits limits = generous();
  limits.drawdown_max = Ratio::parse("0.005");
  Account account = account_holding_btc(limits);
  const std::string cause = only<TradingHalted>(account.mark("BTC", 94)).reason;
  CHECK(cause ==
        "Equity fell by 6,000.00 from its peak of 1,000,000.00, above the drawdown limit of 0.005 times the peak. Entries are "
        "halted.");
  account.mark("BTC", 100);
  CHECK(entry_denial_reason(account) ==
        "An earlier halt is still in force. Recorded cause: " + cause + " To allow entries again, run `tally risk resume`.");
}

TEST_CASE("A denied resume names only the limit that is still exceeded") {
  Account account = account_holding_btc(limits_with_daily_loss());
  account.mark("BTC", 94);
  const std::uint64_t request = only<RearmRequested>(account.request_rearm()).request;
  CHECK(only<CommandDenied>(account.confirm_rearm(request)).reason ==
        "Today's loss of 6,000.00 still exceeds its limit. Raise the limit or wait for the next UTC day.");
}

TEST_CASE("A leverage denial states that subscriptions have no equity") {
  Account account = Account::ready(generous(), Money{});
  account.deposit(Money::whole(1'000'000));  // not allotted to any subscription
  CHECK(entry_denial_reason(account) == "The equity in subscriptions is 0.00. Entries require positive equity.");
}
