// Tests of the texts that the risk authority writes to the journal. Version 6 of the decision rules uses the current wording.
// Version 5 must keep its exact bytes, so that old journals replay.
#include "actors/rules/wording.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/risk_authority/account.hpp"

using namespace tally;
using namespace tally::test;

namespace {

constexpr std::int64_t one_day_ms = 86'400'000;

void restart_with_rules(Account& account, std::uint16_t rules) {
  account.give(ShardStarted{"node", "build", account.now, 0, rules});
  account.give(ReconciliationCompleted{2, true, 0});
}

// Has an equity of 1,000,000 and holds 1,000 BTC bought at 100, so a mark price of 94 is a loss of 6,000.
Account account_holding_btc(std::uint16_t rules, const RiskLimits& limits) {
  Account account = Account::ready(limits);
  restart_with_rules(account, rules);
  account.give(
      CapitalAllotted{account.next_key(), InvestorId("ann"), SubscriptionId("sub-1"), Money::whole(1'000'000), account.now});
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

TEST_CASE("worded() selects the text by rules version and rounds money only in the current wording") {
  constexpr LegacyText old_text{"{} has {} in {}"};
  const auto text = [&](std::uint16_t rules, const char* amount) {
    return worded(rules, old_text, "{2}: {1} for {0}", InvestorId("ann"), money(amount), std::string("{0}"));
  };
  CHECK(text(5, "1234.565") == "ann has 1234.565 in {0}");
  CHECK(text(6, "1234.565") == "{0}: 1,234.57 for ann");
  CHECK(text(6, "0") == "{0}: 0.00 for ann");
  CHECK(text(6, "-0.0042") == "{0}: -0.0042 for ann");
}

TEST_CASE("A denial cites a daily loss halt from an earlier day instead of today's loss") {
  const std::uint16_t rules = GENERATE(std::uint16_t{5}, std::uint16_t{6});
  Account account = account_holding_btc(rules, limits_with_daily_loss());
  const std::string cause = only<TradingHalted>(account.mark("BTC", 94)).reason;
  account.pass(one_day_ms);
  account.mark("BTC", 94);

  if (rules == 5) {
    CHECK(cause == "Equity fell by 6000 since the UTC day began, beyond 5000. Openings are halted.");
    CHECK(entry_denial_reason(account) ==
          "The account lost 0 since the UTC day began; the limit is 5000, and openings stay halted until re-armed.");
  } else {
    CHECK(cause == "Equity fell by 6,000.00 within one UTC day, above the daily loss limit of 5,000.00. Entries are halted.");
    CHECK(entry_denial_reason(account) ==
          "An earlier halt is still in force. Recorded cause: " + cause + " To allow entries again, run `tally risk resume`.");
  }
}

TEST_CASE("A denial cites a drawdown halt after equity has recovered, even if older rules recorded the halt") {
  RiskLimits limits = generous();
  limits.drawdown_max = Ratio::parse("0.005");
  Account account = account_holding_btc(5, limits);
  const std::string cause = only<TradingHalted>(account.mark("BTC", 94)).reason;
  CHECK(cause == "Equity fell by 6000 from 1000000, beyond a share of 0.005. Openings are halted.");
  account.mark("BTC", 100);
  CHECK(entry_denial_reason(account) ==
        "The account lost 0 from its highest equity of 1000000; the limit is a share of 0.005, and openings stay halted until "
        "re-armed.");

  restart_with_rules(account, 6);
  CHECK(entry_denial_reason(account) ==
        "An earlier halt is still in force. Recorded cause: " + cause + " To allow entries again, run `tally risk resume`.");
}

TEST_CASE("A denied resume names only the limit that is still exceeded") {
  const std::uint16_t rules = GENERATE(std::uint16_t{5}, std::uint16_t{6});
  Account account = account_holding_btc(rules, limits_with_daily_loss());
  account.mark("BTC", 94);
  const std::uint64_t request = only<RearmRequested>(account.request_rearm()).request;
  CHECK(only<CommandDenied>(account.confirm_rearm(request)).reason ==
        (rules == 5 ? "The loss is still beyond its limit (drawdown 6000, today 6000): change the limit first."
                    : "Today's loss of 6,000.00 still exceeds its limit. Raise the limit or wait for the next UTC day."));
}

TEST_CASE("A leverage denial states that subscriptions have no equity") {
  const std::uint16_t rules = GENERATE(std::uint16_t{5}, std::uint16_t{6});
  Account account = Account::ready();  // the deposit is not allotted to any subscription
  restart_with_rules(account, rules);
  CHECK(entry_denial_reason(account) ==
        (rules == 5 ? "No margin is left: the gross notional would be 100 on an equity of 0 in subscriptions, beyond the limit "
                      "of 1000 times."
                    : "The equity in subscriptions is 0.00. Entries require positive equity."));
}
