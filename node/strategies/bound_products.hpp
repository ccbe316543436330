// The products in which a strategy can signal.
#pragma once

#include <algorithm>

#include "strategy/engine/contract_role.hpp"

namespace tally {

// Whether one of the `bindings` has this product, or its underlying.
bool is_bound_to(const auto& bindings, ProductId product) {
  return std::ranges::any_of(
      bindings, [&](const auto& bound) { return bound.product == product || strategy::is_contract_of(bound.product, product); });
}

}  // namespace tally
