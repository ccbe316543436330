// Reads and validates the bars and the externally computed columns for `tally features` and `tally model`.
#pragma once

#include <string>
#include <vector>

#include "app/commands/market_data/bar_source.hpp"
#include "app/commands/parser/command.hpp"
#include "app/training/samples.hpp"

namespace tally {

struct FeatureBarsOptions {
  std::string bars, until, stamp = "open", side;
  std::vector<std::string> columns;
  TableOptions words;  // how to parse the price file
};
void add_feature_bar_options(Command command, FeatureBarsOptions& options);

struct FeatureBars {
  std::vector<AnchorBar> bars;
  training::Columns columns;
};
// Without --bars, it generates `synthetic_count` bars. If a column or a feature has look-ahead bias, it throws CommandFailed with
// exit_differs and a message that starts with SEES_AHEAD.
FeatureBars read_feature_bars(const FeatureBarsOptions& options, const advice::FeatureSetPtr& features,
                              std::size_t synthetic_count = 0);

}  // namespace tally
