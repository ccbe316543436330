// The lookup of a product in a list of lot terms or fixed costs.
#pragma once

#include <algorithm>
#include <boost/container/flat_set.hpp>
#include <span>

#include "messages/ledger.hpp"

namespace tally {

// `lots` ascends by product. A product that is not listed gets terms without a value.
inline LotTerms lot_terms_of(std::span<const LotTerms> lots, ProductId product) {
  const auto found = std::ranges::lower_bound(lots, product, {}, &LotTerms::product);
  return found != lots.end() && found->product == product ? *found : LotTerms{product};
}

// `costs` ascends by product. A product that is not listed has none.
inline FixedCosts fixed_costs_of(std::span<const FixedCosts> costs, ProductId product) {
  const auto found = std::ranges::lower_bound(costs, product, {}, &FixedCosts::product);
  return found != costs.end() && found->product == product ? *found : FixedCosts{};
}

// The entries of `costs` for the products of these rows.
std::vector<FixedCosts> fixed_costs_for(std::span<const FixedCosts> costs, const auto& rows) {
  std::vector<FixedCosts> chosen;
  if (costs.empty()) return chosen;
  boost::container::flat_set<ProductId> products;
  for (const auto& row : rows) products.insert(row.product);
  std::ranges::copy_if(costs, std::back_inserter(chosen), [&](const FixedCosts& one) { return products.contains(one.product); });
  return chosen;
}

}  // namespace tally
