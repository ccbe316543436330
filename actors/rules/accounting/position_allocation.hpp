// The allocation of splits, deliveries and settlements. The allocated positions and cash add up to the broker's figures.
//
// Holders must be sorted by investor and subscription, and the rows are returned in the same order. The rows do not yet name the
// subscription that receives a delivery. Every function throws DecimalError on overflow.
#pragma once

#include "actors/rules/accounting/cash_allocation.hpp"

namespace tally::accounting {

inline constexpr std::int64_t share_count_max = 1'000'000'000;  // limit for `old_shares` and `new_shares` in a ratio

struct PositionAllocation {
  std::vector<ConvertedRow> rows;
  Money broker_cash;
  Money unexplained;                // the part of the broker's amounts that no rule allocates
  Quantity unexplained_quantity{};  // the part of the broker's position that no rule allocates
  Quantity fraction{};              // the fractional quantity that the account gave up, times the ratio's `old_shares`
};

// The price of one new or delivered share, at which fractions are settled.
Price fraction_price(const AccountFact& fact);

// A split, share exchange or spin-off. Every holder ends less than one lot from their exact position, and none changes side.
PositionAllocation allocate_ratio(const AccountFact& fact, std::span<const FactHolder> holders, const AllocationTerms& terms);

// An exercise at expiry for all holders, or an early exercise or assignment of `fact.quantity` contracts for one side.
PositionAllocation allocate_exercise(const AccountFact& fact, std::span<const FactHolder> holders, const ContractTerms& contract,
                                     const AllocationTerms& terms);

// Closes every position at `fact.price`. No notional is paid for a margined product, so the broker's amount is then not checked.
PositionAllocation allocate_settlement(const AccountFact& fact, std::span<const FactHolder> holders, bool margined,
                                       const AllocationTerms& terms);

// The longs give up `quantity` of an asset that the broker took as a fee, and are paid its market value.
PositionAllocation allocate_fee_asset(Quantity quantity, Price mark, std::span<const FactHolder> holders,
                                      const AllocationTerms& terms);

}  // namespace tally::accounting
