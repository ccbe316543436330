// Builds the account simulation's scenarios (settings and random steps) from a seed, and defines the fixed products and names
// that they all use.
#include "tests/system/account_simulation/scenario.hpp"

#include <algorithm>

#include "tests/system/account_simulation/generators.hpp"

namespace tally::account_simulation {

const Universe& universe() {
  static const Universe names = [] {
    Universe all;
    all.account = AccountId("fund");
    all.operator_name = OperatorId("operator");
    const auto define = [&](const char* name, const char* lot, const char* tick, std::int64_t multiplier, std::int64_t window_ms,
                            const char* price) {
      all.products.push_back({ProductId(name), Quantity::parse(lot), Price::parse(tick), multiplier, one_cent, window_ms});
      all.first_prices.push_back(Price::parse(price));
      if (multiplier > 1) all.futures.emplace_back(name);
    };
    define("COIN", "0.001", "0.01", 1, 0, "42500.5");
    define("ACME", "1", "0.01", 1, 200, "101.37");
    define("FUT-2024-03-15", "1", "0.05", 5, 100, "200.25");
    define("FUT-2024-06-21", "1", "0.05", 5, 0, "204.5");
    define("FUT-2024-09-20", "1", "0.05", 5, 0, "209");
    for (const char* name : {"ann", "bob", "cy", "dee"}) all.investors.emplace_back(name);
    for (const char* name : {"trend", "revert"}) all.sources.emplace_back(name);
    for (int i = 0; i < 9; ++i) all.subscriptions.emplace_back("s" + std::to_string(i));
    return all;
  }();
  return names;
}

const ProductDefined& Universe::definition(ProductId product) const {
  return *std::ranges::find(products, product, &ProductDefined::product);
}

Money market_value(ProductId product, Price price, Quantity quantity) {
  return Money::from_units(Int128{price.units()} * quantity.units() * universe().definition(product).multiplier);
}

Scenario scenario_of(std::uint64_t seed) {
  constexpr int random_steps = 120;
  Random random(seed);
  Scenario scenario;
  scenario.seed = seed;
  scenario.spot = random.chance(40);
  scenario.reports_cash = scenario.spot || random.chance(75);
  scenario.has_guarantor = random.chance(40);
  scenario.promptness = std::array{15, 40, 80}[static_cast<std::size_t>(random.below(3))];
  scenario.reconcile_every_ms = random.chance(30) ? 60'000 : 0;
  scenario.reconcile_overlap_ms = random.chance(50) ? 60'000 : 0;
  const bool off_book = random.chance(70);  // whether the broker's balances may change without an order of the account
  const bool failures = random.chance(15);
  scenario.slow_transfers = random.chance(40);
  scenario.wire_fees = off_book && random.chance(50);
  scenario.confirms_early = off_book && random.chance(25);

  const auto add_steps = [&](std::string_view name, int count) {
    const auto index = std::ranges::find(generators(), name, &Generator::name) - generators().begin();
    for (int i = 0; i < count; ++i) scenario.steps.push_back({static_cast<std::size_t>(index), random()});
  };
  add_steps("deposit", 4);
  add_steps("add a subscription", 7);
  add_steps("signal", 4);

  std::vector<std::size_t> weighted_choices;
  for (std::size_t i = 0; i < generators().size(); ++i) {
    const Generator& generator = generators()[i];
    if (generator.weight == 0) continue;
    const bool drawn = random.chance(65);
    const bool used = generator.usage == Usage::always || (generator.usage == Usage::failure && failures) ||
                      (drawn && (generator.usage == Usage::sometimes || (generator.usage == Usage::off_book && off_book)));
    if (used) weighted_choices.insert(weighted_choices.end(), static_cast<std::size_t>(generator.weight), i);
  }
  for (int i = 0; i < random_steps; ++i) scenario.steps.push_back({random.one_of(weighted_choices), random()});
  return scenario;
}

Scenario cover_scenario_of(std::uint64_t seed) {
  Scenario scenario = scenario_of(seed);
  scenario.spot = false;
  scenario.needs_cover = true;
  return scenario;
}

Scenario close_out_scenario_of(std::uint64_t seed) {
  Scenario scenario = scenario_of(seed);
  scenario.spot = false;
  scenario.closes_out = true;
  const auto gap = std::ranges::find(generators(), std::string_view("price gap"), &Generator::name) - generators().begin();
  for (std::size_t i = 20; i < scenario.steps.size(); i += 8) scenario.steps[i].generator = static_cast<std::size_t>(gap);
  return scenario;
}

Scenario night_scenario_of(std::uint64_t seed) {
  Scenario scenario = scenario_of(seed);
  const auto night = std::ranges::find(generators(), std::string_view("night"), &Generator::name) - generators().begin();
  for (std::size_t i = 12; i < scenario.steps.size(); i += 12) scenario.steps[i].generator = static_cast<std::size_t>(night);
  return scenario;
}

Scenario findings_scenario_of(std::uint64_t seed) {
  const auto index_of = [](std::string_view name) {
    return static_cast<std::size_t>(std::ranges::find(generators(), name, &Generator::name) - generators().begin());
  };
  Scenario scenario = scenario_of(seed);
  for (std::size_t i = 0; i < scenario.steps.size(); ++i)
    if (i % 20 == 19 || scenario.steps[i].generator == index_of("fail an entity"))
      scenario.steps[i].generator = index_of("report a broken invariant");
  scenario.steps.back().generator = index_of("accept the findings");
  return scenario;
}

Scenario booking_scenario_of(std::uint64_t seed) {
  Scenario scenario = scenario_of(seed);
  scenario.reports_cash = scenario.slow_transfers = scenario.checks_bookings = true;
  return scenario;
}

}  // namespace tally::account_simulation
