// Cleans the OHLC prices of a bar file: removes the noise of printed binary floats, and describes or repairs invalid ranges.
#include "files/bars/bar_prices.hpp"

#include <charconv>
#include <cmath>

namespace tally {
namespace {

constexpr Int128 units_per_price_unit = 1'000'000'000;  // Money units (1e-18) per Price unit (1e-9)

bool exceeds_nine_decimals(const WrittenDecimal& price) { return price.value.units() % units_per_price_unit != 0; }

Money shortest_if_float32(Money price) {
  const double value = static_cast<double>(price.units()) / 1e18;
  const auto single = static_cast<float>(value);
  // The tolerance covers floats that were printed with only 12 to 15 digits.
  if (std::abs(value) < 1e-6 || std::abs(value) > 1e9 || std::abs(static_cast<double>(single) - value) > std::abs(value) * 1e-11)
    return price;
  std::array<char, 32> text{};
  return Money::parse({text.data(), std::to_chars(text.begin(), text.end(), single, std::chars_format::fixed).ptr});
}

WrittenDecimal rounded_price(const WrittenDecimal& price) {
  if (price.decimals <= 5) return price;
  const Money shortest = shortest_if_float32(price.value);
  const Int128 half = shortest < Money{} ? -units_per_price_unit / 2 : units_per_price_unit / 2;
  const Int128 rest = (shortest.units() % units_per_price_unit + half) % units_per_price_unit - half;
  Int128 units = 0;
  if (__builtin_sub_overflow(shortest.units(), rest, &units)) return price;
  const Money value = Money::from_units(units);
  if (value == price.value || abs(value - price.value).units() > abs(price.value).units() / 1'000) return price;
  return WrittenDecimal::parse(value.text());
}

}  // namespace

bool PriceRounding::round_all(BarPrices& prices) {
  long_floats_ = long_floats_ || std::ranges::any_of(prices, exceeds_nine_decimals);
  if (!long_floats_) return false;
  const BarPrices written = prices;
  for (WrittenDecimal& price : prices) price = rounded_price(price);
  BarPrices widened = prices;
  repair_prices(widened, false);
  const auto is_close = [](const WrittenDecimal& a, const WrittenDecimal& b) {
    return abs(a.value - b.value).units() <= abs(b.value).units() / 1'000'000 + units_per_price_unit;
  };
  if (!has_valid_range(prices) && std::ranges::equal(prices, widened, is_close)) prices = widened;
  if (changed_) return false;
  changed_ = !std::ranges::equal(prices, written, {}, &WrittenDecimal::value, &WrittenDecimal::value);
  return changed_;
}

std::string flaw_text(const BarPrices& prices) {
  const auto& [open, high, low, close] = prices;
  const char* const flaw = high < low || high < open || high < close ? "the high is not the highest price"
                           : open < low || close < low               ? "the low is not the lowest price"
                                                                     : "the low is zero";
  return std::string("invalid bar: ") + flaw + " (open " + open.text() + ", high " + high.text() + ", low " + low.text() +
         ", close " + close.text() + ")";
}

bool repair_prices(BarPrices& prices, bool zero_is_missing) {
  auto& [open, high, low, close] = prices;
  if (zero_is_missing) {
    if (close.value == Money{}) return false;
    for (WrittenDecimal* const price : {&open, &high, &low})
      if (price->value == Money{}) *price = close;
  }
  const auto [lowest, highest] = std::minmax({open, high, low, close});
  low = lowest;
  high = highest;
  return true;
}

}  // namespace tally
