// A product's corporate actions, grouped by the first bar that reflects them. The steps of adjust_to_prices() share this state.
#pragma once

#include <map>

#include "files/facts/price_adjustment.hpp"

namespace tally {

struct ExDate {
  std::vector<SourcedFact*> splits{}, dividends{};
  std::vector<SourcedFact*> distributions{};  // spin-offs and returns of capital

  double booked_ratio() const;  // the combined ratio of the splits that the prices do not include
  double dividend() const;      // per share after those splits
  double distributed() const;   // the value of the distributions per share after those splits
};

class ExDates {
 public:
  // All three arguments must outlive this object. Actions at or before the first bar, or after the last, get no ex-date.
  ExDates(std::span<SourcedFact> facts, const PriceHistory& prices, const AdjustmentSettings& options);

  const PriceHistory& history;
  const std::vector<PriceHistory::Row>& rows;
  const AdjustmentSettings& settings;
  std::map<std::size_t, ExDate> by_row;

  // The previous close after the row's booked splits and distributions.
  double price_before(std::size_t row) const;
  // The open, or the close in a file whose bars open at the previous close.
  double price_after(std::size_t row) const { return has_overnight_gaps_ ? rows[row].open : rows[row].close; }
  // The fall from price_before() to the lowest open or close of this bar and the next, for thinly traded shares.
  double deepest_fall(std::size_t row) const;
  // The standard deviation of the relative move from a close to price_after() of the next session.
  double volatility() const { return volatility_; }
  // The growth of adjusted close / close since the previous row, if both have one.
  std::optional<double> factor_growth(std::size_t row) const;
  bool has_long_bars() const { return history.bar_ns() > ns_per_day; }

  std::string where(std::size_t row) const;      // "prices.csv line 5"
  std::string move_text(std::size_t row) const;  // "the price goes from 6 to 5.8"
  bool is_in_period(std::size_t row) const;
  void note(const std::string& text) const;
  // Records a problem for finish(). If the user declared the adjustment (--adjusted), the first few problems become notes
  // instead.
  void report_mismatch(std::size_t row, const std::string& problem, const std::string& remedy);
  // Whether a wrong dividend of this size hardly changes the result. If so, it is noted.
  bool tolerates(std::size_t row, double amount, const std::string& problem);
  // Throws ActionMismatch with a line for each problem.
  void finish() const;

 private:
  void measure_volatility();

  bool has_overnight_gaps_ = true;
  double volatility_ = 0;
  int mismatches_ = 0;
  std::map<std::size_t, std::string> problems_;  // the first problem of each row
  std::vector<std::string> tolerated_;
  double tolerated_yield_ = 0;
};

// The index of the first row that reflects an action at this time.
std::size_t ex_row_of(const PriceHistory& history, Time at);

template <class D>
double approximate_value(D value) {
  return static_cast<double>(value.units()) / static_cast<double>(D::whole(1).units());
}
std::string approximate_text(double value);  // six significant digits

// These set SourcedFact::already_adjusted.
void decide_splits(ExDates& dates, std::span<SourcedFact> facts);     // split_decisions.cpp
void decide_dividends(ExDates& dates, std::span<SourcedFact> facts);  // dividend_decisions.cpp

// Both are defined in action_checks.cpp. check_against_adjusted_close returns false if the file has no adjusted close that
// reflects dividends. It also corrects dividends that clearly confuse pence and pounds.
bool check_against_adjusted_close(ExDates& dates);
void check_against_prices(ExDates& dates);

}  // namespace tally
