// Measurements of a product's bars, from which the default configuration infers the timeframe, the tick and the lot.
#pragma once

#include <algorithm>
#include <vector>

#include "messages/fixed_divisor.hpp"
#include "messages/ids.hpp"

namespace tally::backtest {

// Tracks the fewest decimal places that represent every number seen so far. The numbers are in units of 1e-9.
class DecimalsMeter {
 public:
  explicit DecimalsMeter(int at_least) {
    while (decimals_ < at_least) add_decimal();
  }

  [[gnu::always_inline]] void see(Int128 units) {
    if (std::uint64_t steps = 0; divisor_.of(units, steps)) return;
    while (units % step_ != 0) add_decimal();
  }
  int decimals() const { return decimals_; }

 private:
  void add_decimal() {
    ++decimals_;
    step_ /= 10;
    divisor_ = ExactDivisor(step_);
  }

  int decimals_ = 0;
  std::int64_t step_ = 1'000'000'000;
  ExactDivisor divisor_{1'000'000'000};  // tests divisibility by step_ without a division
};

struct BarMeter {
  // At least two decimals. Otherwise integer prices would imply a tick of 1, and so a spread of two currency units.
  DecimalsMeter prices{2};
  DecimalsMeter volumes{0};
  Price highest{};
  std::vector<std::int32_t> days{};  // UTC days since 1970-01-01 on which a bar begins

  [[gnu::always_inline]] void see_price(Price price) {
    highest = std::max(highest, abs(price));
    prices.see(price.units());
  }
  [[gnu::always_inline]] void record_bar_volume_and_day(Time opened_at, Quantity volume) {
    volumes.see(volume.units());
    const auto day = static_cast<std::int32_t>(opened_at.ns / ns_per_day - (opened_at.ns % ns_per_day < 0 ? 1 : 0));
    if (days.empty() || days.back() < day)
      days.push_back(day);
    else if (days.back() != day && !std::ranges::binary_search(days, day))
      days.insert(std::ranges::lower_bound(days, day), day);
  }
};

}  // namespace tally::backtest
