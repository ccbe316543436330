#include "messages/money_text.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("Money is displayed rounded to the currency's unit, with thousands separators") {
  const auto [amount, unit, expected] = GENERATE(table<std::string, std::string, std::string>({
      {"20000", "0.01", "20,000.00"},
      {"0.5", "0.01", "0.50"},
      {"999.995", "0.01", "1,000.00"},
      {"999.994999", "0.01", "999.99"},
      {"-1234567.895", "0.01", "-1,234,567.90"},
      {"-123", "0.01", "-123.00"},
      {"-0.004", "0.01", "0.00"},
      {"1234.5", "1", "1,235"},
      {"1.024", "0.05", "1.00"},
      {"0.123456789", "0.00000001", "0.12345679"},
      {"1234.5678", "0", "1,234.5678"},
  }));
  CAPTURE(amount, unit);
  CHECK(money_text(Money::parse(amount), Money::parse(unit)) == expected);
}
