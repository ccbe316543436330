// The standing instructions' part of the status: each position's stop, stops that do not rest, and low equity.
#pragma once

#include "node/operations/account_condition.hpp"

namespace tally {

void add_protection(ShardReading& reading, Symbol account, const MarketView& market, AccountCondition& condition);

// The products that need quotes between their bars. A resting stop counts too, because it may fail to fill.
std::vector<ProductId> protected_products(const AccountCondition& condition);

// `open_ns` returns the time for which a product's market has been open since a moment.
void add_protection_health(const AccountCondition& condition, const MarketView& market, Time now,
                           const std::function<std::int64_t(ProductId, Time)>& open_ns, HostedHealth& health);

}  // namespace tally
