// Validation and valuation of imported opening balances, shared by the treasury and the import preview.
//
// An investor's opening equity is booked as a deposit, and their holdings are then bought at market value. The import therefore
// earns no return and bears no fee. Only the lots keep their original cost and date.
#pragma once

#include "actors/treasury/valuation.hpp"
#include "messages/lifecycle.hpp"

namespace tally {

struct OpeningPlan {
  std::vector<OpeningBalance> balances{};  // ascending by investor
  std::optional<FactRefusal> refusal{};
};
OpeningPlan plan_opening(const TreasuryState& state, const std::vector<OpeningRow>& rows, Time now);

// A content digest that distinguishes a retry from a different table with the same idempotency key.
std::uint32_t opening_digest(const std::vector<OpeningRow>& rows);
// The digest of the command that was booked or held under the key.
std::optional<std::uint32_t> known_opening_digest(const TreasuryState& state, const IdempotencyKey& key);

// The product's price, unless it is missing or stale.
std::optional<Price> recent_price(const TreasuryState& state, ProductId product, Time now);

Quantity opening_position(const OpeningHolding& holding);

}  // namespace tally
