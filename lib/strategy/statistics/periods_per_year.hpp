// The number of closes per year that a series really has. Annualizing with another number distorts CAGR, volatility and Sharpe.
#pragma once

#include <cstdint>
#include <optional>

namespace tally::statistics {

// `span_days` is the number of days from the first to the last close. Returns nullopt for less than a quarter, because weekends
// and holidays would distort the estimate.
inline std::optional<double> observed_periods_per_year(std::size_t closes, std::int64_t span_days) {
  if (span_days < 90) return std::nullopt;
  return static_cast<double>(closes - 1) * 365.25 / static_cast<double>(span_days);
}

}  // namespace tally::statistics
