// Tests that after a roll, fills and corrections stay with the contract in which they occurred. BTC-USD represents the old
// contract, and SPY the new one.
#include "actors/netting_book/correction.hpp"
#include "actors/subscription/subscription.hpp"
#include "node/core/fresh_key.hpp"
#include "node/storage/shard_reading.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/story_tables.hpp"

using namespace tally;

namespace {

const ProductId old_contract("BTC-USD");
const ProductId new_contract("SPY");

struct RollingAccount : AccountStory {
  RollingAccount() {
    wait();
    deposit("ada", "100000");
    subscribe("ada-one", "ada", "trend", "BTC-USD", "60000");
    signal("trend", "BTC-USD", 1);
    wait();
  }

  void wait() {
    for (int i = 0; i < 4; ++i) minute("42000", "475");
  }
  Subscription::State state() const { return ShardReading(journal(), account()).state<Subscription>(Symbol("ada-one")); }

  void roll_signal(ProductId contract, std::int8_t direction) {
    say(SendSignal{fresh_key(), SignalSourceId("trend"), contract, {direction}, Ratio::parse("0.037"), true});
    wait();
  }
  void move_to(ProductId contract) {
    say(ChangeSubscription{fresh_key(), SubscriptionId("ada-one"), InvestorId("ada"), state().terms, {}, contract});
  }
  void flatten() {
    say(FlattenPositions{fresh_key(), OperatorId("olga"), "test", {}});
    wait();
  }
  // Returns the sale of the old contract.
  FillSplit roll() {
    roll_signal(old_contract, 0);
    FillSplit sale = story_events<FillSplit>(*this).back();
    move_to(new_contract);
    roll_signal(new_contract, 1);
    return sale;
  }
  void correct(const FillSplit& fill, OperatorId by, std::optional<Price> price) {
    say(CorrectFill{IdempotencyKey("notice-1"), by, "notice", fill.order, fill.execution, price});
  }
};

}  // namespace

TEST_CASE("A corrected price in the old contract changes the realized P&L, and nothing in the new contract") {
  RollingAccount account;
  const FillSplit sale = account.roll();
  const Subscription::State before = account.state();
  REQUIRE(before.position > Quantity{});
  account.correct(sale, OperatorId("olga"), sale.price + Price::whole(1));
  const Money gain = notional(Price::whole(1), -sale.quantity, 1);
  CHECK(account.state().lots == before.lots);
  CHECK(account.state().realized == before.realized + gain);
  CHECK(account.state().cash == before.cash + gain);
  const auto match = story_rows<tables::TradeMatchHistory>(account).back();
  CHECK(match.symbol == old_contract);
  CHECK(match.realizedPnl == gain);
}

TEST_CASE("A bust in the old contract leaves the new position alone") {
  RollingAccount account;
  const FillSplit sale = account.roll();
  const Subscription::State before = account.state();
  const std::size_t queries = story_events<VenueStateRequested>(account).size();
  SECTION("An operator's bust is denied") {
    account.correct(sale, OperatorId("olga"), {});
    CHECK(story_events<CommandDenied>(account).back().rule.text() == "CONTRACT_LEFT");
  }
  SECTION("The venue's bust raises one alert and starts a reconciliation") {
    account.correct(sale, venue_as_operator, {});
    account.correct(sale, venue_as_operator, {});
    CHECK(std::ranges::count(story_events<AlertTriggered>(account), RuleId("CONTRACT_LEFT"), &AlertTriggered::rule) == 1);
    CHECK(story_events<VenueStateRequested>(account).size() > queries);
  }
  CHECK(account.state().lots == before.lots);
  CHECK(account.state().cash == before.cash);
}

TEST_CASE("A roll does not reopen a flattened position, but the next entry signal does") {
  RollingAccount account;
  const bool before_the_roll = GENERATE(true, false);
  if (before_the_roll) account.flatten();
  account.roll_signal(old_contract, 0);
  if (!before_the_roll) account.flatten();
  account.move_to(new_contract);
  account.roll_signal(new_contract, 1);
  CHECK(account.state().product == new_contract);
  CHECK(account.state().position == Quantity{});
  account.signal("trend", "SPY", 1);
  account.wait();
  CHECK(account.state().position > Quantity{});
}

TEST_CASE("A late retry of a flatten does not close a position that was opened since") {
  RollingAccount account;
  const FlattenPositions flatten{fresh_key(), OperatorId("olga"), "test", {}};
  account.say(flatten);
  account.wait();
  REQUIRE(account.state().position == Quantity{});
  account.signal("trend", "BTC-USD", 1);
  account.say(flatten);
  account.wait();
  account.say(flatten);
  account.wait();
  CHECK(account.state().position > Quantity{});
}

TEST_CASE("A subscription that moves with an open entry gets no position from the contract that it left") {
  RollingAccount account;
  account.flatten();
  account.signal("trend", "BTC-USD", 1);
  if (GENERATE(false, true)) account.minute("42000", "475");  // the intent waits for its batch, or its order is at the venue
  REQUIRE(account.state().position == Quantity{});
  account.move_to(new_contract);
  account.wait();
  CHECK(account.state().position == Quantity{});
  CHECK(outstanding(account.state()) == Quantity{});
}

TEST_CASE("A subscription does not move while a stopped netting book may hold one of its fills") {
  RollingAccount account;
  account.flatten();
  account.node().node().inject_fault(account.account(), {EntityKind::netting_book, old_contract.symbol()}, 3, "test");
  account.signal("trend", "BTC-USD", 1);
  REQUIRE_FALSE(story_events<EntityStopped>(account).empty());
  account.move_to(new_contract);
  CHECK(account.state().product == old_contract);
}

TEST_CASE("A match names the orders and the fills of exec_report_history") {
  RollingAccount account;
  account.roll();
  const auto reports = story_rows<tables::ExecReportHistory>(account);
  const auto matches = story_rows<tables::TradeMatchHistory>(account);
  const auto is_reported = [&](const ExecutionId& order, const ExecutionId& fill, tables::Action side) {
    return std::ranges::any_of(reports, [&](const tables::ExecReportHistory& report) {
      return report.orderId.text() == order.text() && report.fillId == fill && report.side == side;
    });
  };
  REQUIRE_FALSE(matches.empty());
  for (const tables::TradeMatchHistory& match : matches) {
    CHECK(is_reported(match.buyOrderId, match.buyFillId, tables::Action::BUY));
    CHECK(is_reported(match.sellOrderId, match.sellFillId, tables::Action::SELL));
  }
}

TEST_CASE("A corrected price applies to the fee in kind too, and a later bust returns all of it") {
  CorrectFill command;  // 3 were bought at 100, and the broker kept 0.003
  command.kept = Quantity::parse("0.003");
  command.fill.price = Price::whole(100);
  command.fill.quantity = Quantity::parse("2.997");
  command.fill.fee = Money::parse("0.3");
  command.fill.rows = {{{}, {}, Quantity::parse("0.999"), {}, Money::parse("0.1"), {}},
                       {{}, {}, Quantity::parse("1.998"), {}, Money::parse("0.2"), {}}};
  command.price = Price::whole(110);
  const FillCorrected corrected = correct_fill(command, Price::whole(100), 1, {});
  CHECK(corrected.cash == Money::whole(-30));
  CHECK(corrected.rows[0].cash == Money::whole(-10));
  CHECK(corrected.rows[1].fee == Money::parse("0.02"));
  command.price.reset();
  CHECK(correct_fill(command, Price::whole(110), 2, {}).cash == Money::whole(330));
}
