// Detects a history download whose pages barely advance in time. Pages are evaluated in groups, so a few short ones do no harm.
#include "node/venue/history_progress.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace tally {

std::optional<std::string> HistoryProgress::count_page(Time from, std::optional<Time> next, bool has_bars,
                                                       std::int64_t interval_ns) {
  if (!next) {
    *this = {};
    return std::nullopt;
  }
  intervals_ += (static_cast<double>(next->ns) - static_cast<double>(from.ns)) / static_cast<double>(interval_ns);
  has_bars_ = has_bars_ || has_bars;
  if (++pages_ < group_pages) return std::nullopt;
  const HistoryProgress group = std::exchange(*this, {});
  if (!group.has_bars_ && group.intervals_ < empty_intervals_min) empty_groups_ = group.empty_groups_ + 1;
  const bool crawls = group.intervals_ < intervals_min;
  if (!crawls && empty_groups_ < empty_groups_max) return std::nullopt;
  empty_groups_ = 0;
  return fmt::format(
      "the broker's history barely advances: {} pages in a row covered less than the limit of {} bar intervals. "
      "Correct `next` in the adapter's `history` response",
      crawls ? group_pages : group_pages * empty_groups_max, crawls ? intervals_min : empty_intervals_min * empty_groups_max);
}

}  // namespace tally
