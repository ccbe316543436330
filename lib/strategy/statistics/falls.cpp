#include "strategy/statistics/falls.hpp"

#include <algorithm>

namespace tally::statistics {

std::vector<Fall> deepest_falls(const std::vector<DayClose>& closes, std::size_t most) {
  std::vector<Fall> all;
  std::optional<std::int64_t> peak;
  bool below = false;
  for (const DayClose& close : closes) {
    if (close.drawdown == 0) {
      if (below) all.back().recovered = close.day;
      below = false;
      peak = close.day;
      continue;
    }
    if (!below) all.push_back({0, peak, close.day, std::nullopt, 0});
    below = true;
    Fall& fall = all.back();
    ++fall.days;
    if (close.drawdown >= fall.depth) continue;
    fall.depth = close.drawdown;
    fall.trough = close.day;
  }
  std::ranges::stable_sort(all, {}, &Fall::depth);
  all.resize(std::min(all.size(), most));
  return all;
}

}  // namespace tally::statistics
