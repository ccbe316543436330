// Finds the deepest drawdown periods (Fall) of an equity curve. Depths are negative fractions of the peak.
#include "strategy/statistics/falls.hpp"

#include <algorithm>

namespace tally::statistics {

std::vector<Fall> deepest_falls(const std::vector<DayClose>& closes, std::size_t count_max) {
  std::vector<Fall> drawdowns;
  std::optional<std::int64_t> peak;
  bool in_drawdown = false;
  for (const DayClose& close : closes) {
    if (close.drawdown == 0) {
      if (in_drawdown) drawdowns.back().recovered = close.day;
      in_drawdown = false;
      peak = close.day;
      continue;
    }
    if (!in_drawdown) drawdowns.push_back({0, peak, close.day, std::nullopt, 0});
    in_drawdown = true;
    Fall& fall = drawdowns.back();
    ++fall.days;
    if (close.drawdown >= fall.depth) continue;
    fall.depth = close.drawdown;
    fall.trough = close.day;
  }
  std::ranges::stable_sort(drawdowns, {}, &Fall::depth);
  drawdowns.resize(std::min(drawdowns.size(), count_max));
  return drawdowns;
}

}  // namespace tally::statistics
