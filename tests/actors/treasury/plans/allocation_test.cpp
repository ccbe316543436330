// Seeded properties of the allocation rule, and its comparison with an exhaustive search.
#include "actors/investor/allocation.hpp"

#include <random>

#include "tests/support/catch.hpp"

using namespace tally;

namespace {

constexpr Money cent = Money::from_units(10'000'000'000'000'000);
constexpr int allocation_seeds = 3'000;

Money cents(std::int64_t count) { return Money::from_units(cent.units() * count); }

// Up to four counted parts, and cash. The weights are percentages.
struct RandomPortfolio {
  std::mt19937_64 random;
  AllocationParts parts;
  Money total, dearest_order;

  std::int64_t below(std::int64_t end) { return static_cast<std::int64_t>(random() % static_cast<std::uint64_t>(end)); }

  RandomPortfolio(int seed, bool has_costs, std::int64_t held_max) : random(static_cast<std::uint64_t>(seed)) {
    std::int64_t weight_left = 100;
    for (std::int64_t count = 1 + below(has_costs ? 4 : 3); count > 0; --count) {
      const std::int64_t weight = count == 1 && below(2) == 0 ? weight_left : 1 + below(weight_left - count);
      weight_left -= weight;
      AllocationPart part{Ratio::whole(weight), {}};
      const std::int64_t price = 100 * (50 + below(600));
      part.lot_capital = cents(price);
      if (has_costs) part.purchase_cost = part.sale_cost = cents(price / 100);
      if (has_costs && below(4) == 0) part.lots_min = 3;
      part.held = below(held_max);
      part.equity = part.capital_of(part.held) + cents(below(price));
      dearest_order = std::max(dearest_order, cents((price + price / 100) * part.lots_min));
      parts.push_back(part);
    }
    parts.push_back({Ratio::whole(weight_left), cents(below(100'000))});
    for (const AllocationPart& part : parts) total += part.equity;
  }

  Money target(const AllocationPart& part) const {
    return Money::from_units(total.units() / 100 * (part.weight.units() / Ratio::whole(1).units()));
  }

  Money distance() const {
    Money sum, cash = total;
    for (std::size_t i = 0; i + 1 < parts.size(); ++i) {
      sum += abs(parts[i].capital_of(parts[i].lots) - target(parts[i]));
      cash -= parts[i].capital_of(parts[i].lots);
    }
    return sum + abs(cash - target(parts.back()));
  }

  Money idle() const {
    Money sum;
    for (const AllocationPart& part : parts) sum += part.is_counted() ? part.capital - part.needed() : Money{};
    return sum;
  }

  bool trades() const {
    return std::ranges::any_of(parts, [](const AllocationPart& part) { return part.lots != part.held; });
  }

  void check_sums() const {
    Money sum;
    for (const AllocationPart& part : parts) {
      REQUIRE(part.capital >= part.locked);
      REQUIRE((part.lots == part.held || std::abs(part.lots - part.held) >= part.lots_min));
      sum += part.capital;
    }
    REQUIRE(sum.text() == total.text());
  }

  // The least distance of any affordable choice of lots.
  Money least_distance(std::size_t index, Money cash) {
    if (index + 1 == parts.size()) return distance();
    Money least = total + total;
    for (AllocationPart& part = parts[index]; part.capital_of(part.lots) <= cash; ++part.lots) {
      parts[index + 1].lots = 0;
      least = std::min(least, least_distance(index + 1, cash - part.capital_of(part.lots)));
    }
    return least;
  }
};

}  // namespace

TEST_CASE("A deposit sells nothing, and leaves less than the dearest order idle beyond the cash weight") {
  for (int seed = 1; seed <= allocation_seeds; ++seed) {
    CAPTURE(seed);
    RandomPortfolio one(seed, seed % 2 == 0, 30);
    const Money deposit = cents(1 + one.below(300'000));
    for (AllocationPart& part : one.parts) part.locked = part.equity;
    allocate_by_weight(one.parts, {Flow::gather, cent, deposit});
    Money amount = deposit;
    for (AllocationPart& part : one.parts) {
      amount += part.equity - part.capital;
      part.locked = part.equity = part.capital;
    }
    allocate_by_weight(one.parts, {Flow::deposit, cent, amount});
    one.total += deposit;
    one.check_sums();
    for (const AllocationPart& part : one.parts) REQUIRE((part.lots >= part.held && part.needed() <= part.capital));
    const Money missing_cash = std::max(one.target(one.parts.back()) - one.parts.back().capital, Money{});
    REQUIRE(one.idle() - missing_cash < one.dearest_order + Money::from_units(deposit.units() / 100));
  }
}

TEST_CASE("A payout buys nothing, and sells less than one order more than it pays") {
  for (int seed = 1; seed <= allocation_seeds; ++seed) {
    CAPTURE(seed);
    RandomPortfolio one(seed, seed % 2 == 0, 30);
    const Money amount = cents(1 + one.below(static_cast<std::int64_t>(one.total.units() / cent.units())));
    allocate_by_weight(one.parts, {Flow::payout, cent, amount});
    one.total -= amount;
    one.check_sums();
    Money proceeds;
    for (const AllocationPart& part : one.parts) {
      REQUIRE((part.lots <= part.held && part.capital <= part.equity));
      proceeds += part.capital_of(part.held) - part.needed();
    }
    REQUIRE(proceeds < amount + one.dearest_order);
  }
}

TEST_CASE("Every flow leaves each part the cost of its order") {
  for (int seed = 1; seed <= allocation_seeds; ++seed) {
    CAPTURE(seed);
    RandomPortfolio one(seed, seed % 2 == 0, 30);
    const Flow flow = std::array{Flow::deposit, Flow::payout, Flow::rebalance}[static_cast<std::size_t>(seed % 3)];
    const Money amount =
        flow == Flow::rebalance ? Money{} : cents(one.below(static_cast<std::int64_t>(one.total.units() / cent.units() / 2)));
    for (AllocationPart& part : one.parts) {
      if (part.is_counted()) part.order_cost = cents(1 + one.below(2'000));
      if (flow == Flow::deposit) part.locked = part.equity;
    }
    allocate_by_weight(one.parts, {flow, cent, amount});
    one.total += flow == Flow::payout ? -amount : amount;
    one.check_sums();
    for (const AllocationPart& part : one.parts) REQUIRE(part.needed() <= part.capital);
  }
}

TEST_CASE("The sales after a payout never end further from the weights") {
  for (int seed = 1; seed <= allocation_seeds; ++seed) {
    CAPTURE(seed);
    RandomPortfolio one(seed, seed % 2 == 0, 30);
    for (AllocationPart& part : one.parts) part.lots = part.held;
    const Money before = one.distance(), paid = cents(one.below(500'000));
    allocate_by_weight(one.parts, {Flow::restore, cent, paid});
    one.check_sums();
    Money sold;
    for (const AllocationPart& part : one.parts) sold += part.capital_of(part.held - part.lots);
    REQUIRE(sold < paid + one.dearest_order);
    REQUIRE(one.distance() <= before);
  }
}

TEST_CASE("A rebalance never ends further from the weights, and a second one trades nothing") {
  for (int seed = 1; seed <= allocation_seeds; ++seed) {
    CAPTURE(seed);
    RandomPortfolio one(seed, seed % 2 == 0, 30);
    for (AllocationPart& part : one.parts) part.lots = part.held;
    const Money before = one.distance();
    allocate_by_weight(one.parts, {Flow::rebalance, cent});
    one.check_sums();
    REQUIRE((!one.trades() || one.distance() < before));
    REQUIRE(one.idle() - std::max(one.target(one.parts.back()) - one.parts.back().capital, Money{}) < one.dearest_order);

    const Money settled = settled_distance_of(one.parts);
    for (AllocationPart& part : one.parts) {
      part.equity = part.capital - Money::from_units(part.trade_cost().units() / 4);
      part.held = part.lots;
    }
    allocate_by_weight(one.parts, {Flow::rebalance, cent, {}, {}, settled});
    REQUIRE_FALSE(one.trades());
  }
}

// The rule spends only remainders. The search may also spend the cash weight, or several cheap lots, on one dear lot.
TEST_CASE("A rebalance of a small portfolio ends within one lot of the best one that an exhaustive search finds") {
  int optimal = 0;
  for (int seed = 1; seed <= allocation_seeds / 10; ++seed) {
    CAPTURE(seed);
    RandomPortfolio one(seed, false, 5);
    const Money least = one.least_distance(0, one.total);
    allocate_by_weight(one.parts, {Flow::rebalance, cent});
    REQUIRE(one.distance() >= least);
    REQUIRE(one.distance() < least + one.dearest_order + one.dearest_order);  // a lot counts in its part, and in the cash
    optimal += one.distance() == least ? 1 : 0;
  }
  CHECK(optimal > allocation_seeds / 20);
}
