// indicator_history and indicator_latest: indicators over the final bars that a venue was shown, or coarser bars of these. Pure.
#pragma once

#include <memory>
#include <vector>

#include "market/bars/resampler.hpp"
#include "strategy/indicators/spec.hpp"
#include "actors/rules/tables/rows.hpp"
#include "messages/market.hpp"
#include "node/config/indicator_setting.hpp"

namespace tally {

class IndicatorTables {
 public:
  // Settings that read_indicator_settings let pass.
  explicit IndicatorTables(const std::vector<IndicatorSetting>& settings);

  // A value that an indicator has not yet, or that is no number, has no row.
  // `recorded`: when the bar was, where that is known.
  void take(const BarObserved& bar, std::vector<tables::Change>& out, std::optional<Time> recorded = std::nullopt);

  // Where it stands, for another one of the same settings, which goes on as this one would. resume() throws
  // indicators::StateError on anything else.
  std::string state() const;
  void resume(std::string_view state);

 private:
  using Coarsener = bars::Resampler<Price, Quantity>;
  struct Column {
    std::string name;
    std::string version;
  };
  struct One {
    std::unique_ptr<indicators::Indicator> indicator;
    std::vector<Column> columns;
  };
  struct Series {
    ProductId product;
    std::string timeframe_text;
    bars::Timeframe timeframe;
    Coarsener bars;
    std::vector<One> all;
  };

  template <class Self, class Visitor>
  static void fields(Self& self, Visitor& visit);
  void update(Series& series, const Coarsener::Coarser& bar, std::optional<Time> recorded, std::vector<tables::Change>& out);

  std::vector<Series> series_;
};

}  // namespace tally
