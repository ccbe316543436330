// Tests of risk limits that are breached by price moves alone. Most prices are never journaled. The risk authority sets a price
// watch, and receives only the prices that cross its bounds.
#include <map>
#include <random>

#include "actors/host/shard/price_watches.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/risk_authority/account.hpp"
#include "tests/support/seed_rotation.hpp"

using namespace tally;
using namespace tally::test;

namespace {

const RuleId drawdown_rule("DRAWDOWN_EXCEEDED");
const RuleId daily_loss_rule("DAILY_LOSS_EXCEEDED");
const EntityRef risk{EntityKind::risk_authority, Symbol("acct")};

// An account that receives prices as in the live and backtest hosts. Only a price that triggers a watch is recorded.
class WatchedAccount : public Account {
 public:
  explicit WatchedAccount(RiskLimits limits, Money deposit = Money::whole(1'000'000)) {
    set(limits);
    this->deposit(deposit);
    allot(deposit);
    give(ReconciliationCompleted{1, true, 0});
  }

  // Feeds one bar for each product, all at the current time.
  std::vector<Message> see(const std::vector<std::pair<const char*, Price>>& prices) {
    std::vector<MarkCaptured> marks;
    for (const auto& [product, price] : prices) marks.push_back({ProductId(product), price, "bar", now, {}});
    watch();
    watches_.see(marks);
    return deliver_watches();
  }
  std::vector<Message> see(const char* product, std::int64_t price) { return see({{product, Price::whole(price)}}); }

  // Delivers the triggered watches. A fill or a payment may have moved a bound past the current price.
  std::vector<Message> deliver_watches() {
    std::vector<Message> decided;
    for (watch();; watch()) {
      std::vector<Message> reached = watches_.reached([](const EntityRef&) { return false; });
      if (reached.empty()) return decided;
      ++recorded;
      for (Message& message : give(std::move(reached))) decided.push_back(std::move(message));
    }
  }

  // Delivers the start-of-day deadline together with the newest prices.
  void begin_day(const std::vector<std::pair<const char*, Price>>& prices) {
    std::vector<Message> input;
    for (const auto& [product, price] : prices) input.emplace_back(MarkCaptured{ProductId(product), price, "bar", now, {}});
    input.emplace_back(DeadlineReached{risk, "day", now});
    give(std::move(input));
    deliver_watches();
  }

  // Runs a signal through the risk check and fills it at `price`. Returns false if the entry is denied.
  bool trade(const char* product, Price price, Quantity quantity, Money fee) {
    std::vector<Message> signal{MarkCaptured{ProductId(product), price, "signal", now, {}}};
    watch();
    watches_.complete(SendSignal{}, signal);
    give(std::move(signal));
    if (!has<RiskApproved>(judge(product, {{0, quantity > Quantity{} ? 1 : -1}}))) return false;
    const Side side = quantity > Quantity{} ? Side::buy : Side::sell;
    give(OrderFilled{order_of(last.batch), last.batch, {}, side, abs(quantity), price, fee, abs(quantity), {}, now});
    give(FillSplit{
        {last.batch, order_of(last.batch), {}, price, quantity, fee, 1, {{SignalSourceId("alpha"), quantity}}, {}, now}});
    deliver_watches();
    return true;
  }

  int recorded = 0;

 private:
  void watch() {
    PriceWatch current_watch;
    RiskAuthority::watches(state(), current_watch);
    watches_.set(risk, std::move(current_watch));
  }
  PriceWatches watches_;
};

RiskLimits limits_of(const char* drawdown, std::int64_t daily_loss) {
  RiskLimits limits = generous();
  limits.drawdown_max = Ratio::parse(drawdown);
  limits.daily_loss_max = Money::whole(daily_loss);
  return limits;
}

// The reference model: the same account, marked to market at every bar.
struct EveryBar {
  std::map<std::string, std::pair<Quantity, Price>> held;
  Money cash, peak, day_start;
  bool drawdown_breached = false,
       daily_loss_breached = false;  // whether any bar breached the drawdown limit, and the daily loss limit
  bool drawdown_certain = false, drawdown_possible = false;  // the account tracks its peak equity only to within 0.1 %

  Money equity() const {
    Money sum = cash;
    for (const auto& [product, holding] : held) sum += notional(holding.second, holding.first);
    return sum;
  }
  void check_limits(const RiskLimits& limits) {
    peak = std::max(peak, equity());
    const auto beyond = [&](Money highest) { return highest - equity() > share_of(highest, *limits.drawdown_max); };
    drawdown_breached |= beyond(peak);
    const Money off = Money::from_units(peak.units() / 1'000 + 1);
    drawdown_certain |= beyond(peak - off);
    drawdown_possible |= beyond(peak + off);
    daily_loss_breached |= day_start - equity() > *limits.daily_loss_max;
  }
};

}  // namespace

TEST_CASE("With random prices and fills, price watches detect every breach at the same bar as marking at every bar does",
          "[histories]") {
  int bars = 0, recorded = 0, drawdown_breached = 0, daily_loss_breached = 0, lost_at_midnight = 0;
  for (const std::uint64_t seed : seed_rotation::history_seeds(600)) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const auto any = [&](std::int64_t from, std::int64_t to) {
      return from + static_cast<std::int64_t>(random() % static_cast<std::uint64_t>(to - from + 1));
    };
    const char* const drawdown_max = any(0, 1) ? "0.1" : "0.03";  // compilers evaluate arguments in different orders
    const RiskLimits limits = limits_of(drawdown_max, any(0, 1) ? 20'000 : 60'000);
    WatchedAccount account(limits);
    const bool starts_before_midnight = (seed - 1) / 300 % 2 == 1;  // the others mostly breach a limit before their day ends
    account.now = {20'000 * ns_per_day + (starts_before_midnight ? any(1'380, 1'430) : any(0, 1'439)) * 60 * ns_per_s};
    EveryBar naive;
    naive.cash = naive.peak = naive.day_start = Money::whole(1'000'000);
    std::vector<std::pair<const char*, Price>> prices{
        {"BTC", Price::whole(40'000)}, {"ETH", Price::whole(2'000)}, {"SPY", Price::whole(450)}, {"EUR", Price::parse("1.1")}};
    for (const auto& [product, price] : prices) naive.held[product] = {{}, price};
    account.see(prices);
    for (int bar = 0; bar < 500 && !(naive.daily_loss_breached && naive.drawdown_certain); ++bar, ++bars) {
      account.pass(60'000);
      for (auto& [product, price] : prices) {
        if (any(0, 3) == 0) continue;
        const std::int64_t move_max = account.now.ns % ns_per_day == 0 ? 600 : 30;  // so that many days end with a breach
        price =
            Price::from_units(std::max<std::int64_t>(price.units() + price.units() / 10'000 * any(-move_max, move_max), 1'000));
        naive.held[product].second = price;
      }
      if (account.now.ns % ns_per_day == 0) {  // a bar that closes at midnight is the previous day's last price
        const bool lost_before = naive.daily_loss_breached;
        naive.check_limits(limits);
        lost_at_midnight += naive.daily_loss_breached && !lost_before;
        naive.day_start = naive.equity();
        if (account.state().day_at != Time{}) account.begin_day(prices);
      }
      account.see(prices);
      naive.check_limits(limits);
      if (any(0, 19) == 0) {
        const auto& [product, price] = prices[static_cast<std::size_t>(any(0, 3))];
        const Quantity quantity =
            Quantity::from_units(any(-300'000, 300'000) * 1'000'000'000 / (price.units() / 1'000'000) * 1'000'000);
        const Money fee = Money::whole(any(0, 50));
        if (quantity != Quantity{} && account.trade(product, price, quantity, fee)) {
          naive.cash -= notional(price, quantity) + fee;
          naive.held[product].first += quantity;
          naive.check_limits(limits);
        }
      }
      REQUIRE(account.state().halts.contains(daily_loss_rule) == naive.daily_loss_breached);
      if (naive.drawdown_certain) REQUIRE(account.state().halts.contains(drawdown_rule));
      if (account.state().halts.contains(drawdown_rule)) REQUIRE(naive.drawdown_possible);
    }
    recorded += account.recorded;
    drawdown_breached += naive.drawdown_breached;
    daily_loss_breached += naive.daily_loss_breached;
  }
  CHECK(drawdown_breached > 50);
  CHECK(daily_loss_breached > 50);
  CHECK(lost_at_midnight > 0);
  CHECK(recorded < bars / 8);
}

TEST_CASE("A loss from price moves alone halts at the price that crosses the limit, and no earlier price is recorded") {
  WatchedAccount account(limits_of("0.1", 1'000'000));
  account.see("BTC", 100);
  REQUIRE(account.trade("BTC", Price::whole(100), Quantity::whole(5'000), {}));
  account.recorded = 0;
  for (int price = 99; price >= 80; --price) REQUIRE(account.see("BTC", price).empty());
  CHECK(account.recorded == 0);
  const auto decided = account.see("BTC", 79);
  CHECK(only<TradingHalted>(decided).rule == drawdown_rule);
  CHECK(only<AlertTriggered>(decided).severity == Severity::critical);
  const LimitViolated violated = only<LimitViolated>(decided);
  CHECK(violated.measured == Money::whole(105'000));
  CHECK(violated.allowed == Money::whole(100'000));
  for (int price = 78; price >= 60; --price) CHECK(account.see("BTC", price).empty());
}

TEST_CASE("The daily loss is measured from the prices at the start of the day") {
  WatchedAccount account(limits_of("0.9", 50'000));
  account.now = {20'000 * ns_per_day - 60 * ns_per_s};
  account.see("BTC", 100);
  REQUIRE(account.trade("BTC", Price::whole(100), Quantity::whole(5'000), {}));
  REQUIRE(account.state().day_at == Time{20'000 * ns_per_day});
  account.pass(60'000);
  account.begin_day({{"BTC", Price::whole(91)}});  // 45,000 were lost before midnight
  CHECK(daily_loss(account.state()) == Money{});
  CHECK(account.state().day_at == Time{20'001 * ns_per_day});
  CHECK(account.see("BTC", 82).empty());
  CHECK(only<TradingHalted>(account.see("BTC", 80)).rule == daily_loss_rule);
}

TEST_CASE("An exposure limit that is breached by price moves is reported once a day, and causes no halt") {
  RiskLimits limits = limits_of("0.9", 1'000'000'000);
  limits.gross_notional_max = Money::whole(600'000);
  limits.leverage_max = Ratio::whole(1);
  WatchedAccount account(limits);
  account.see("BTC", 100);
  REQUIRE(account.trade("BTC", Price::whole(100), Quantity::whole(-5'000), {}));
  CHECK(account.see("BTC", 120).empty());
  CHECK(only<LimitViolated>(account.see("BTC", 121)).rule == RuleId("GROSS_NOTIONAL_EXCEEDED"));
  CHECK(account.see("BTC", 130).empty());
  // A short of 5,000 at 150 has a notional of 750,000. The equity is 1,500,000 less that amount, so the leverage is 1.
  CHECK(account.see("BTC", 150).empty());
  const auto decided = account.see("BTC", 151);
  CHECK(only<LimitViolated>(decided).rule == RuleId("LEVERAGE_EXCEEDED"));
  CHECK(only<AlertTriggered>(decided).severity == Severity::warning);
  CHECK_FALSE(has<TradingHalted>(decided));
  account.pass(24 * 3'600'000);
  account.begin_day({{"BTC", Price::whole(151)}});
  CHECK(account.state().violated.at(RuleId("LEVERAGE_EXCEEDED")) == account.state().day);
}

TEST_CASE("Unallotted cash does not count toward the leverage limit, so it can be withdrawn") {
  RiskLimits limits = generous();
  limits.leverage_max = Ratio::whole(2);
  WatchedAccount account(limits, Money::whole(10'000));  // in a subscription
  account.deposit(Money::whole(90'000));                 // idle
  account.mark("BTC", 100);
  CHECK(denied_by(account.judge("BTC", {{0, 201}})) == "LEVERAGE_EXCEEDED");
  const auto before = account.judge("BTC", {{0, 199}});
  CHECK(denied_by(before).empty());
  account.withdraw(Money::whole(90'000));
  CHECK(denied_by(account.judge("BTC", {{0, 199}})).empty());
}

TEST_CASE("A cash drift reduces the equity for the leverage limit only if it is assigned to a subscription") {
  RiskLimits limits = generous();
  limits.leverage_max = Ratio::whole(2);
  WatchedAccount account(limits, Money::whole(10'000));
  account.deposit(Money::whole(5'000));
  account.mark("BTC", 100);
  DriftResolved cost;
  cost.kind = DriftKind::cash;
  cost.resolution = DriftResolution::assigned;
  cost.amount = -Money::whole(1'000);
  cost.investor = InvestorId("ann");
  account.give(cost);
  CHECK(denied_by(account.judge("BTC", {{0, 199}})).empty());
  cost.investor.reset();
  cost.subscription = SubscriptionId("sub-1");
  account.give(cost);
  CHECK(denied_by(account.judge("BTC", {{0, 199}})) == "LEVERAGE_EXCEEDED");
}
