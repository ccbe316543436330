// A strategy that a profile puts to work.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "messages/strategies.hpp"
#include "node/config/contract_binding.hpp"

namespace tally {

class StrategyFileSource;

struct StrategySetting {
  std::string file;                                  // from where the program is started
  std::vector<StrategyBinding> bind;                 // every role of its universe
  std::map<std::string, ParameterValue> parameters;  // instead of the file's defaults
  std::vector<ContractBinding> contracts{};          // of roles that trade contracts: `bind` has their underlying
  std::map<ProductId, std::string> history{};        // price files for the warm-up
  std::uint32_t entry_expiry_bars = 2;               // a pending entry expires this many bars after its own
  std::shared_ptr<const StrategyFileSource> source{};    // supplies the file from the account's bundle; null: read it from disk
};

}  // namespace tally
