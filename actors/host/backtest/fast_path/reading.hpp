// Conversion of the entities' state into the fast path's Account.
#pragma once

#include <span>

#include "actors/host/backtest/fast_path/account.hpp"
#include "actors/host/deterministic/deterministic_host.hpp"

namespace tally::backtest::fast_path {

// Returns nullopt unless the fast path covers the state and settings of every entity (coverage.hpp). `products` lists the
// products that have bars. The caller must still pass their newest prices to the result.
std::optional<Account> read(DeterministicHost& account, DeterministicHost& venue, std::span<const ProductId> products,
                            std::optional<Ratio> liquidation);

}  // namespace tally::backtest::fast_path
