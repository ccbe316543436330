// Impact, latency and halts: the models of a venue of bars beyond its settings.
#include <algorithm>
#include <map>

#include "actors/simulated_exchange/halts.hpp"
#include "actors/simulated_exchange/impact.hpp"
#include "actors/simulated_exchange/latency.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/simulated_exchange/exchange.hpp"

using namespace tally;
using namespace tally::exchange_test;

namespace {

VenueModelsConfigured with_impact(ImpactModel model, const char* coefficient, const char* most) {
  VenueModelsConfigured models;
  models.impact = model;
  models.impact_coefficient = ratio(coefficient);
  models.impact_share_max = ratio(most);
  return models;
}

VenueConfigured without_spread(FillModel fills = FillModel::next_open) {
  VenueConfigured settings;
  settings.fills = fills;
  settings.half_spread_ticks = 0;
  return settings;
}

VenueModelsConfigured halted(std::int64_t from_s, std::int64_t until_s, HaltedOrders orders, ProductId product = {}) {
  VenueModelsConfigured models;
  models.halts.push_back({product, start + from_s * ns_per_s, start + until_s * ns_per_s, orders});
  return models;
}

}  // namespace

// ---- impact ----
TEST_CASE("The impact of an order is its formula's, in integers rounded up") {
  struct Row {
    ImpactModel model;
    const char *coefficient, *most, *price, *quantity, *volume, *worse;
  };
  const std::vector<Row> rows = {
      {ImpactModel::none, "0.1", "1", "100", "1", "10", "0"},
      {ImpactModel::volume_share, "0.1", "0.025", "100", "1", "100", "0.001"},     // 100 x 0.1 x 0.01^2
      {ImpactModel::volume_share, "0.1", "0.025", "100", "50", "100", "0.00625"},  // ... x 0.025^2: no more
      {ImpactModel::volume_share, "0.1", "0.025", "100", "1", "0", "0.00625"},     // no volume: the largest share
      {ImpactModel::volume_share, "0.1", "1", "100", "1", "3", "1.111111120"},     // a third, up: 0.333333334^2 up 0.111111112
      {ImpactModel::square_root, "0.1", "1", "100", "1", "100", "1"},              // 100 x 0.1 x sqrt(0.01)
      {ImpactModel::square_root, "0.1", "1", "100", "1", "10000", "0.1"},
      {ImpactModel::square_root, "1", "1", "100", "1", "2", "70.7106782"},  // sqrt(0.5) = 0.70710678118..., up
      {ImpactModel::square_root, "1", "0.25", "100", "1", "2", "50"},
      {ImpactModel::square_root, "0.1", "1", "-100", "1", "100", "1"}};  // prices below zero move as far
  for (const Row& row : rows) {
    CAPTURE(row.coefficient, row.most, row.quantity, row.volume);
    CHECK(impact::of(with_impact(row.model, row.coefficient, row.most), price(row.price), qty(row.quantity), qty(row.volume))
              .text() == price(row.worse).text());
  }
}

TEST_CASE("A root is the least whole number whose square is not below") {
  for (const std::uint64_t n : {0ull, 1ull, 2ull, 3ull, 4ull, 5ull, 15ull, 16ull, 17ull, 999'999'999'999ull, 1'000'000'000'000ull,
                                1'000'000'000'000'000'000ull, 999'999'999'999'999'999ull}) {
    const std::uint64_t root = impact::root_up(n);
    CAPTURE(n, root);
    CHECK(root * root >= n);
    CHECK((root == 0 || (root - 1) * (root - 1) < n));
  }
  CHECK(impact::root_up(~0ull) == 1ull << 32);
}

TEST_CASE("An order pays for its share of the bar, and half as much pays less") {
  const Side side = GENERATE(Side::buy, Side::sell);
  const auto paid = [&](const char* quantity) {
    Exchange exchange(without_spread(), with_impact(ImpactModel::square_root, "0.1", "1"));
    exchange.take(market("A", side, qty(quantity)));
    return exchange.take(bar(0, "1000", "1010", "990", "1000", "100")).at(0).last_price;
  };
  CHECK(paid("1") == (side == Side::buy ? price("1010") : price("990")));       // sqrt(0.01)
  CHECK(paid("4") == (side == Side::buy ? price("1020") : price("980")));       // sqrt(0.04)
  CHECK(paid("0.01") == (side == Side::buy ? price("1001") : price("999")));    // sqrt(0.0001)
  CHECK(paid("0.02") == (side == Side::buy ? price("1001.5") : price("998.5")));  // 1.414...: up to whole ticks
}

TEST_CASE("What participation leaves for the next bar has no impact in this one") {
  VenueConfigured settings = without_spread();
  settings.participation = ratio("0.01");
  Exchange exchange(settings, with_impact(ImpactModel::square_root, "0.1", "1"));
  exchange.take(market("A", Side::buy, qty("3")));
  const Reports first = exchange.take(bar(0, "1000", "1010", "990", "1000", "100"));
  CHECK(first.at(0).last_quantity == qty("1"));
  CHECK(first.at(0).last_price == price("1010"));
}

TEST_CASE("A limit that the impact would break is not filled at the market, but rests") {
  Exchange exchange(without_spread(), with_impact(ImpactModel::square_root, "0.1", "1"));
  exchange.take(limit("A", Side::buy, qty("1"), price("1005")));
  const Reports trades = exchange.take(bar(0, "1000", "1010", "990", "1000", "100"));
  CHECK(trades.at(0).last_price == price("1005"));
}

// ---- latency ----
TEST_CASE("A latency is drawn from the seed, the order and the way alone, within what its model may give") {
  VenueConfigured settings;
  settings.latency_ms = 20;
  VenueModelsConfigured models;
  models.latency = GENERATE(LatencyModel::constant, LatencyModel::uniform, LatencyModel::normal, LatencyModel::recorded);
  models.latency_spread_ms = 5;
  models.latencies_ns = {1'000, 2'000'000, 7};
  std::map<std::int64_t, int> seen;
  Int128 sum = 0, squares = 0;
  constexpr int count = 4'000;
  for (int i = 0; i < count; ++i) {
    const ClientOrderId order("O" + std::to_string(i));
    const std::int64_t ns = latency::of(settings, &models, order, latency::Way::order);
    CHECK(ns == latency::of(settings, &models, order, latency::Way::order));
    ++seen[ns];
    const std::int64_t above = ns - 20 * ns_per_ms;
    sum += above;
    squares += Int128{above} * above;
    if (models.latency == LatencyModel::constant) CHECK(above == 0);
    if (models.latency == LatencyModel::uniform) CHECK((above >= 0 && above <= 5 * ns_per_ms));
    if (models.latency == LatencyModel::normal) CHECK(std::abs(above) <= 20 * ns_per_ms);
    if (models.latency == LatencyModel::recorded)
      CHECK(std::count(models.latencies_ns.begin(), models.latencies_ns.end(), above) == 1);
  }
  const auto mean_us = static_cast<std::int64_t>(sum / count) / 1'000;
  const auto variance_us = static_cast<std::int64_t>(squares / count / 1'000'000);
  if (models.latency == LatencyModel::uniform) CHECK(std::abs(mean_us - 2'500) < 150);
  if (models.latency == LatencyModel::normal) {
    CHECK(std::abs(mean_us) < 300);
    CHECK(std::abs(variance_us - 25'000'000) < 2'500'000);
  }
  if (models.latency == LatencyModel::recorded) {
    REQUIRE(seen.size() == 3);
    for (const auto& [ns, times] : seen) CHECK(std::abs(times - count / 3) < 200);
  }
  if (models.latency == LatencyModel::uniform || models.latency == LatencyModel::normal) {
    CHECK(seen.size() > count / 2);
    settings.seed = 2;
    CHECK_FALSE(seen.contains(latency::of(settings, &models, ClientOrderId("O0"), latency::Way::order)));
  }
}

TEST_CASE("A latency is never below zero, and a cancel never overtakes its order") {
  VenueConfigured settings = without_spread(FillModel::next_close);
  VenueModelsConfigured models;
  models.latency = LatencyModel::normal;
  models.latency_spread_ms = 10'000;
  int at_once = 0;
  for (int i = 0; i < 200; ++i) {
    const ClientOrderId order("O" + std::to_string(i));
    Exchange exchange(settings, models);
    const Time arrives = exchange.take(market(order.text(), Side::buy, qty("1"))).at(0).at;
    REQUIRE(arrives >= start);
    at_once += arrives == start;
    exchange.take(cancel(order.text(), start));
    CHECK(*exchange.state().orders.at(order).cancel_at >= arrives);
  }
  CHECK(at_once > 50);  // the lower half of the bell
  CHECK(at_once < 150);
}

// ---- halts ----
TEST_CASE("The schedule says when a product does not trade, and when it does again") {
  VenueModelsConfigured models;
  models.halts = {{btc, Time{10}, Time{20}, HaltedOrders::rejected}, {{}, Time{15}, Time{30}, HaltedOrders::held},
                  {ProductId("SPY"), Time{40}, Time{50}, HaltedOrders::held}};
  CHECK(halts::at(nullptr, btc, Time{10}) == nullptr);
  CHECK(halts::at(&models, btc, Time{9}) == nullptr);
  CHECK(halts::at(&models, btc, Time{10}) == &models.halts[0]);
  CHECK(halts::at(&models, btc, Time{15}) == &models.halts[0]);
  CHECK(halts::at(&models, ProductId("SPY"), Time{15}) == &models.halts[1]);
  CHECK(halts::at(&models, btc, Time{29}) == &models.halts[1]);
  CHECK(halts::at(&models, btc, Time{30}) == nullptr);
  CHECK(halts::at(&models, btc, Time{45}) == nullptr);
  CHECK(halts::resumption(&models, btc, Time{10}) == Time{30});
  CHECK(halts::resumption(&models, btc, Time{5}) == Time{5});
  CHECK(halts::resumption(&models, ProductId("SPY"), Time{49}) == Time{50});
}

TEST_CASE("An order that arrives in a halt is rejected, or held until the halt ends") {
  const HaltedOrders orders = GENERATE(HaltedOrders::rejected, HaltedOrders::held);
  Exchange exchange(without_spread(), halted(30, 90, orders));
  const Reports said = exchange.take(market("A", Side::buy, qty("1"), start + 30 * ns_per_s));
  REQUIRE(said.size() == 1);
  if (orders == HaltedOrders::rejected) {
    CHECK(said[0].type == ExecutionType::rejected);
    CHECK(said[0].text == "halted (simulated)");
    return;
  }
  CHECK(said[0].type == ExecutionType::accepted);
  CHECK(exchange.take(bar(0, "100", "101", "99", "100", "5")).empty());
  const ExecutionReported trade = exchange.take(bar(1, "102", "103", "99", "100", "5")).at(0);
  CHECK(trade.at == start + 90 * ns_per_s);
  CHECK(trade.last_price == price("101"));  // halfway from the high to the low
}

TEST_CASE("A halt is judged by when the order arrives, not by when it was commanded") {
  VenueConfigured settings = without_spread();
  settings.latency_ms = 10'000;
  Exchange exchange(settings, halted(30, 90, HaltedOrders::rejected));
  CHECK(exchange.take(market("A", Side::buy, qty("1"), start + 19 * ns_per_s)).at(0).type == ExecutionType::accepted);
  CHECK(exchange.take(market("B", Side::buy, qty("1"), start + 20 * ns_per_s)).at(0).type == ExecutionType::rejected);
  CHECK(exchange.take(market("C", Side::buy, qty("1"), start + 80 * ns_per_s)).at(0).type == ExecutionType::accepted);
}

TEST_CASE("Orders that worked before a halt do not trade in it, whatever the bars say, and can be cancelled") {
  const FillModel fills = GENERATE(FillModel::next_open, FillModel::next_close, FillModel::high_low_path);
  Exchange exchange(without_spread(fills), halted(0, 180, HaltedOrders::rejected));
  exchange.take(limit("A", Side::buy, qty("1"), price("90"), start + -1));
  exchange.take(limit("B", Side::buy, qty("1"), price("90"), start + -1));
  for (int n = 0; n < 2; ++n) CHECK(exchange.take(bar(n, "100", "110", "80", "85", "5")).empty());
  exchange.take(cancel("B", start + 130 * ns_per_s));
  const Reports third = exchange.take(bar(2, "100", "110", "80", "85", "5"));  // closes when the halt ends
  REQUIRE(only(third, ExecutionType::canceled, "B").size() == 1);
  CHECK(only(third, ExecutionType::trade).empty());
  const Reports after = exchange.take(bar(3, "100", "110", "80", "85", "5"));
  REQUIRE(after.size() == 1);
  CHECK(after[0].order.text() == "A");
}

TEST_CASE("On the high-low path a halt that ends within a bar is left where the path is then") {
  Exchange exchange(without_spread(FillModel::high_low_path), halted(-60, 20, HaltedOrders::held));
  exchange.take(market("A", Side::buy, qty("1"), start));
  const Reports trades = exchange.take(bar(0, "100", "110", "98", "104", "5"));
  REQUIRE(trades.size() == 1);
  CHECK(trades[0].last_price == price("98"));
  CHECK(trades[0].at == start + 20 * ns_per_s);
}

TEST_CASE("A halt of one product leaves the others alone") {
  Exchange exchange(without_spread(), halted(0, 180, HaltedOrders::rejected, ProductId("SPY")));
  exchange.take(market("A", Side::buy, qty("1"), start));
  CHECK(exchange.take(bar(0, "100", "101", "99", "100", "5")).size() == 1);
}

TEST_CASE("A venue that is told of models at their defaults trades as one that was told of none") {
  for (const FillModel fills : {FillModel::next_open, FillModel::same_close, FillModel::next_close, FillModel::high_low_path}) {
    VenueConfigured settings;
    settings.fills = fills;
    settings.latency_ms = 10'000;
    settings.participation = ratio("0.2");
    settings.duplicate_probability = ratio("0.3");
    Exchange plain(settings), told(settings, VenueModelsConfigured{});
    for (int n = 0; n < 8; ++n) {
      const auto both = [&](const auto& message) {
        const Reports a = plain.take(message), b = told.take(message);
        REQUIRE(a.size() == b.size());
        for (std::size_t i = 0; i < a.size(); ++i) {
          std::vector<std::byte> left, right;
          store_message(Message(a[i]), left);
          store_message(Message(b[i]), right);
          CHECK(left == right);
        }
      };
      both(market("M" + std::to_string(n), n % 2 ? Side::sell : Side::buy, qty("0.7"), start + n * minute));
      both(limit("L" + std::to_string(n), Side::buy, qty("0.3"), price("99"), start + n * minute));
      if (n > 2) both(cancel("L" + std::to_string(n - 2), start + n * minute));
      both(bar(n, "100", "103", "98", "101", "7"));
    }
  }
}
