// The strategies that a user names for a new account, bound to its products.
#pragma once

#include <map>

#include "app/setup/entry_size.hpp"
#include "messages/plan_terms.hpp"
#include "messages/strategies.hpp"
#include "node/broker/broker_config.hpp"

namespace tally {

struct ChosenStrategy {
  std::string name{};
  std::string file{};                          // relative to the data directory
  std::map<std::string, std::string> files{};  // the contents of `file` and of the files that it references
  std::vector<StrategyBinding> bind{};         // a single role can have several products
  std::int64_t bar_ns = 0;
  std::string anchor{};  // the base timeframe, such as "1h"
  EntryStops stops{};
  bool ranks = false;             // it chooses among its products, so they should share their capital
  std::string slots_parameter{};  // the value of its parameter `slots`, if it has one
  // The number of positions that share its capital; if unset, each product has its own subscription.
  std::optional<std::int64_t> slots{};
  std::optional<Ratio> risk{};  // the risk fraction; if unset, the default sizing applies
};

// `choice` is a file or a bundled example, optionally followed by =PRODUCT,PRODUCT. Without that list, it trades the products
// of its `parts`, or else all. Throws std::runtime_error.
ChosenStrategy choose_strategy(const std::string& choice, const std::vector<BrokerProduct>& products,
                               const std::vector<PlanPart>& parts = {});

// Runs the strategy on synthetic bars. Throws BadRequest if it has a program that does not start.
EntryStops try_strategy(const std::filesystem::path& file);

}  // namespace tally
