// The choice of the column with a plan's weights. A rebalancing sheet has the present weights beside the targets.
#pragma once

#include <string>
#include <vector>

namespace tally {

bool may_head_weights(const std::string& heading);

struct WeightColumn {
  std::size_t index = 0;
  std::string heading{};
  std::vector<std::string> cells{};
};

bool is_percent_heading(const std::string& heading);

// Takes the columns for which may_head_weights() holds, at least one. Throws UnclearTable if several could be the targets.
std::size_t choose_weight_column(std::vector<WeightColumn> columns, const std::string& file, std::size_t line);

}  // namespace tally
