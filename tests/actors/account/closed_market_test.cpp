// Withdrawals whose sales wait for the open, and the alert for those that pay less than was requested.
#include "tests/actors/account/protected_account.hpp"
#include "tests/actors/groups/multi_product_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

InstrumentReported trading_state(ProductId product, bool trades, Time at) {
  InstrumentReported instrument;
  instrument.product = product;
  instrument.trades = trades;
  instrument.at = at;
  return instrument;
}

// How the broker treats orders while the market is closed.
enum class NightOrders : std::uint8_t { refused, refused_without_hours, queued };

// Ann holds 100 shares at 100, and withdraws 4,000 after the close. With the fees, that takes 41 shares.
struct EveningWithdrawal : ProtectedAccount {
  static constexpr int night_s = 2 * 3'600;

  EveningWithdrawal(NightOrders orders, bool has_stop) {
    join("ann", 100);
    if (has_stop) protect("a");
    signal("a", 1);
    wait(1);
    holds_orders = true;
    if (orders != NightOrders::refused_without_hours) close_market(night_s);
    submit(trading_state(product, orders == NightOrders::queued, rig.now));
  }
  void withdraw() { submit(WithdrawFunds{pool.key(), InvestorId("ann"), Money::whole(4'000), true}); }
  void cancel() { submit(CancelWithdrawal{pool.key(), InvestorId("ann")}); }
  void open() {
    wait(night_s);
    holds_orders = false;
    submit(trading_state(product, true, rig.now));
  }
  std::string outcome() { return pool.paid("ann").text() + " paid, " + position("ann") + " held"; }
  void check_quiet() {
    for (const char* alert : {"REDUCTION_UNFILLED", "FORCED_FLAT_UNFILLED", "WITHDRAWAL_REDUCED"}) CHECK(pool.alerts(alert) == 0);
    CHECK_FALSE(pool.of("ann").withdrawal);
    pool.check_replay();
  }
};

AlertTriggered reduction_alert(const scenario::Stage& rig) {
  auto alerts = rig.all<AlertTriggered>();
  std::erase_if(alerts, [](const AlertTriggered& alert) { return alert.rule != Code::WITHDRAWAL_REDUCED; });
  REQUIRE(alerts.size() == 1);
  return alerts.front();
}

}  // namespace

TEST_CASE("A withdrawal in a closed market waits for the open") {
  using enum NightOrders;
  const std::pair<NightOrders, bool> night =
      GENERATE(std::pair(refused, false), std::pair(refused, true), std::pair(queued, false), std::pair(queued, true),
               std::pair(refused_without_hours, false));
  CAPTURE(night.first, night.second);
  EveningWithdrawal account(night.first, night.second);
  std::string expected = "4000 paid, 59 held";
  SECTION("and becomes a transfer") {
    account.withdraw();
    CHECK(account.rig.last<PayoutHeld>().rule == Code::MARKET_CLOSED);
    CHECK(account.rig.last<TransferUpdated>().transfer.status == TransferStatus::approved);
  }
  SECTION("across a restart") {
    account.withdraw();
    account.restart();
  }
  SECTION("with an earlier exit") {
    account.signal("a", 0);
    account.withdraw();
    expected = "4000 paid, 0 held";
  }
  SECTION("with a later exit") {
    account.withdraw();
    account.signal("a", 0);
    if (night.first == queued) CHECK(account.rig.last<OrderCommanded>().quantity == Quantity::whole(100));
    expected = "4000 paid, 0 held";
  }
  SECTION("with a reversal whose entry is denied") {
    account.withdraw();
    account.submit(HaltTrading{account.pool.key(), OperatorId("ada"), "review"});
    account.signal("a", -1);
    if (night.first == queued) CHECK(account.rig.last<OrderCommanded>().quantity == Quantity::whole(100));
    expected = "4000 paid, 0 held";
  }
  SECTION("unless it is cancelled") {
    account.withdraw();
    account.cancel();
    CHECK(account.rig.last<TransferUpdated>().transfer.status == TransferStatus::cancelled);
    expected = "0 paid, 100 held";
  }
  SECTION("after a cancelled one") {
    account.withdraw();
    account.cancel();
    account.withdraw();
  }
  SECTION("and its cancellation keeps an exit") {
    account.withdraw();
    account.signal("a", 0);
    account.cancel();
    expected = "0 paid, 0 held";
  }
  CHECK(account.outcome() == "0 paid, 100 held");
  account.open();
  CHECK(account.outcome() == expected);
  CHECK(account.pool.alerts("WITHDRAWAL_COLLECTED") == (expected.starts_with("0") ? 0 : 1));
  account.wait(1'000);
  CHECK(account.outcome() == expected);
  if (night.second && account.position("ann") != "0") CHECK(account.resting() == "sell " + account.position("ann") + " at 95");
  account.check_quiet();
}

TEST_CASE("A withdrawal that waits for the open survives a broker outage and a cancelled exit") {
  EveningWithdrawal account(NightOrders::refused, false);
  account.withdraw();
  account.signal("a", 0);
  account.signal("a", 1);
  account.rejects_orders = "BROKER_UNAVAILABLE: starting";
  account.open();
  account.wait(600);
  account.rejects_orders.clear();
  account.wait(64);
  CHECK(account.outcome() == "4000 paid, 59 held");
  account.check_quiet();
}

TEST_CASE("A withdrawal sells in each market when it is open, and pays once") {
  MultiProductAccount account(20'000);
  for (const char* name : {"A", "B"}) {
    account.submit(MultiProductAccount::share(name));
    account.price(name, "100");
    account.submit(account.subscription(name, 10'000));
    account.signal(name, 1);
  }
  account.submit(trading_state(ProductId("B"), false, account.rig.now));
  account.withdraw("8000", true);
  for (int day = 0; day < 3; ++day) account.wait_seconds(86'400);
  CHECK(account.position("A") + ' ' + account.position("B") == "60 100");
  account.price("B", "80");
  account.submit(trading_state(ProductId("B"), true, account.rig.now));
  CHECK(account.position("A") + ' ' + account.position("B") == "60 50");
  CHECK(account.paid() == "8000");
  account.check_books();
}

TEST_CASE("A withdrawal whose sale is rejected at the open warns that it paid less") {
  EveningWithdrawal account(NightOrders::refused, false);
  account.submit(DepositFunds{account.pool.key(), InvestorId("ann"), Money::whole(100)});
  account.withdraw();
  account.rejects_orders = "account restricted";
  account.open();
  CHECK(account.outcome() == "0 paid, 100 held");
  account.wait(200);
  CHECK(account.pool.alerts("REDUCTION_UNFILLED") == 1);
  const AlertTriggered alert = reduction_alert(account.rig);
  CHECK(alert.severity == Severity::warning);
  CHECK(alert.text.starts_with("A withdrawal by ann paid 100.00 of the 4,000.00 requested. A position could not be sold"));
}

TEST_CASE("A reduced withdrawal raises an alert with its cause, unless it closes the investor's account") {
  PooledAccount account;
  account.join("ann", 10'000);
  account.signal("ann", 1);
  SECTION("No equity remains") {
    account.withdraw("ann", "11000", true);
    CHECK(reduction_alert(account.rig).severity == Severity::info);
  }
  SECTION("A cost is held back") {
    account.broker_books("-50", "fee");
    account.withdraw("ann", "10000", true);
    CHECK(reduction_alert(account.rig).text.ends_with("is held back. The rest needs a new withdrawal."));
  }
  SECTION("The investor's account is closed") {
    account.broker_books("-50", "fee");
    account.submit(CloseInvestor{account.key(), OperatorId("ada"), InvestorId("ann")});
    CHECK(account.alerts("WITHDRAWAL_REDUCED") == 0);
  }
}
