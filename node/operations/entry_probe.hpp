// A health check for whether the risk limits leave room for any entry. It runs the risk authority's own rules on the smallest
// order of each followed source and product, so the rules are not duplicated here.
#pragma once

#include "node/core/market_view.hpp"
#include "node/operations/account_condition.hpp"

namespace tally {

// Adds the problem ENTRIES_DENIED if a setting is at fault, or a task if the state may be intended.
// `condition` already has its followed sources and its alert causes.
void add_entry_capacity_problems(ShardReading& reading, Symbol account, const MarketView& market, AccountCondition& condition);

}  // namespace tally
