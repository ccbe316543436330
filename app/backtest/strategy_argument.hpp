// The option --strategy of `tally backtest` and `tally init`. Both functions throw CommandFailed.
#pragma once

#include <filesystem>
#include <map>

#include "messages/strategies.hpp"

namespace tally::backtest {

// The file of that name, or else the bundled example.
std::filesystem::path strategy_file(const std::string& named);

struct Assignment {
  std::string name;  // the source of its signals
  bool renamed = false;
  std::map<std::string, std::string> bind;
};

// A strategy with one role runs on each product separately, and one with several roles on all of them together. `option` names
// the products in an error.
std::vector<Assignment> assignments_of(const StrategyDefinition& definition, const std::vector<std::string>& products,
                                       bool grouped, const char* option);

}  // namespace tally::backtest
