// The shortcuts in the statistics give the same bits as the plain formulas.
#include <random>

#include "strategy/statistics/drawdown.hpp"
#include "strategy/statistics/ratio.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::statistics;

TEST_CASE("A 128-bit integer converts to the same long double as with a cast") {
  std::mt19937_64 random(1);
  std::vector<std::uint64_t> halves{0, 1, 2, 3, INT64_MAX, std::uint64_t{1} << 63, UINT64_MAX};
  for (int shift = 0; shift < 64; ++shift) halves.push_back(random() >> shift);
  for (const std::uint64_t high : halves)
    for (const std::uint64_t low : halves) {
      const auto value = static_cast<Int128>(static_cast<unsigned __int128>(high) << 64 | low);
      REQUIRE(as_long_double(value) == static_cast<long double>(value));
      REQUIRE(as_long_double(~value) == static_cast<long double>(~value));
    }
}

TEST_CASE("Measuring only new lows finds the maximum drawdown and its first trough") {
  std::mt19937_64 random(2);
  Money equity = Money::whole(1'000), peak = equity;
  DrawdownMeter meter(equity);
  Drawdown expected;
  for (std::int64_t day = 0; day < 2'000; ++day) {
    equity += Money::whole(static_cast<std::int64_t>(random() % 10) - 4);
    peak = std::max(peak, equity);
    if (const double depth = ratio_of(equity - peak, peak); depth < expected.depth) expected = {depth, {}, day, 0};
    meter.observe(equity, day);
    REQUIRE(meter.deepest().depth == expected.depth);
    REQUIRE(meter.deepest().trough == expected.trough);
  }
}
