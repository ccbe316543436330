// Scripted investor activity for a rehearsal (--life): a guest investor joins, deposits more, is charged fees and leaves.
#pragma once

#include <utility>
#include <vector>

#include "app/backtest/config/config.hpp"

namespace tally::drill {

// The guest copies the subscriptions of one investor. The commands are spread over `closes`, which are bar close times in
// ascending order. Throws CommandFailed.
std::vector<std::pair<Time, Message>> scripted_investor_commands(const backtest::Config& config, const std::vector<Time>& closes);

}  // namespace tally::drill
