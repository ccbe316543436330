// Investors whose closing has ended. They keep their books and statements, but no longer count among the account's investors.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

inline bool is_former_investor(const TreasuryState& treasury, InvestorId investor) {
  const auto leaver = treasury.leavers.find(investor);
  return leaver != treasury.leavers.end() && leaver->second;
}

}  // namespace tally
