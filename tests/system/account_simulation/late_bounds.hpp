// Bounds on how far late reports may change the investors' shares of interest and account charges, in an account with fees.
//
// A fee correction affects those shares only from the time it is booked. Until then, the money counts towards another investor's
// share.
#pragma once

#include "actors/rules/accounting/dated_changes.hpp"
#include "actors/treasury/state.hpp"

namespace tally::account_simulation {

// The fees, interest and account charges of one run.
struct CostHistory {
  std::vector<accounting::DatedChange> fee_changes{};
  std::vector<accounting::DatedChange> share_changes{};
  std::map<InvestorId, Money> fees{};
  std::map<InvestorId, Money> shares{};    // shares of interest and account charges
  std::map<InvestorId, Money> rounding{};  // a cent for each charge that the investor has paid or received

  void on_event(const Message& event);
};

// The most that one day's interest can differ by, given the fees that the two runs have paid so far.
Money daily_interest_on_fees(const TreasuryState& treasury, const CostHistory& one, const CostHistory& other);

// The most by which one investor's shares can differ. It is zero if both runs had the same fees on every day.
Money share_difference_max(const TreasuryState& treasury, const CostHistory& late, const CostHistory& punctual);

// The most by which an investor's equity or high-water mark can differ, given the shares. It is zero if they are the same.
Money equity_difference_max(const TreasuryState& treasury, const CostHistory& late, const CostHistory& punctual,
                            InvestorId investor);

}  // namespace tally::account_simulation
