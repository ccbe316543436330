// The strategies that a user names for a new account, bound to its products.
#pragma once

#include <map>

#include "messages/strategies.hpp"
#include "node/broker/broker_config.hpp"

namespace tally {

struct ChosenStrategy {
  std::string name{};
  std::string file{};                          // relative to the data directory
  std::map<std::string, std::string> files{};  // the contents of that file and of those that it names
  std::vector<StrategyBinding> bind{};         // a single role can have several products
  std::int64_t bar_ns = 0;
};

// `choice` is a file or a bundled example, optionally followed by =PRODUCT,PRODUCT. Throws std::runtime_error.
ChosenStrategy choose_strategy(const std::string& choice, const std::vector<BrokerProduct>& products);

// Starts the strategy's program once, if it has one. Throws BadRequest.
void require_program_starts(const std::filesystem::path& file);

}  // namespace tally
