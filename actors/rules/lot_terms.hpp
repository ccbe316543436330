// The lookup of a product in a list of lot terms.
#pragma once

#include <algorithm>
#include <span>

#include "messages/ledger.hpp"

namespace tally {

// `lots` ascends by product. A product that is not listed gets terms without a value.
inline LotTerms lot_terms_of(std::span<const LotTerms> lots, ProductId product) {
  const auto found = std::ranges::lower_bound(lots, product, {}, &LotTerms::product);
  return found != lots.end() && found->product == product ? *found : LotTerms{product};
}

}  // namespace tally
