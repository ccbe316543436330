// The laws of the split, over random histories: exact, in quota, monotone, order-free, never stuck, fair.
#include "tests/actors/netting_book/split_history.hpp"

#include <limits>
#include <tuple>

#include "messages/assert.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::split_history;

TEST_CASE("Weights 6, 6 and 2 with fills of ten lots, then one: nobody gives a lot back") {
  std::vector<Share> shares = shares_of({6, 6, 2});
  const Lots ten = move_on(shares, 10);
  CHECK((ten == Lots{4, 4, 2} || ten == Lots{5, 4, 1} || ten == Lots{4, 5, 1}));
  const Lots eleven = move_on(shares, 11);
  for (std::size_t i = 0; i < 3; ++i) CHECK(eleven[i] >= ten[i]);
  CHECK(sum(eleven) == 11);
  // Largest remainder would have said 4, 4, 2 and then 5, 5, 1. Here the larger rows' fifth lots (due at 11 2/3) go before
  // the small row's second (due at 14).
  CHECK(ten[2] == 1);
  CHECK(eleven == Lots{5, 5, 1});
  CHECK(move_on(shares, 14) == Lots{6, 6, 2});
}

TEST_CASE("The next lot goes to the row that is owed it first") {
  struct Example {
    const char* title;
    Lots weights;
    Lots stops;
    std::vector<Lots> allotments;
  };
  const Example examples[] = {
      {"one row takes all", {7}, {3, 7}, {{3}, {7}}},
      {"whole shares need no rule", {1, 2, 3}, {6}, {{1, 2, 3}}},
      {"a row of weight zero gets nothing", {0, 5}, {2, 5}, {{0, 2}, {0, 5}}},
      {"the heavier row's lot is due first", {1, 3}, {1, 2, 3, 4}, {{0, 1}, {0, 2}, {1, 2}, {1, 3}}},
      {"nothing given, nothing allotted", {4, 4}, {0}, {{0, 0}}},
      {"twice the weight, twice the lots", {10, 20, 70}, {200}, {{20, 40, 140}}},
      {"the same stop twice changes nothing", {3, 4}, {5, 5}, {{2, 3}, {2, 3}}},
  };
  for (const Example& example : examples) {
    INFO(example.title);
    std::vector<Share> shares = shares_of(example.weights);
    for (std::size_t i = 0; i < example.stops.size(); ++i) CHECK(move_on(shares, example.stops[i]) == example.allotments[i]);
  }
}

TEST_CASE("A million random fills are split exactly, in quota, without a lot taken back", "[histories]") {
  const Seeds seeds = Seeds::of(80'000);
  std::int64_t fills = 0;
  for (std::uint64_t seed = seeds.first; seed < seeds.first + seeds.histories; ++seed) {
    Random random(seed);
    try {
      fills += run_history(random);
    } catch (const Broken& broken) {
      FAIL(broken.law << " is broken; " << Seeds::replay(seed, "A million random fills*"));
    }
  }
  INFO(fills << " fills");
  CHECK((fills >= 1'000'000 || !Seeds::complete()));
}

namespace {

// The rule as docs/internals/decisions/0002-exact-split.md states it: plain division, all candidates sorted.
Lots plain_rule(const std::vector<Share>& shares, std::int64_t given) {
  struct Due {
    Int128 missing;
    Int128 weight;
    std::uint64_t tie;
    std::size_t row;
  };
  const std::int64_t total = sum(weights_of(shares));
  Lots lots(shares.size());
  std::vector<Due> candidates;
  std::int64_t left = given;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    const Int128 owed = static_cast<Int128>(given) * shares[i].weight;
    lots[i] = std::max(shares[i].allotted, static_cast<std::int64_t>(owed / total));
    left -= lots[i];
    if (owed % total > 0 && lots[i] == owed / total)
      candidates.push_back({total - owed % total, shares[i].weight, shares[i].tie, i});
  }
  std::sort(candidates.begin(), candidates.end(), [](const Due& a, const Due& b) {
    if (a.missing * b.weight != b.missing * a.weight) return a.missing * b.weight < b.missing * a.weight;
    return std::tie(a.tie, a.row) < std::tie(b.tie, b.row);
  });
  for (std::int64_t k = 0; k < left; ++k) ++lots[candidates[static_cast<std::size_t>(k)].row];
  return lots;
}

}  // namespace

TEST_CASE("The fast split gives what the plain rule gives", "[histories]") {
  const Seeds seeds = Seeds::of(20'000);
  for (std::uint64_t seed = seeds.first; seed < seeds.first + seeds.histories; ++seed) {
    Random random(seed);
    Lots weights = random_weights(random);
    // Nearly equal large weights: their next lots are due at nearly the same moment.
    if (random.one_in(2)) {
      const std::int64_t most = std::numeric_limits<std::int64_t>::max() / static_cast<std::int64_t>(weights.size());
      for (std::int64_t& weight : weights) weight = most - random.between(0, 3);
    }
    std::vector<Share> shares = shares_of(weights);
    const std::int64_t total = sum(weights);
    for (std::int64_t given = 0, stop = 0; stop < 6; ++stop) {
      if (__builtin_add_overflow(given, random_step(random, total), &given)) break;
      const Lots plain = plain_rule(shares, given);
      if (move_on(shares, given) != plain) FAIL("another allotment; " << Seeds::replay(seed, "The fast split*"));
    }
  }
}

TEST_CASE("The fast split of many rows gives what the plain rule gives", "[histories]") {
  const Seeds seeds = Seeds::of(400);
  for (std::uint64_t seed = seeds.first; seed < seeds.first + seeds.histories; ++seed) {
    Random random(seed);
    Lots weights;
    std::int64_t total = 0;
    while (weights.size() < 200 + seed % 700) {
      const Lots more = random.one_in(3) ? Lots(20, 1 + random.between(0, 3)) : random_weights(random);
      if (sum(more) > std::numeric_limits<std::int64_t>::max() - total) continue;
      weights.insert(weights.end(), more.begin(), more.end());
      total += sum(more);
    }
    std::vector<Share> shares = shares_of(weights);
    for (std::int64_t given = 0, stop = 0; stop < 8; ++stop) {
      const std::int64_t step = random.one_in(2) ? random.between(1, 2'000) : random_step(random, total);
      if (__builtin_add_overflow(given, step, &given)) break;
      const Lots plain = plain_rule(shares, given);
      if (move_on(shares, given) != plain) FAIL("another allotment; " << Seeds::replay(seed, "The fast split of many*"));
    }
  }
}

TEST_CASE("Listing the rows in another order gives every subscription the same", "[histories]") {
  const Seeds seeds = Seeds::of(5'000);
  for (std::uint64_t seed = seeds.first; seed < seeds.first + seeds.histories; ++seed) {
    Random random(seed);
    std::vector<Share> listed = shares_of(random_weights(random));
    std::vector<std::size_t> order(listed.size());
    std::iota(order.begin(), order.end(), 0u);
    for (std::size_t i = order.size(); i > 1; --i) std::swap(order[i - 1], order[random.next() % i]);
    std::vector<Share> shuffled;
    for (std::size_t i : order) shuffled.push_back(listed[i]);
    const std::int64_t total = sum(weights_of(listed));
    std::int64_t given = 0;
    for (int stop = 0; stop < 8; ++stop) {
      given += random_step(random, total);
      const Lots one = move_on(listed, given);
      const Lots other = move_on(shuffled, given);
      bool same = true;
      for (std::size_t i = 0; i < order.size(); ++i) same = same && other[i] == one[order[i]];
      if (!same) FAIL("the order matters; " << Seeds::replay(seed, "Listing the rows*"));
    }
  }
}

TEST_CASE("Over many batches of equal weights each subscription gets the odd lot about equally often") {
  constexpr std::size_t rows = 7;
  constexpr int batches = 70'000;
  Lots odd(rows);
  for (int batch = 1; batch <= batches; ++batch) {
    std::vector<Share> shares = shares_of(Lots(rows, 3), "EUR-USD#" + std::to_string(batch));
    const Lots allotted = move_on(shares, 15);  // two each, and one odd lot
    for (std::size_t i = 0; i < rows; ++i) odd[i] += allotted[i] - 2;
  }
  CHECK(sum(odd) == batches);
  // Pearson's statistic with 6 degrees of freedom exceeds 22.5 once in a thousand runs of fair draws; this run is fixed.
  double chi_square = 0;
  const double expected = static_cast<double>(batches) / rows;
  for (std::int64_t count : odd) {
    const double error = static_cast<double>(count) - expected;
    chi_square += error * error / expected;
  }
  CHECK(chi_square < 22.5);
}

TEST_CASE("Within a batch nobody of equal weight is ever a lot behind or ahead of another by more than one") {
  std::vector<Share> shares = shares_of(Lots(9, 40));
  for (std::int64_t given = 1; given <= 360; ++given) {
    const Lots allotted = move_on(shares, given);
    const auto [least, most] = std::minmax_element(allotted.begin(), allotted.end());
    REQUIRE(*most - *least <= 1);
  }
}

TEST_CASE("The largest weights and fills that fit are split without overflow") {
  const std::int64_t most = std::numeric_limits<std::int64_t>::max();
  std::vector<Share> shares = shares_of({most / 3, most / 3, most - 2 * (most / 3)});
  for (const std::int64_t given : {std::int64_t{1}, most / 7, most / 2, most - 1, most}) {
    const Lots allotted = move_on(shares, given);
    Int128 all = 0;
    for (std::size_t i = 0; i < 3; ++i) {
      all += allotted[i];
      REQUIRE(in_quota(allotted[i], given, shares[i].weight, most));
    }
    REQUIRE(all == given);
  }
}

TEST_CASE("Shares that this method never reached are refused") {
  std::vector<Share> ahead = {{1, 2, 1}, {1, 0, 2}};  // two lots of two given, of which one is owed
  CHECK_THROWS_AS(move_on(ahead, 2), LawBroken);
  std::vector<Share> backwards = shares_of({5, 5});
  move_on(backwards, 6);
  CHECK_THROWS_AS(move_on(backwards, 5), LawBroken);
  std::vector<Share> negative = {{-1, 0, 1}, {3, 0, 2}};
  CHECK_THROWS_AS(move_on(negative, 1), LawBroken);
  std::vector<Share> weightless = shares_of({0, 0});
  CHECK_THROWS_AS(move_on(weightless, 1), LawBroken);
}

TEST_CASE("Money is shared out to the last unit, fees and rebates alike", "[histories]") {
  const Seeds seeds = Seeds::of(20'000);
  for (std::uint64_t seed = seeds.first; seed < seeds.first + seeds.histories; ++seed) {
    Random random(seed);
    const Lots parts = random_weights(random);
    const std::vector<Share> ties = shares_of(parts);
    const std::int64_t total = sum(parts);
    const Int128 digits = static_cast<std::int64_t>(random.next());
    const Int128 units = (digits << random.between(0, 40)) >> random.between(0, 60);
    std::vector<Money> amounts(parts.size());
    share_out(Money::from_units(units), parts, total, ties, amounts);
    Int128 all = 0;
    bool in_bounds = true;
    for (std::size_t i = 0; i < parts.size(); ++i) {
      all += amounts[i].units();
      // |amount - units*part/total| < 1, by whole and rest so that nothing overflows
      const Int128 each = units / total;
      const Int128 error = (amounts[i].units() - each * parts[i]) * total - (units % total) * parts[i];
      in_bounds = in_bounds && error < total && -error < total;
    }
    if (all != units || !in_bounds) FAIL("money is not exact; " << Seeds::replay(seed, "Money is shared out*"));
  }
}

TEST_CASE("An amount beyond any ledger is refused, never wrapped") {
  const Lots parts = {1, 2};
  std::vector<Money> amounts(2);
  const Money beyond = Money::from_units((static_cast<Int128>(1) << 126) + 1);
  CHECK_THROWS_AS(share_out(beyond, parts, 3, shares_of(parts), amounts), DecimalError);
}

TEST_CASE("The tie of a subscription is fixed for ever") {
  // Recorded journals depend on it: XXH3_64bits of "BTC-USD#12 sub-7".
  CHECK(tie_of("BTC-USD#12", "sub-7") == 0x52cc7cc76f291be7u);
  CHECK(tie_of("BTC-USD#12", "sub-7") != tie_of("BTC-USD#12", "sub-8"));
  CHECK(tie_of("BTC-USD#12", "sub-7") != tie_of("BTC-USD#13", "sub-7"));
}
