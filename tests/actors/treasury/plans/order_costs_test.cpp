// Tests of how a plan's trades are sized with the venue's costs.
#include "actors/treasury/order_conditions.hpp"
#include "tests/actors/treasury/plans/held_account.hpp"

using namespace tally;
using account::HeldAccount;

namespace {

enum class CostSource : std::uint8_t { simulated_exchange, broker_report, own_orders };
const std::vector cost_sources{CostSource::simulated_exchange, CostSource::broker_report, CostSource::own_orders};

// Each order costs 5.
struct ChargedAccount : HeldAccount {
  explicit ChargedAccount(CostSource known_by) {
    commission = Money::whole(5);
    VenueConfigured settings{venue};
    settings.half_spread_ticks = 0;
    settings.per_order_min = commission;
    if (known_by == CostSource::simulated_exchange) submit(settings);
    if (known_by != CostSource::simulated_exchange) connect(true);
    if (known_by != CostSource::broker_report) return;
    for (const char* product : {"F", "G", "H", "US", "USDEUR"})
      submit(CommissionsReported{{{ProductId(product), Ratio{}, commission}}, rig.now});
  }

  Money lowest_cash() { return std::min({part_in("F").cash, part_in("G").cash, part_in("H").cash}); }
};

Money minimum_known(HeldAccount& account, const char* product) {
  std::vector<FixedCosts> costs;
  add_fixed_costs(account.treasury(), ProductId(product), costs);
  return costs.empty() ? Money{} : costs.front().per_order;
}

}  // namespace

TEST_CASE("A withdrawal sells each fund once, and little more than its amount and the minimum commissions") {
  ChargedAccount account(GENERATE(from_range(cost_sources)));
  account.add("bob", 30'000);
  const auto held = [&] { return account.part_in("F").position + account.part_in("G").position + account.part_in("H").position; };
  account.take_out("600");
  const Quantity before = held();
  account.take_out("600");
  CHECK(account.paid() == "600");
  for (const char* product : {"F", "G", "H"}) CHECK(account.sales_of(product) == 2);
  CHECK(before - held() < Quantity::parse("6.22"));  // 600, three commissions and a reserve of up to 1 %
  account.check_settled();
}

TEST_CASE("A withdrawal without a plan sells once with a minimum commission") {
  ChargedAccount account(GENERATE(from_range(cost_sources)));
  account.add("bob", 30'000);
  account.run(FollowPlan{account.key(), account.ada, account.bob});
  account.take_out("90");
  CHECK(account.paid() == "90");
  for (const char* product : {"F", "G", "H"}) CHECK(account.sales_of(product) <= 1);
}

TEST_CASE("A deposit's purchases leave the cash for their minimum commissions") {
  ChargedAccount account(GENERATE(from_range(cost_sources)));
  account.add("bob", 30'000);
  account.deposit(300);
  CHECK(account.orders() == 6);
  CHECK(account.lowest_cash() >= Money{});
  account.deposit(4);
  CHECK(account.orders() == 6);
}

TEST_CASE("A deposit waits until a purchase is worth the minimum commission, but a sale does not") {
  ChargedAccount account(CostSource::broker_report);
  for (const char* product : {"F", "G", "H"})
    account.submit(CommissionsReported{{{ProductId(product), Ratio{}, account.commission, Money::whole(500)}}, account.rig.now});
  const bool has_positions = GENERATE(false, true);
  account.add("bob", has_positions ? 30'000 : 200);
  if (has_positions) account.deposit(200);
  const auto orders_before = account.orders();
  CHECK(orders_before == (has_positions ? 3 : 0));
  account.deposit(200);
  CHECK(account.orders() == orders_before);
  account.deposit(200);
  CHECK(account.orders() == orders_before + 1);
  account.take_out("300");
  CHECK(account.paid() == "300");
}

TEST_CASE("A small deposit does not buy a less underweight fund only because its smallest purchase is smaller") {
  ChargedAccount account(CostSource::broker_report);
  account.add("bob", 30'000);
  for (const auto& [product, purchase_min] : {std::pair("F", 420), std::pair("G", 300), std::pair("H", 300)})
    account.submit(
        CommissionsReported{{{ProductId(product), Ratio{}, account.commission, Money::whole(purchase_min)}}, account.rig.now});
  account.deposit(350);
  CHECK(account.orders() == 3);
  const Quantity before = account.part_in("F").position;
  account.deposit(150);
  CHECK(account.orders() == 4);
  CHECK(account.part_in("F").position > before);
}

TEST_CASE("An expensive share does not hold back a deposit that justifies the minimum commission") {
  ChargedAccount account(CostSource::broker_report);
  account.submit(HeldAccount::share("DEAR"));
  account.price("DEAR", "3000");
  for (const char* product : {"F", "DEAR"})
    account.submit(CommissionsReported{{{ProductId(product), Ratio{}, account.commission, Money::whole(300)}}, account.rig.now});
  account.change({HeldAccount::holding("F", "0.4"), HeldAccount::holding("DEAR", "0.6")});
  account.add("bob", 600);
  CHECK(account.part_in("F").position > Quantity{});
}

TEST_CASE("A waiting purchase is not made if a withdrawal has left too little for the minimum commission") {
  ChargedAccount account(CostSource::broker_report);
  account.submit(CommissionsReported{{{ProductId("F"), Ratio{}, account.commission, Money::whole(500)}}, account.rig.now});
  account.change({HeldAccount::holding("F", "1")});
  const bool has_position = GENERATE(false, true), is_halted = GENERATE(false, true), leaves_enough = GENERATE(false, true);
  CAPTURE(has_position, is_halted, leaves_enough);
  if (has_position) account.add("bob", 30'000);
  const auto orders_before = account.orders();
  if (is_halted) account.submit(HaltTrading{account.key(), account.ada, "test", {}});
  account.set_market("F", is_halted);
  has_position ? account.deposit(2'000) : account.add("bob", 2'000);
  const char* amount = leaves_enough ? "1400" : "1800";
  account.take_out(amount);
  CHECK(account.paid() == amount);
  if (is_halted) account.resume();
  account.set_market("F", true);
  account.pass(60);
  CHECK(account.orders() == orders_before + (leaves_enough ? 1 : 0));
  account.deposit(600);
  CHECK(account.part_in("F").cash < Money::whole(10));
}

TEST_CASE("No currency is bought for a purchase that is too small for the minimum commission") {
  ChargedAccount account(CostSource::broker_report);
  account.submit(CommissionsReported{{{ProductId("US"), Ratio{}, account.commission, Money::whole(1'000)}}, account.rig.now});
  account.change({HeldAccount::holding("US", "1")});
  if (GENERATE(false, true)) account.add("bob", 30'000);
  const auto orders_before = account.orders();
  auto& quote = account.rig.market[ProductId("US")].quote;
  quote = BrokerQuote{QuoteStatus::missing, {}, Ratio{}, {}};
  orders_before > 0 ? account.deposit(2'000) : account.add("bob", 2'000);
  account.take_out("1800");
  CHECK(account.paid() == "1800");
  quote = BrokerQuote{QuoteStatus::current, Price::whole(100), Ratio{}, {}};
  account.pass(60);
  CHECK(account.orders() == orders_before);
}

TEST_CASE("An operator's addition is made although it is too small for a deposit") {
  ChargedAccount account(CostSource::broker_report);
  account.submit(CommissionsReported{{{ProductId("A"), Ratio{}, account.commission, Money::whole(500)}}, account.rig.now});
  account.change({account.part("A", "0.5")});
  account.add("bob", 30'000);
  const SubscriptionId part("bob-source-A");
  const auto orders_before = account.orders();
  REQUIRE(account.submit(AllotCapital{account.key(), account.bob, part, Money::whole(350)}) == "");
  CHECK(account.run(EnterLate{account.key(), account.ada, part}) == "");
  CHECK(account.orders() == orders_before + 1);
}

TEST_CASE("A rebalance pays its minimum commissions from its own sales, and a second one trades nothing") {
  ChargedAccount account(GENERATE(from_range(cost_sources)));
  account.add("bob", 3'000);
  account.change({account.holding("F", "0.2"), account.holding("G", "0.4"), account.holding("H", "0.4")});
  account.rebalance();
  CHECK(account.orders() == 6);
  CHECK(account.lowest_cash() >= Money{});
  CHECK(account.books().unallotted >= Money{});
  account.rebalance();
  CHECK(account.orders() == 6);
  account.check_settled();
}

TEST_CASE("A rebalance makes no trade that is worth less than its commission") {
  ChargedAccount account(CostSource::simulated_exchange);
  account.add("bob", 3'000);
  account.deposit(4);
  account.move("F", "101");
  account.rebalance();
  for (const FillSplit& fill : account.rig.all<FillSplit>()) CHECK(abs(notional(fill.price, fill.quantity)) > fill.fee);
}

TEST_CASE("A foreign fund's withdrawal pays for one sale and one conversion") {
  ChargedAccount account(GENERATE(CostSource::simulated_exchange, CostSource::broker_report));
  account.change({account.holding("US", "1")});
  account.add("bob", 5'000);
  CHECK(account.dollars() >= Money{});
  CHECK(account.part_in("US").cash > -Money::whole(1));  // the conversion is rounded up to a dollar
  account.take_out("100.30");
  CHECK(account.paid() == "100.3");
  CHECK(account.sales_of("US") == 1);
  CHECK(account.sales_of("USDEUR") == 1);
}

TEST_CASE("The simulated exchange's commission per unit and its ticks are costs of each lot") {
  HeldAccount account;
  VenueConfigured settings{account.venue};
  settings.half_spread_ticks = 2;
  settings.slippage_ticks = 3;
  settings.per_unit = Money::parse("0.5");
  account.submit(settings);
  std::vector<FixedCosts> costs;
  add_fixed_costs(account.treasury(), ProductId("A"), costs);
  REQUIRE(costs.size() == 1);
  CHECK(costs[0].per_lot.text() == "0.55");

  account.connect(false);
  add_fixed_costs(account.treasury(), ProductId("B"), costs);
  CHECK(costs.size() == 1);  // they say nothing about a real broker
}

TEST_CASE("Orders show a minimum commission only if their size or the reported rate cannot explain their fee") {
  struct Case {
    const char* name;
    std::int64_t fee_millionths;
    const char *commission, *rate, *minimum;
    std::vector<std::int64_t> deposits;
    const char* expected;
  };
  const Case cases[] = {
      {"one order", 0, "5", nullptr, nullptr, {1'000}, "0"},
      {"orders of two sizes", 0, "5", nullptr, nullptr, {1'000, 3'000}, "5"},
      {"orders of one size", 0, "5", nullptr, nullptr, {1'000, 1'000}, "0"},
      {"a fee by value", 2'000, "0", nullptr, nullptr, {1'000, 3'000}, "0"},
      {"a rounded fee", 0, "0.01", nullptr, nullptr, {1'000, 3'000}, "0"},
      {"more than the reported rate", 0, "5", "0.001", nullptr, {1'000}, "5"},
      {"the reported rate", 2'000, "0", "0.002", nullptr, {1'000}, "0"},
      {"a reported minimum", 0, "5", "0.001", "0", {1'000, 3'000}, "0"},
  };
  for (const Case& c : cases) {
    CAPTURE(c.name);
    HeldAccount account;
    account.rig.venue = scenario::HandVenue(c.fee_millionths);
    account.commission = Money::parse(c.commission);
    account.connect(true);
    Commission reported{ProductId("F")};
    if (c.rate) reported.rate = Ratio::parse(c.rate);
    if (c.minimum) reported.minimum = Money::parse(c.minimum);
    account.submit(CommissionsReported{{reported}, account.rig.now});
    account.change({account.holding("F", "1")});
    for (const std::int64_t amount : c.deposits) account.orders() == 0 ? account.add("bob", amount) : account.deposit(amount);
    CHECK(minimum_known(account, "F").text() == c.expected);
  }
}

TEST_CASE("The fee of an earlier tier is no minimum commission") {
  HeldAccount account;
  account.rig.venue = scenario::HandVenue(12'000);
  account.connect(true);
  account.submit(CommissionsReported{{{ProductId("F"), Ratio::parse("0.012")}}, account.rig.now});
  account.change({account.holding("F", "1")});
  account.add("bob", 20'000);
  account.submit(CommissionsReported{{{ProductId("F"), Ratio::parse("0.006")}}, account.rig.now});
  CHECK(minimum_known(account, "F") == Money{});
}

TEST_CASE("The cash cap counts the minimum commission that the broker reports") {
  HeldAccount account;
  const ProductId product("F");
  account.submit(CommissionsReported{{{product, Ratio{}, Money::parse("99.5")}}, account.rig.now});
  account.rig.market[product].quote = BrokerQuote{QuoteStatus::current, Price::whole(100), Ratio{}};
  account.submit(account.subscription("F", 200));
  account.signal("F", 1, "1");
  CHECK(account.position("F") == "1");  // 100.50 with the reserve
}
