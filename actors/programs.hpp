// The topologies, compiled. The only place that sees every entity.
#pragma once

#include "actors/host/shard/program.hpp"

namespace tally {

const Program& account_program();
const Program& venue_program();

// Whether a group of this account needs the next bars opened (host/backtest/time_step.hpp).
class DeterministicHost;
bool wants_opening(DeterministicHost& account);

// Whether the product has a position, an order or a waiting signal (host/backtest/active_products.hpp).
bool uses_product(DeterministicHost& account, ProductId product, std::span<const SubscriptionId> its_subscriptions);

}  // namespace tally
