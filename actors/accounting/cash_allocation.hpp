// The allocation of dividends, taxes, funding, borrow fees, interest and charges.
//
// Each holder gets what they would get alone at the broker. The difference to the broker's amount goes to the side that the
// account holds. An allocation depends only on its arguments, so a correction is the difference between two allocations.
#pragma once

#include "actors/accounting/shares.hpp"

namespace tally::accounting {

struct AllocationTerms {
  Money unit = one_cent;  // of the fact's currency
  Multiplier multiplier = 1;
  Quantity lot = Quantity::whole(1);  // of the product that is split or delivered
  bool ties_by_date = false;          // the fact's date, and not its exact time, decides between equal fractions
};

struct CashAllocation {
  std::vector<CashRow> rows;  // in the order of the holders
  Money broker_cash;          // the sum of the rows' cash and residuals
  Money unexplained;          // the part of the broker's amounts that no rule allocates
};

// Holders ascend by investor and subscription. If `accrued` is set, their weights are their daily accruals. Until the fact is
// paid, the rows hold receivables and payables. Throws DecimalError if an amount does not fit.
CashAllocation allocate_cash(const AccountFact& fact, std::span<const FactHolder> holders, bool accrued, bool paid,
                             const AllocationTerms& terms);

// One day's amounts. The holders' weights are their balances.
std::vector<Money> daily_interest(std::span<const FactHolder> holders, const InterestTerms& terms, Money unit);

// The broker charges the yearly rate on 102 % of the price, rounded up to a whole unit of the currency, over 360 days.
std::vector<Money> daily_borrow_fee(std::span<const FactHolder> holders, Price price, Ratio rate, const AllocationTerms& terms);

// A row for an amount that is not paid yet.
CashRow unpaid_row(const FactHolder& holder, Money amount);

// The rows that turn `before` into `after`, without empty ones. Residuals are never negative, so no buffer is.
std::vector<CashRow> row_differences(const std::vector<CashRow>& before, const std::vector<CashRow>& after, Money unit);

}  // namespace tally::accounting
