// The allocation of cash facts (payments that are not trades): dividends, taxes, funding, borrow fees, interest and charges.
//
// Each holder gets the amount that they would get in a brokerage account of their own. Any difference to the broker's amount is
// shared by the holders on the account's net side. An allocation depends only on its arguments, so a correction is the difference
// between two allocations.
#pragma once

#include "actors/rules/accounting/shares.hpp"

namespace tally::accounting {

struct AllocationTerms {
  Money unit = one_cent;  // the smallest cash unit of the fact's currency
  Multiplier multiplier = 1;
  Quantity lot = Quantity::whole(1);  // the lot size of the product that is split or delivered
  bool ties_by_date = false;          // break ties between equal fractions by the fact's date instead of its exact time
};

struct CashAllocation {
  std::vector<CashRow> rows;  // in the order of the holders
  Money broker_cash;          // the sum of the rows' cash and residuals
  Money unexplained;          // the part of the broker's amounts that no rule allocates
};

// `holders` must be sorted by investor and subscription. If `accrued` is set, their weights are their daily accruals. Until the
// fact is paid, the rows hold receivables and payables. Throws DecimalError on overflow.
CashAllocation allocate_cash(const AccountFact& fact, std::span<const FactHolder> holders, bool accrued, bool paid,
                             const AllocationTerms& terms);

// Returns one day's interest for each holder. The holders' weights are their balances.
std::vector<Money> daily_interest(std::span<const FactHolder> holders, const InterestTerms& terms, Money unit);

// The broker charges the yearly rate on 102 % of the price, rounded up to a whole unit of the currency, over 360 days.
std::vector<Money> daily_borrow_fee(std::span<const FactHolder> holders, Price price, Ratio rate, const AllocationTerms& terms);

// A row for an amount that is not paid yet.
CashRow unpaid_row(const FactHolder& holder, Money amount);

// Returns the non-empty rows that turn `before` into `after`. Residuals are never negative, so they cannot make an investor's
// rounding buffer negative.
std::vector<CashRow> row_differences(const std::vector<CashRow>& before, const std::vector<CashRow>& after, Money unit);

}  // namespace tally::accounting
