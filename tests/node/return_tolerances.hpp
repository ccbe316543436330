// Bounds on the difference between a restated return and the return of a control account that booked everything on time.
// Each *_error function covers one cause, to first order, as a fraction of the growth factor (1 + return).
#pragma once

#include <cmath>
#include <limits>
#include <optional>

#include "messages/decimal.hpp"

namespace tally::return_tolerances {

template <class Number>
double as_double(Number number) {
  return static_cast<double>(number.units()) / static_cast<double>(Number::whole(1).units());
}

// Gaps and tolerances are in units of 1e-9, the last digit of a Ratio. Two returns can round to either side of that digit.
inline constexpr double last_digit = 1;

// An undefined return equals only another undefined return.
inline double gap(const std::optional<Ratio>& a, const std::optional<Ratio>& b) {
  if (a && b) return static_cast<double>(abs(*a - *b).units());
  return a == b ? 0 : std::numeric_limits<double>::infinity();
}

inline double tolerance(const std::optional<Ratio>& expected, double error) {
  return last_digit + error * static_cast<double>((Ratio::whole(1) + expected.value_or(Ratio{})).units());
}

// Each fee charge, and the account's interest for each day, is rounded to a cent.
inline double cent_rounding_error(std::size_t roundings, double equity) { return 0.01 * static_cast<double>(roundings) / equity; }

// Interest accrues at midnight, but its correction is spread evenly over the day. A time-weighted return therefore measures half
// a day's interest against the equity before a deposit at noon, instead of the equity after it.
inline double interest_timing_error(double daily_interest, double deposit, double equity) {
  return daily_interest / 2 * (1 / equity - 1 / (equity + deposit));
}

// Fees, write-offs and interest payments have no value date. The interest on that cash is not corrected.
inline double undated_cash_error(double daily_interest, std::size_t days, double equity) {
  return daily_interest * static_cast<double>(days) / equity;
}

// A track record treats a fee as a cash flow when it is booked. Until a fee is corrected, the same P&L is measured against a
// different capital.
inline double fee_capital_error(double fee_difference, double pnl, double capital) {
  return std::abs(fee_difference / capital * pnl / capital);
}

}  // namespace tally::return_tolerances
