// Tests that a damaged entry template in a backtest's journal is refused.
#include "actors/host/backtest/fast_path/form.hpp"
#include "tests/support/catch.hpp"

TEST_CASE("A damaged entry template is refused") {
  // The bytes are the event count, the kinds of the values, and the pieces. Each list starts with its length. A piece has the
  // size of its literal, its placeholder, the index of its value and an increment.
  const auto read = [](const std::vector<std::uint8_t>& bytes) {
    return tally::backtest::fast_path::Form::read(std::as_bytes(std::span(bytes)));
  };
  constexpr std::uint8_t number = 1, text = 3;
  constexpr std::uint8_t value = 1, unprefixed_text = 2, payload_length = 5, payload_end = 6;
  const auto inconsistent = ContainsSubstring("inconsistent"), out_of_range = ContainsSubstring("out of range");

  CHECK_NOTHROW(read({1, 1, text, 1, 0, unprefixed_text, 0, 0}));
  CHECK_THROWS_WITH(read({1, 1, number, 1, 0, unprefixed_text, 0, 0}), inconsistent);
  CHECK_THROWS_WITH(read({1, 1, number, 1, 0, value, 1, 0}), out_of_range);
  CHECK_THROWS_WITH(read({1, 0, 1, 0, value, 0, 0}), inconsistent);

  CHECK_NOTHROW(read({1, 0, 2, 0, payload_length, 1, 0, 0, payload_end, 0, 0}));
  CHECK_THROWS_WITH(read({1, 0, 2, 0, payload_length, 0, 0, 0, payload_end, 0, 0}), inconsistent);
  CHECK_THROWS_WITH(read({1, 0, 1, 0, payload_length, 1, 0}), inconsistent);
  CHECK_THROWS_WITH(read({1, 0, 1, 0, payload_end, 0, 0}), inconsistent);
}
