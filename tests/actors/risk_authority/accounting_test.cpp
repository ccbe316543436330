// Tests of splits, dividends, foreign currencies and written options in the account's risk measures. The fixture's judge() runs
// the pre-trade risk check on a list of {exit, entry} quantities.
#include "actors/risk_authority/exposure.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/risk_authority/account.hpp"

using namespace tally;
using namespace tally::test;

namespace {

PositionsConverted split_of(const Account& account, std::int64_t before, std::int64_t after) {
  PositionsConverted split;
  split.product = ProductId("BTC");
  split.new_shares = after;
  split.old_shares = before;
  split.effective_at = account.now;
  split.rows = {{InvestorId("ann"), SubscriptionId("sub-1"), Quantity::whole(before), Quantity::whole(after)}};
  return split;
}

std::vector<Message> mark_in_dollars(Account& account, std::int64_t price, const char* rate) {
  MarkCaptured mark{ProductId("ACME"), Price::whole(price), "test", account.now, {}};
  if (rate) mark.rate = ExchangeRate{Price::parse(rate), "test", account.now};
  return account.give(mark);
}

Account euro_account() {
  Account account = Account::ready(generous(), Money::whole(20'000));
  ProductDefined share{ProductId("ACME"), Quantity::whole(1), Price::whole(1), 1, one_cent};
  ProductDefined pair = share;
  share.currency = pair.base_currency = "USD";
  pair.product = ProductId("USDEUR");
  account.give({share, pair});
  return account;
}

}  // namespace

TEST_CASE("A split is no drawdown, and it reports that limits in shares are unchanged") {
  RiskLimits limits = generous();
  limits.drawdown_max = Ratio::parse("0.05");
  Account account = Account::ready(limits, Money::whole(1'000));
  account.hold("BTC", 10, 100);
  CHECK(only<AlertTriggered>(account.give(split_of(account, 10, 40))).rule == RuleId("LIMITS_NOT_SPLIT"));
  account.pass(1);
  CHECK(account.mark("BTC", 25).empty());
  CHECK(equity(account.state()) == Money::whole(1'000));

  PriceWatch watch;
  RiskAuthority::watches(account.state(), watch);
  CHECK(watch.held.at(0).quantity == Quantity::whole(40));
  CHECK(watch.splits.size() == 1);
}

TEST_CASE("A reverse split that is booked late leaves no false peak") {
  Account account = Account::ready(generous(), Money::whole(1'000));
  account.hold("BTC", 10, 100);
  const PositionsConverted split = split_of(account, 10, 1);
  account.pass(1);
  account.mark("BTC", 1'000);
  account.give(PriceReached{});
  REQUIRE(account.state().peak == Money::whole(10'000));
  account.give(split);
  CHECK(equity(account.state()) == Money::whole(1'000));
  CHECK(drawdown(account.state()) == Money{});
}

TEST_CASE("A dividend counts towards equity from its ex-date, and only once") {
  Account account = Account::ready(generous(), Money::whole(1'000));
  CashAttributed dividend;
  dividend.rows = {{.investor = InvestorId("ann"), .subscription = SubscriptionId("sub-1"), .receivable = Money::whole(5)}};
  account.give(dividend);
  CHECK(equity(account.state()) == Money::whole(1'005));
  dividend.rows[0].cash = Money::whole(5);
  dividend.rows[0].receivable = Money::whole(-5);
  account.give(dividend);
  CHECK(equity(account.state()) == Money::whole(1'005));
}

TEST_CASE("A foreign position is valued at the recorded rate, with or without a conversion (examples X1 and X2)") {
  const bool converts = GENERATE(false, true);
  Account account = euro_account();
  mark_in_dollars(account, 150, "0.92");
  if (converts) {
    account.give(
        OrderFilled{{}, {ProductId("USDEUR")}, {}, Side::buy, Quantity::whole(15'000), Price::parse("0.92"), {}, {}, {}, {}});
  }
  account.hold("ACME", 100, 150);
  CHECK(equity(account.state()) == Money::whole(20'000));
  CHECK(gross_notional(account.state()) == Money::whole(13'800));
  account.pass(1);
  mark_in_dollars(account, 165, "0.88");
  CHECK(equity(account.state()) == Money::whole(converts ? 20'720 : 21'320));
}

TEST_CASE("A missing or stale exchange rate denies entries, and no exit") {
  Account account = euro_account();
  mark_in_dollars(account, 150, nullptr);
  CHECK(denied_by(account.judge("ACME", {{0, 1}})) == "RATE_MISSING");
  mark_in_dollars(account, 150, "0.92");
  account.pass(default_rate_age_ms_max);
  mark_in_dollars(account, 150, nullptr);
  CHECK(denied_by(account.judge("ACME", {{0, 1}})) == "");
  account.pass(1);
  CHECK(denied_by(account.judge("ACME", {{0, 1}})) == "RATE_STALE");
  CHECK(denied_by(account.judge("ACME", {{-1, 0}})) == "");
}

TEST_CASE("A written option counts at its potential cost, and a bought option at its premium") {
  const auto [kind, contracts, denial] = GENERATE(table<ContractKind, std::int64_t, std::string>({
      {ContractKind::put, -11, ""},  // 11 x 100 x 90
      {ContractKind::put, -12, "LEVERAGE_EXCEEDED"},
      {ContractKind::call, -10, ""},  // 10 x 100 x (90 + 2)
      {ContractKind::call, -11, "LEVERAGE_EXCEEDED"},
      {ContractKind::put, 500, ""},
  }));
  RiskLimits limits = generous();
  limits.leverage_max = Ratio::whole(1);
  Account account = Account::ready(limits, Money::whole(100'000));
  ProductDefined option{ProductId("OPTION"), Quantity::whole(1), Price::whole(1), 100, one_cent};
  option.contract = ContractTerms{kind, account.now + ns_per_day, ProductId("BTC"), Price::whole(90)};
  account.give(option);
  account.mark("OPTION", 2);
  CHECK(denied_by(account.judge("OPTION", {{0, contracts}})) == denial);
}
