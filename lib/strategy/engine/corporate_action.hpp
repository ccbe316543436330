// A split, a dividend, a spin-off or the end of a product, as a strategy learns of it.
#pragma once

#include <optional>

#include "messages/accounting.hpp"

namespace tally::strategy {

// An action is identified by its product, its time and whether it is a split.
struct CorporateAction {
  ProductId product;
  Time at;                      // the start of the ex-date
  std::int64_t new_shares = 1;  // differs from old_shares in a split. Zero marks the end of the product
  std::int64_t old_shares = 1;
  Money dividend{};       // per share
  bool spin_off = false;  // `dividend` is the value of the delivered shares

  bool is_split() const { return new_shares != old_shares; }
  bool ends_product() const { return new_shares == 0; }
  bool is_same(const CorporateAction& other) const {
    return product == other.product && at == other.at && is_split() == other.is_split();
  }
  bool operator==(const CorporateAction&) const = default;
};

// Returns nullopt unless the fact is a valid split, a dividend per share, a spin-off with a price, or ends the whole product.
std::optional<CorporateAction> corporate_action_of(const AccountFact& fact);

}  // namespace tally::strategy
