// Sums of many doubles that lose nothing worth naming on the way (Neumaier's compensated sum): the error is about that of
// rounding the exact sum once, in whichever order the numbers come.
#pragma once

#include <cmath>
#include <span>

namespace tally::statistics {

template <class Number>
class CompensatedSum {
 public:
  void add(Number value) {
    const Number next = sum_ + value, added = next - sum_;
    lost_ += (sum_ - (next - added)) + (value - added);  // the exact rounding error, without a branch (Knuth's TwoSum)
    sum_ = next;
  }
  Number value() const { return sum_ + lost_; }

 private:
  Number sum_{};
  Number lost_{};
};

class Sum : public CompensatedSum<double> {};

// A CompensatedSum of pairs computes two sums in the time of one, with the same results.
using DoublePair = double __attribute__((vector_size(16)));

// NaN of nothing.
double mean_of(std::span<const double> values);
// Of a sample: divides by n - 1. NaN of fewer than two.
double deviation_of(std::span<const double> values);
double deviation_of(std::span<const double> values, double mean);

}  // namespace tally::statistics
