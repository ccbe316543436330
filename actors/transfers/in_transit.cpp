// Open deposits and withdrawals that may be part of the broker's cash balance although they are not in the books.
#include "actors/transfers/in_transit.hpp"

#include <algorithm>

namespace tally {
namespace {

constexpr std::size_t combined_withdrawals_max = 12;  // above this count, any amount up to their sum counts as explained

Money sum_in_transit(const std::map<std::uint64_t, Money>& amounts) {
  Money sum;
  for (const auto& [number, amount] : amounts) sum += amount;
  return sum;
}

}  // namespace

// Records the transfer's current status.
void TransfersInTransit::take(const Transfer& transfer) {
  deposits.erase(transfer.number);
  withdrawals.erase(transfer.number);
  if (transfer.status == TransferStatus::announced) deposits[transfer.number] = transfer.amount;
  if (transfer.status == TransferStatus::collected || transfer.status == TransferStatus::sent)
    withdrawals[transfer.number] = transfer.amount;
}

// Returns the part of `unbooked` (the broker's balance minus the books) that the transfers explain. A withdrawal counts in full
// or not at all, and a deposit may count in part.
Money TransfersInTransit::explained(Money unbooked) const {
  const Money announced = sum_in_transit(deposits);
  if (withdrawals.size() > combined_withdrawals_max)
    return std::clamp(unbooked, Money{}, announced + sum_in_transit(withdrawals));
  std::vector<Money> sums{Money{}};
  for (const auto& [number, amount] : withdrawals)
    for (std::size_t i = 0, count = sums.size(); i < count; ++i) sums.push_back(sums[i] + amount);
  Money best;
  for (const Money sum : sums) {
    const Money candidate = std::clamp(unbooked, sum, sum + announced);
    if (abs(unbooked - candidate) < abs(unbooked - best)) best = candidate;
  }
  return best;
}

}  // namespace tally
