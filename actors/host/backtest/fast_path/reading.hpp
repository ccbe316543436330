// Reads what entities know as the numbers of a straight account, where everything of it is usual.
#pragma once

#include <span>

#include "actors/host/backtest/fast_path/account.hpp"
#include "actors/host/deterministic/deterministic_host.hpp"

namespace tally::backtest::fast_path {

// None where one of the entities is in any other state than between two usual cascades, or is set up so that there are no usual
// ones. `products`: those that have bars. Their newest prices are not known yet.
std::optional<Account> read(DeterministicHost& account, DeterministicHost& venue, std::span<const ProductId> products,
                            std::optional<Ratio> liquidation);

}  // namespace tally::backtest::straight
