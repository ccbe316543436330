// Tests that a halt and a resume both make every netting book cancel its waiting entries. All books are notified, because an
// intent that waits for a batch has no risk reservation yet. Also tests limits with very long durations.
#include "tests/support/catch.hpp"
#include "tests/actors/risk_authority/account.hpp"

using namespace tally;
using namespace tally::test;

namespace {

std::vector<std::string> notified_books(const std::vector<Message>& decided) {
  std::vector<std::string> products;
  for (const auto& cancel : all_of<OpeningsCancelRequested>(decided)) products.emplace_back(cancel.product.text());
  return products;
}

}  // namespace

TEST_CASE("A halt and a resume cancel entries in every book, even without an open approval") {
  const std::vector<std::string> every{"BTC", "ETH"};
  Account account = Account::ready();
  account.mark("ETH", 100);
  CHECK(notified_books(account.halt()) == every);
  const auto rearmed = account.confirm_rearm(only<RearmRequested>(account.request_rearm()).request);
  CHECK(has<TradingRearmed>(rearmed));
  CHECK(notified_books(rearmed) == every);
}

TEST_CASE("An approval whose lifetime exceeds the range of timestamps never expires") {
  RiskLimits limits = generous();
  limits.reservation_ttl_ms = 9'999'999'999'999;
  Account account = Account::ready(limits);
  CHECK(only<RiskApproved>(account.judge("BTC", {{0, 1}})).expires_at == Time{std::numeric_limits<std::int64_t>::max()});
}

TEST_CASE("Rejections are counted in a window of any length") {
  RiskLimits limits = generous();
  limits.reject_alert_count = 2;
  limits.reject_alert_window_ms = 9'999'999'999'999;
  Account account = Account::ready(limits);
  for (const bool second : {false, true}) {
    account.judge("BTC", {{0, 1}});
    account.command(account.last.batch, Quantity::whole(1));
    CHECK(has<AlertTriggered>(account.refuse(account.last.batch)) == second);
  }
}

TEST_CASE("Enabling a strategy cancels the entries from while it was disabled, and cancels nothing if it was already enabled") {
  Account account = Account::ready();
  const auto set_strategy_enabled = [&](bool on) {
    return notified_books(
        account.give(StrategySwitched{account.next_key(), OperatorId("ada"), SignalSourceId("alpha"), on, account.now}));
  };
  set_strategy_enabled(false);
  CHECK(set_strategy_enabled(true) == std::vector<std::string>{"BTC"});
  CHECK(set_strategy_enabled(true).empty());
}

TEST_CASE("Reusing the key of a limit change for other limits or budgets is denied") {
  Account account = Account::ready();
  const ChangeLimits change{IdempotencyKey("k"), OperatorId("ada"), generous(), {}};
  CHECK(has<LimitsChanged>(account.give(change)));
  CHECK(account.give(change).empty());
  ChangeLimits other = change;
  other.limits.open_positions_max = 7;
  CHECK(has<CommandDenied>(account.give(other)));
  CHECK(has<CommandDenied>(account.give(ChangeBudgets{change.key, change.by, true})));
}
