#include "strategy/indicators/number_text.hpp"

#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <random>

#include "tests/support/catch.hpp"

using namespace tally::indicators;

TEST_CASE("A number is written in conventional notation, with the fewest digits that round-trip") {
  std::string text = "what stood there";
  write_number(0.1, text);
  CHECK(text == "0.1");
  CHECK(number_text(-0.0) == "-0");
  CHECK(number_text(100) == "100");
  CHECK(number_text(0.1 + 0.2) == "0.30000000000000004");
  CHECK(number_text(-1e15) == "-1000000000000000");
  CHECK(number_text(1e16) == "1e+16");
  CHECK(number_text(1e-4) == "0.0001");
  CHECK(number_text(9.9e-5) == "9.9e-05");
  CHECK(number_text(-std::numeric_limits<double>::denorm_min()) == "-5e-324");
  CHECK(number_text(-std::numeric_limits<double>::max()) == "-1.7976931348623157e+308");
  CHECK(number_text(std::nan("")) == "nan");
}

TEST_CASE("Prices, their means and other numbers are always written as the shortest text") {
  std::mt19937_64 random(1);
  const auto shortest = [](double number) {
    std::array<char, 32> text;
    return std::string(text.data(), std::to_chars(text.data(), text.data() + text.size(), number, std::chars_format::fixed).ptr);
  };
  for (int i = 0; i < 200'000; ++i) {
    const auto units = static_cast<double>(random() % 1'000'000'000'000'000 + 1);
    const std::int64_t of = std::int64_t{1} << random() % 40;
    const double number = std::max(units / static_cast<double>(i % 3 == 0 ? 1'000'000'000 : of * (i % 3)), 1e-4);
    if (number >= 1e15) continue;
    REQUIRE(number_text(number) == shortest(number));
    REQUIRE(number_text(-number) == shortest(-number));
  }
}
