// Tests that a halt and a resume both make every netting book cancel its waiting entries. All books are notified, because an
// intent that waits for a batch has no risk reservation yet. Also tests limits with very long durations.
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

std::vector<std::string> notified_books(const std::vector<Message>& decided) {
  std::vector<std::string> products;
  for (const auto& cancel : all_of<OpeningsCancelRequested>(decided)) products.emplace_back(cancel.product.text());
  return products;
}

}  // namespace

TEST_CASE("A halt and a resume cancel entries in every book, but under older rules only in books with an open approval") {
  const std::uint16_t rules = GENERATE(std::uint16_t{4}, newest_rules);
  const std::vector<std::string> every = rules == 4 ? std::vector<std::string>{} : std::vector<std::string>{"BTC", "ETH"};
  Account account = started(rules);
  CHECK(notified_books(account.halt()) == every);
  const auto rearmed = account.confirm_rearm(only<RearmRequested>(account.request_rearm()).request);
  CHECK(has<TradingRearmed>(rearmed));
  CHECK(notified_books(rearmed) == every);
}

TEST_CASE("An approval whose lifetime exceeds the range of timestamps never expires") {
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

TEST_CASE("Enabling a strategy cancels the entries from while it was disabled, and cancels nothing if it was already enabled") {
  const std::uint16_t rules = GENERATE(std::uint16_t{4}, newest_rules);
  Account account = started(rules);
  const auto set_strategy_enabled = [&](bool on) {
    return notified_books(
        account.give(StrategySwitched{account.next_key(), OperatorId("ada"), SignalSourceId("alpha"), on, account.now}));
  };
  set_strategy_enabled(false);
  CHECK(set_strategy_enabled(true).empty() == (rules == 4));
  CHECK(set_strategy_enabled(true).empty());
}

TEST_CASE("Reusing the key of a limit change for other limits or budgets is denied, and was ignored before rules version 5") {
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
