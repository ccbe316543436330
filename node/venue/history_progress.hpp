// The limit on pages of price history that barely advance. Without it, an adapter could keep a download busy for days.
//
// Pages count in groups, so a few short ones do no harm. app/console/src/history_progress.ts applies the same limit in the
// browser.
#pragma once

#include <optional>
#include <string>

#include "messages/ids.hpp"

namespace tally {

class HistoryProgress {
 public:
  static constexpr int group_pages = 20;
  static constexpr int intervals_min = 10;         // bar intervals that a group of pages must cover
  static constexpr int empty_intervals_min = 100;  // the minimum for a group without bars
  // Limit on consecutive empty groups below that minimum. It lets small pages cross a weekend.
  static constexpr int empty_groups_max = 25;

  // Counts a page that was requested at `from`. Returns the reason if the download must end.
  std::optional<std::string> count_page(Time from, std::optional<Time> next, bool has_bars, std::int64_t interval_ns);

 private:
  int pages_ = 0;
  int empty_groups_ = 0;
  double intervals_ = 0;
  bool has_bars_ = false;
};

}  // namespace tally
