// An investor's newest deposits. They detect a payment that is credited both by `investor deposit` and by its announcement.
#pragma once

#include <algorithm>
#include <vector>

#include "messages/ledger.hpp"

namespace tally {

struct RecentDeposit {
  Money amount;
  Time at;
  std::uint64_t transfers = 0;  // the number of the account's newest transfer at that time

  // A bank may have taken up to 2 %.
  bool resembles(Money other) const { return abs(amount - other).units() <= other.units() / 50; }
  bool is_recent(Time now) const { return now - at < 3 * ns_per_day; }
  bool operator==(const RecentDeposit&) const = default;
};
BOOST_DESCRIBE_STRUCT(RecentDeposit, (), (amount, at, transfers))

using RecentDeposits = std::vector<RecentDeposit>;  // the newest first
inline constexpr std::size_t recent_deposits_max = 32;

// A negative amount is a reversal, and removes its deposit.
inline void note_recent_deposit(RecentDeposits& deposits, const InvestorLedgerUpdated& booked, std::uint64_t transfers = 0) {
  const auto is_reversed = [&](const RecentDeposit& deposit) {
    return deposit.amount == -booked.amount && deposit.at == booked.reverses.value_or(deposit.at);
  };
  if (booked.amount > Money{})
    deposits.insert(deposits.begin(), {booked.amount, booked.at, transfers});
  else if (const auto found = std::ranges::find_if(deposits, is_reversed); found != deposits.end())
    deposits.erase(found);
  if (deposits.size() > recent_deposits_max) deposits.pop_back();
}

}  // namespace tally
