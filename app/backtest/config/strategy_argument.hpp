// The option --strategy of `tally backtest` and `tally init`. Both functions throw CommandFailed.
#pragma once

#include <filesystem>
#include <map>

#include "messages/strategies.hpp"

namespace tally::backtest {

// Returns the file `named` if it exists, and otherwise the bundled example strategy of that name.
std::filesystem::path strategy_file(const std::string& named);

// One instance of a strategy. Roles are the placeholders for products in a strategy file.
struct Assignment {
  std::string name;                         // the name of its signal source
  bool renamed = false;                     // the product was appended to the strategy's name
  std::map<std::string, std::string> bind;  // the product of each role
};

// A strategy with one role runs on each product separately. A strategy with several roles runs on all products together. `option`
// is the command-line option that lists the products, for error messages.
std::vector<Assignment> assignments_of(const StrategyDefinition& definition, const std::vector<std::string>& products,
                                       bool grouped, const char* option);

}  // namespace tally::backtest
