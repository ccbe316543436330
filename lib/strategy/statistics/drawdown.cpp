#include "strategy/statistics/drawdown.hpp"

#include <algorithm>

#include "strategy/statistics/ratio.hpp"

namespace tally::statistics {

double DrawdownMeter::add(Money equity, std::int64_t label) {
  observe(equity, label);
  return below_ == 0 ? 0 : ratio_of(equity - peak_, peak_);
}

void DrawdownMeter::observe(Money equity, std::int64_t label) {
  if (equity >= peak_) {
    peak_ = low_ = equity;
    peak_label_ = label;
    below_ = 0;
    return;
  }
  deepest_.longest = std::max(deepest_.longest, ++below_);
  if (equity >= low_) return;
  low_ = equity;
  const double depth = ratio_of(equity - peak_, peak_);
  if (depth < deepest_.depth) {
    deepest_.depth = depth;
    deepest_.peak = peak_label_;
    deepest_.trough = label;
  }
}

}  // namespace tally::statistics
