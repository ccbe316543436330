// price_1m_history: the bars that a venue was shown, or those of one timeframe made of them. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "market/bars/resampler.hpp"
#include "actors/tables/rows.hpp"
#include "messages/market.hpp"

namespace tally {

class PriceTable {
 public:
  // Without a timeframe bars are as they come. Throws bars::TimeframeError.
  explicit PriceTable(const std::string& timeframe);

  // The rows that are final by this bar, none of which comes twice. A bar that is longer than the timeframe has none.
  std::vector<tables::Price1mHistory> take(const BarObserved& bar);

  // A merged bar normally waits for its last source bar, or for a later one. With a freshness bound it waits at most that long
  // after its period has ended and its newest source bar has arrived. Source bars that come later are left out.
  void limit_staleness(std::int64_t freshness_ns) { freshness_ns_ = freshness_ns; }
  // Advances the clock, and returns the rows that have waited for the bound. Call it with a bar's arrival time before take().
  std::vector<tables::Price1mHistory> advance_to(Time now);

  // The unfinished bars, for another table with the same settings. resume() throws indicators::StateError on other bytes.
  std::string state() const;
  void resume(std::string_view state);

 private:
  using Coarsener = bars::Resampler<Price, Quantity>;

  std::optional<bars::Timeframe> timeframe_;
  std::map<ProductId, Coarsener> open_;
  std::int64_t freshness_ns_ = 0;  // 0: no bound
  Time now_{INT64_MIN};
  std::map<ProductId, Time> arrived_;  // of each product's newest source bar
};

}  // namespace tally
