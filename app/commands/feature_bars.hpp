// The bars and imported columns that `tally features` and `tally model` are given, read and checked.
#pragma once

#include <string>
#include <vector>

#include "app/commands/bar_source.hpp"
#include "app/commands/command.hpp"
#include "app/training/samples.hpp"

namespace tally {

struct FeatureBarsOptions {
  std::string bars, until, stamp = "open", side;
  std::vector<std::string> columns;
  TableOptions words;
};
void add_feature_bar_options(Command command, FeatureBarsOptions& asked);

struct FeatureBars {
  std::vector<AnchorBar> bars;
  training::Columns columns;
};
// Where nothing was named, `without` generated bars. CommandFailed (exit_differs) begins with SEES_AHEAD where a column, or a
// feature, knows what was not known yet.
FeatureBars read_feature_bars(const FeatureBarsOptions& asked, const advice::FeatureSetPtr& features, std::size_t without = 0);

}  // namespace tally
