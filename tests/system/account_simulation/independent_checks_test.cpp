// Tests that the simulation's own calculations of halts, dust and holds can fail. Each one is given a wrong verdict.
#include "messages/codes.hpp"
#include "tests/support/catch.hpp"
#include "tests/system/account_simulation/dust_checks.hpp"
#include "tests/system/account_simulation/halt_checks.hpp"
#include "tests/system/account_simulation/hold_bounds.hpp"
#include "tests/system/account_simulation/payment_bank.hpp"

using namespace tally;
using namespace tally::account_simulation;

TEST_CASE("The simulation rejects a halt without a command, a finding or a loss beyond its limit") {
  HistoryLog log(LogDetail::none);
  const RecordedPrices prices;
  Money equity;
  HaltChecks checks(
      prices,
      [&](const PriceBounds&) {
        return Bounds<Money>{equity, equity};
      },
      log);
  const auto send = [&](const Message& event) { checks.on_event(event, Time{}); };
  const auto move_equity = [&](std::int64_t amount, const Message& cause) {
    equity += Money::whole(amount);
    send(cause);
    checks.forget_earlier_losses();
  };
  const auto pay_in = [&](std::int64_t amount) {
    move_equity(amount, InvestorLedgerUpdated{{}, {}, {}, LedgerReason::deposit, Money::whole(amount)});
  };
  const auto halt_for = [&](Code rule) { send(TradingHalted{IdempotencyKey("halt"), {}, RuleId(rule), ""}); };
  ChangeLimits change{IdempotencyKey("limits"), {}, {}};
  change.limits.drawdown_max = Ratio::parse("0.2");
  change.limits.daily_loss_max = Money::whole(150);
  send(change);
  send(LimitsChanged{change.key, {}, 1, {}});

  pay_in(2'000);
  pay_in(-1'000);
  move_equity(-149, MarkCaptured{});
  for (const Code rule : {Code::TRADING_HALTED, Code::INPUT_QUARANTINED, Code::INVARIANT_BROKEN, Code::DRAWDOWN_EXCEEDED,
                          Code::DAILY_LOSS_EXCEEDED, Code::REJECT_RATE})
    CHECK_THROWS_AS(halt_for(rule), Violation);

  move_equity(-50, MarkCaptured{});
  CHECK_NOTHROW(halt_for(Code::DAILY_LOSS_EXCEEDED));
  CHECK_THROWS_AS(halt_for(Code::DRAWDOWN_EXCEEDED), Violation);
  move_equity(-2, MarkCaptured{});
  CHECK_NOTHROW(halt_for(Code::DRAWDOWN_EXCEEDED));

  send(HaltTrading{IdempotencyKey("halt"), {}, ""});
  CHECK_NOTHROW(halt_for(Code::TRADING_HALTED));
  CHECK_THROWS_AS(halt_for(Code::TRADING_HALTED), Violation);
}

TEST_CASE("The simulation rejects dust that the broker would trade") {
  HistoryLog log(LogDetail::none);
  const ProductDefined& stock = universe().definition(ProductId("ACME"));
  const SubscriptionId seller = universe().subscriptions.front();
  RecordedPrices prices;
  prices.on_event(MarkCaptured{stock.product, Price::whole(50), "feed", Time{1}, {}});
  DustChecks checks(
      universe(), prices, [](ProductId) { return false; }, log);
  checks.on_event(InstrumentReported{stock.product, {}, stock.lot, stock.tick, stock.lot, {}, Money::whole(150), true, "", {}});
  const auto give_up = [&](std::int64_t shares) {
    checks.on_event(
        IntentReleased{{seller, 1}, stock.product, Quantity::whole(-shares), RuleId(Code::NOTIONAL_BELOW_MINIMUM), ""});
  };

  CHECK_NOTHROW(give_up(2));
  CHECK_THROWS_AS(give_up(3), Violation);
  CHECK(checks.is_dust(seller, stock.product, Quantity::whole(2)));
  CHECK_FALSE(checks.is_dust(seller, stock.product, Quantity::whole(3)));
}

TEST_CASE("The simulation rejects a hold above the missing cash, the pending deposits and the others' debts") {
  HistoryLog log(LogDetail::none);
  const InvestorId ann("ann"), bob("bob");
  PaymentBank bank;
  bank.add(
      {.kind = MovementKind::deposit, .owner = ann, .amount = Money::whole(800), .due = Time{}, .booked = Money::whole(800)});
  bank.move_due(Time{}, log);
  CHECK(bank.suspense_max() == Money{});
  bank.add({MovementKind::loss, bob, Money::whole(-30), Time{}});
  bank.move_due(Time{}, log);

  const HoldCauses causes{{{ann, {Money::whole(800), Money::whole(400)}}, {bob, {Money::whole(-5)}}}, bank.suspense_max()};
  CHECK_NOTHROW(causes.check(ann, Money::whole(435)));
  CHECK_THROWS_AS(causes.check(ann, Money::whole(435) + one_cent), Violation);
  CHECK_THROWS_AS(causes.check(bob, Money::whole(30) + one_cent), Violation);
}
