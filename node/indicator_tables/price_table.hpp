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

 private:
  using Coarsener = bars::Resampler<Price, Quantity>;

  std::optional<bars::Timeframe> timeframe_;
  std::map<ProductId, Coarsener> open_;
};

}  // namespace tally
