#include "app/backtest/output/double_buffer.hpp"

#include <stdexcept>
#include <string>

#include "tests/support/catch.hpp"

using tally::backtest::DoubleBuffer;

TEST_CASE("A double buffer writes its batches in order, including the last one submitted before its destruction") {
  std::string written, expected;
  {
    DoubleBuffer<std::string> buffer([&](std::string& batch) { written += std::exchange(batch, {}); });
    for (int number = 1; number <= 50; ++number) {
      expected += buffer.filling() = std::to_string(number) + ' ';
      if (number % 7 == 0)
        buffer.drain();
      else
        buffer.submit();
    }
  }
  CHECK(written == expected);
}

TEST_CASE("A double buffer reports a failed write to its caller") {
  DoubleBuffer<std::string> buffer([](std::string& batch) {
    if (!batch.empty()) throw std::runtime_error("the disk is full");
  });
  buffer.filling() = "row";
  buffer.submit();
  CHECK_THROWS_WITH(buffer.drain(), "the disk is full");
}
