// By the newest rules a stop asks every book, and so does its end: what waits for its batch shows in no reservation. Limits of
// any length of time are taken as they are.
#include "messages/formats.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/risk_authority/account.hpp"

using namespace tally;
using namespace tally::test;

namespace {

Account started(std::uint16_t rules, const RiskLimits& limits = generous()) {
  Account account = Account::ready(limits);
  account.give(ShardStarted{"node", "build", account.now, 0, rules});
  account.give(ReconciliationCompleted{2, true, 0});
  account.give(
      CapitalAllotted{account.next_key(), InvestorId("ann"), SubscriptionId("sub-1"), Money::whole(1'000'000), account.now});
  account.mark("ETH", 100);
  return account;
}

std::vector<std::string> asked(const std::vector<Message>& decided) {
  std::vector<std::string> products;
  for (const auto& cancel : all_of<OpeningsCancelRequested>(decided)) products.emplace_back(cancel.product.text());
  return products;
}

}  // namespace

TEST_CASE("A halt and its end ask every book to take back what was wished; older rules asked where an approval was under way") {
  const std::uint16_t rules = GENERATE(std::uint16_t{4}, newest_rules);
  const std::vector<std::string> every = rules == 4 ? std::vector<std::string>{} : std::vector<std::string>{"BTC", "ETH"};
  Account account = started(rules);
  CHECK(asked(account.halt()) == every);
  const auto rearmed = account.confirm_rearm(only<RearmRequested>(account.request_rearm()).request);
  CHECK(has<TradingRearmed>(rearmed));
  CHECK(asked(rearmed) == every);
}

TEST_CASE("An approval that lives longer than time lasts never expires") {
  RiskLimits limits = generous();
  limits.reservation_ttl_ms = 9'999'999'999'999;
  Account account = started(newest_rules, limits);
  CHECK(only<RiskApproved>(account.judge("BTC", {{0, 1}})).expires_at == Time{std::numeric_limits<std::int64_t>::max()});
}

TEST_CASE("Rejections are counted in a window of any length") {
  RiskLimits limits = generous();
  limits.reject_alert_count = 2;
  limits.reject_alert_window_ms = 9'999'999'999'999;
  Account account = started(newest_rules, limits);
  for (const bool second : {false, true}) {
    account.judge("BTC", {{0, 1}});
    account.command(account.last.batch, Quantity::whole(1));
    CHECK(has<AlertTriggered>(account.refuse(account.last.batch)) == second);
  }
}

TEST_CASE("When a strategy runs again, what was wished while it did not is taken back; nothing is where it ran all the time") {
  const std::uint16_t rules = GENERATE(std::uint16_t{4}, newest_rules);
  Account account = started(rules);
  const auto turn = [&](bool on) {
    return asked(account.give(StrategySwitched{account.next_key(), OperatorId("ada"), SignalSourceId("alpha"), on, account.now}));
  };
  turn(false);
  CHECK(turn(true).empty() == (rules == 4));
  CHECK(turn(true).empty());
}

TEST_CASE("A key that changed the limits changes no budgets, and no other limits, and says so; by rules before 5 it was silent") {
  const std::uint16_t rules = GENERATE(std::uint16_t{4}, newest_rules);
  Account account = started(rules);
  const ChangeLimits change{IdempotencyKey("k"), OperatorId("ada"), generous(), {}};
  CHECK(has<LimitsChanged>(account.give(change)));
  CHECK(account.give(change).empty());
  ChangeLimits other = change;
  other.limits.open_positions_max = 7;
  CHECK(has<CommandDenied>(account.give(other)) == (rules >= 5));
  CHECK(has<CommandDenied>(account.give(ChangeBudgets{change.key, change.by, true})) == (rules >= 5));
}
