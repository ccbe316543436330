// The status report's section on protective stops and margin close-out: each position's stop, stops that are not resting at the
// broker, and investors with low equity.
#pragma once

#include "node/operations/account_condition.hpp"

namespace tally {

void add_protection(ShardReading& reading, Symbol account, const MarketView& market, AccountCondition& condition);

// The products that need quotes between their bars. A resting stop counts too, because it may fail to fill.
std::vector<ProductId> protected_products(const AccountCondition& condition);

// `open_ns` returns how long a product's market has been open since a given time.
void add_protection_health(const AccountCondition& condition, const MarketView& market, Time now,
                           const std::function<std::int64_t(ProductId, Time)>& open_ns, HostedHealth& health);

}  // namespace tally
