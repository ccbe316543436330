// The allocation of splits, deliveries and settlements. Positions add up to the broker's position, and cash to its amount.
//
// Holders ascend by investor and subscription, and the rows follow their order. Rows have no receiver yet. Every function throws
// DecimalError if an amount does not fit.
#pragma once

#include "actors/accounting/cash_allocation.hpp"

namespace tally::accounting {

inline constexpr std::int64_t share_count_max = 1'000'000'000;  // of either side of a ratio

struct PositionAllocation {
  std::vector<ConvertedRow> rows;
  Money broker_cash;
  Money unexplained;                // the part of the broker's amounts that no rule allocates
  Quantity unexplained_quantity{};  // the same of the broker's position
  Quantity fraction{};              // that the account gave up, times the ratio's `old_shares`
};

// The price at which fractions are settled: that of one new or delivered share.
Price fraction_price(const AccountFact& fact);

// A split, share exchange or spin-off. Every holder ends less than one lot from their exact position, and none changes side.
PositionAllocation allocate_ratio(const AccountFact& fact, std::span<const FactHolder> holders, const AllocationTerms& terms);

// An exercise at expiry for all holders, or an early exercise or assignment of `fact.quantity` contracts for one side.
PositionAllocation allocate_exercise(const AccountFact& fact, std::span<const FactHolder> holders, const ContractTerms& contract,
                                     const AllocationTerms& terms);

// Closes every position at `fact.price`. A broker takes no notional for a margined product, so its amount is then not compared.
PositionAllocation allocate_settlement(const AccountFact& fact, std::span<const FactHolder> holders, bool margined,
                                       const AllocationTerms& terms);

// The longs give up `quantity` of an asset that the broker took as a fee, and are paid its market value.
PositionAllocation allocate_fee_asset(Quantity quantity, Price mark, std::span<const FactHolder> holders,
                                      const AllocationTerms& terms);

}  // namespace tally::accounting
