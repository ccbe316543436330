// Comparison of columns of numbers. The SIMD code must agree with the portable code, and comparing undivided sums must agree with
// comparing their means.
#include <rapidcheck.h>

#include <cmath>
#include <limits>
#include <vector>

#include "strategy/engine/column_order.hpp"
#include "tests/support/catch.hpp"

using namespace tally::strategy;

namespace {

constexpr std::size_t width = moments_at_once;

Bits bits_where(const auto& holds) {
  Bits bits;
  for (std::size_t i = 0; i < width; ++i) bits.words[i / 64] |= std::uint64_t{holds(i)} << (i % 64);
  return bits;
}

}  // namespace

TEST_CASE("The SIMD and the portable comparison of two columns agree") {
  const Comparer best, plain(true);
  CHECK(rc::check("order of doubles", [&] {
    const double nan = std::numeric_limits<double>::quiet_NaN(), all = std::numeric_limits<double>::infinity();
    std::vector<double> a(width), b(width);
    for (std::size_t i = 0; i < width; ++i) {
      a[i] = *rc::gen::element(0.0, -0.0, 1.5, 1.5000000000000002, -3.0, nan, all, -all);
      b[i] = *rc::gen::element(0.0, 1.5, -3.0, nan, all);
    }
    const ColumnOrder order = best(a.data(), b.data()), same = plain(a.data(), b.data());
    RC_ASSERT(order.less == bits_where([&](std::size_t i) { return a[i] < b[i]; }));
    RC_ASSERT(order.greater == bits_where([&](std::size_t i) { return a[i] > b[i]; }));
    RC_ASSERT(same.less == order.less);
    RC_ASSERT(same.greater == order.greater);
  }));
}

TEST_CASE("A comparison of sums agrees with that of their means, or is declined") {
  const Comparer best, plain(true);
  std::size_t decided = 0, refused = 0, equal = 0;
  CHECK(rc::check("order of means", [&] {
    const auto x = *rc::gen::inRange<std::uint32_t>(1, 300), y = *rc::gen::inRange<std::uint32_t>(1, 300);
    const int bits = *rc::gen::inRange(1, 55);  // magnitude of the price; large prices have means that are hard to distinguish
    std::vector<std::int64_t> a(width), b(width);
    std::vector<std::int64_t> earlier(width);
    const std::int64_t price = std::int64_t{1} << bits;
    for (std::size_t i = 0; i < width; ++i) {
      const std::int64_t near = *rc::gen::inRange<std::int64_t>(-price, price + 1);
      a[i] = near * x + *rc::gen::inRange(-2, 3);
      b[i] = near * y + *rc::gen::inRange(-2, 3);
    }
    std::vector<std::int64_t> longer = a;  // prefix sums, which include the values before the window
    for (std::size_t i = 0; i < width; ++i) longer[i] += earlier[i] = *rc::gen::inRange<std::int64_t>(0, price);
    const Quotients means_a{longer.data(), earlier.data(), x}, means_b{b.data(), Quotients::nothing.data(), y};
    ColumnOrder order, same;
    const bool exact = best(means_a, means_b, order);
    RC_ASSERT(plain(means_a, means_b, same) == exact);
    ++(exact ? decided : refused);
    if (!exact) return;
    const auto mean = [](std::int64_t sum, std::uint32_t of) { return static_cast<double>(sum) / (of * 1e9); };
    RC_ASSERT(order.less == bits_where([&](std::size_t i) { return mean(a[i], x) < mean(b[i], y); }));
    RC_ASSERT(order.greater == bits_where([&](std::size_t i) { return mean(a[i], x) > mean(b[i], y); }));
    RC_ASSERT(same.less == order.less);
    RC_ASSERT(same.greater == order.greater);
    equal += (order.less | order.greater) != Bits::first(width);
  }));
  CHECK(decided > 30);
  CHECK(refused > 0);
  CHECK(equal > 10);
}

TEST_CASE("Shifting a bit column by one time step carries across word boundaries") {
  const Bits pattern = bits_where([](std::size_t i) { return i % 64 == 63 || i % 5 == 0; });
  for (const bool first : {false, true}) {
    const Bits before = pattern.before(first);
    CHECK(before[0] == first);
    for (std::size_t i = 1; i < width; ++i) CHECK(before[i] == pattern[i - 1]);
  }
  for (const std::size_t count : {0, 1, 63, 64, 65, 255, 256})
    CHECK(Bits::first(count) == bits_where([&](std::size_t i) { return i < count; }));
}
