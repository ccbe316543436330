// sma() of prices as strategies have it: over integers of 1e-9, divided once. Two means that are equal are equal as doubles, too,
// so a tie is a tie and never a crossing; running sums of doubles would decide such bars by their rounding.
#pragma once

#include <cmath>

#include "strategy/indicators/indicator.hpp"
#include "strategy/indicators/moving_average.hpp"
#include "strategy/engine/program.hpp"
#include "messages/decimal.hpp"

namespace tally::strategy {

inline bool is_exact_mean(const Computed& computed) {
  return computed.spec.kind().name == "sma" && computed.input != Field::volume && !computed.of_derived;
}

class ExactMean final : public indicators::Indicator {
 public:
  explicit ExactMean(std::size_t period) : period_(static_cast<double>(period)), mean_(period) {}

  // Throws DecimalError where the close is no Price.
  void update(const indicators::Bar& bar) override {
    mean_.update(units_of(bar.close));
    take_value();
  }
  void update(const indicators::BarColumns& bars, std::size_t count, const Outputs& out) override;
  // The same of prices in units of 1e-9.
  void update(std::span<const std::int64_t> units, double* out);
  // The same, but gives the sums that are still to be divided, also of fewer prices while some are missing. False where they could need
  // more than 64 bits: nothing was taken then.
  bool add(std::span<const std::int64_t> units, std::int64_t* sums) {
    if (!mean_.update(units, sums)) return false;
    take_value();
    return true;
  }
  // The same, by who knows the sum after the last.
  void pass(std::span<const std::int64_t> units, std::int64_t sum) {
    mean_.pass(units, sum);
    take_value();
  }
  std::size_t period() const { return static_cast<std::size_t>(period_); }
  std::size_t missing() const { return mean_.missing(); }  // prices, until there is a mean
  void rescale(indicators::Scale prices) override {
    mean_.rescale(prices);
    take_value();
  }
  void write_state(indicators::StateWriter& out) const override { out(mean_); }
  void read_state(indicators::StateReader& in) override {
    in(mean_);
    take_value();
  }

 private:
  static std::int64_t units_of(double close) {
    if (!(std::fabs(close) < 9.2e9)) throw DecimalError("sma() received a price outside the supported range");
    return static_cast<std::int64_t>(close * 1e9 + (close < 0 ? -0.5 : 0.5));  // to the nearest unit
  }
  void take_value() {
    if (!mean_.ready()) return;
    const auto narrow = static_cast<std::int64_t>(mean_.total());  // which almost every sum is, and quicker to convert
    values_[0] = (narrow == mean_.total() ? static_cast<double>(narrow) : static_cast<double>(mean_.total())) / (period_ * 1e9);
    count_ = 1;
  }

  double period_;
  indicators::ExactSma mean_;
};

}  // namespace tally::strategy
