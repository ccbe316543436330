// Builds the rows of the table price_1m_history from a venue's bars, optionally resampled to one timeframe. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "market/bars/resampler.hpp"
#include "actors/rules/tables/rows.hpp"
#include "messages/market.hpp"

namespace tally {

class PriceTable {
 public:
  // With an empty timeframe, bars pass through unchanged. Throws bars::TimeframeError.
  explicit PriceTable(const std::string& timeframe);

  // Returns the rows that this bar completes. No row is returned twice. A bar longer than the timeframe is ignored.
  std::vector<tables::Price1mHistory> take(const BarObserved& bar);

  // A merged bar normally waits for its last source bar, or for a later one. With a freshness bound it waits at most that long
  // after its period has ended and its newest source bar has arrived. Source bars that come later are left out.
  void limit_staleness(std::int64_t freshness_ns) { freshness_ns_ = freshness_ns; }
  // Advances the clock, and returns the rows whose freshness bound has expired. Call it with a bar's arrival time before take().
  std::vector<tables::Price1mHistory> advance_to(Time now);

  // Save and restore the unfinished bars, for a table with the same settings. resume() throws indicators::StateError on invalid
  // input.
  std::string state() const;
  void resume(std::string_view state);

 private:
  using BarMerger = bars::Resampler<Price, Quantity>;

  std::optional<bars::Timeframe> timeframe_;
  std::map<ProductId, BarMerger> open_;
  std::int64_t freshness_ns_ = 0;  // 0: no bound
  Time now_{INT64_MIN};
  std::map<ProductId, Time> arrived_;  // arrival time of each product's newest source bar
};

}  // namespace tally
