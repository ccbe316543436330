#include "strategy/statistics/falls.hpp"

#include <algorithm>

namespace tally::statistics {

std::vector<Fall> deepest_falls(const std::vector<DayClose>& closes, std::size_t count_max) {
  std::vector<Fall> all;
  std::optional<std::int64_t> peak;
  bool in_drawdown = false;
  for (const DayClose& close : closes) {
    if (close.drawdown == 0) {
      if (in_drawdown) all.back().recovered = close.day;
      in_drawdown = false;
      peak = close.day;
      continue;
    }
    if (!in_drawdown) all.push_back({0, peak, close.day, std::nullopt, 0});
    in_drawdown = true;
    Fall& fall = all.back();
    ++fall.days;
    if (close.drawdown >= fall.depth) continue;
    fall.depth = close.drawdown;
    fall.trough = close.day;
  }
  std::ranges::stable_sort(all, {}, &Fall::depth);
  all.resize(std::min(all.size(), count_max));
  return all;
}

}  // namespace tally::statistics
