// A bounded subset-sum search for the pending transfers that explain `excess`, the broker's cash balance minus the books.
#include "actors/rules/payments/transfer_match.hpp"

#include <algorithm>

#include "messages/assert.hpp"

namespace tally {
namespace {

constexpr std::size_t match_steps_max = 1U << 17;  // enough for every combination of 16 transfers

// A transfer's money is absent from the broker's balance if it is a deposit that has not arrived, or a payout that has left.
void set_money_absent(PendingTransfer& transfer, bool is_absent) {
  transfer.moved = is_absent == (transfer.kind == PendingKind::payout);
}

Money excess_if_moved(const std::vector<PendingTransfer>& transfers) {
  Money excess = high_end(transfers);
  for (const PendingTransfer& transfer : transfers)
    if (transfer.moved == (transfer.kind == PendingKind::payout)) excess -= transfer.amount;
  return excess;
}

}  // namespace

Money pending_total(const std::vector<PendingTransfer>& transfers, PendingKind kind) {
  Money total;
  for (const PendingTransfer& transfer : transfers)
    if (transfer.kind == kind) total += transfer.amount;
  return total;
}

// high_end() is the excess if the money of every transfer is at the broker. This searches depth-first for the absent transfers
// whose sum is the gap between that and `excess`.
TransferMatch match_transfers(std::vector<PendingTransfer> transfers, Money excess, Money tolerance) {
  std::ranges::stable_sort(transfers, std::greater{}, &PendingTransfer::amount);
  std::vector<Money> sum_from(transfers.size() + 1);
  for (std::size_t i = transfers.size(); i-- > 0;) sum_from[i] = sum_from[i + 1] + transfers[i].amount;

  Money distance = high_end(transfers) - excess;  // the gap that remains after subtracting the transfers in `absent`
  Money closest = distance;
  std::vector<std::size_t> absent, best;
  std::size_t matches = abs(distance) < tolerance ? 1 : 0, next = 0;
  bool is_complete = false;
  for (std::size_t steps = match_steps_max + 2 * transfers.size(); steps > 0 && matches < 2 && !is_complete; --steps) {
    const Money pruning_bound = std::max(abs(closest), tolerance);
    if (next < transfers.size() && distance > -tolerance && distance - sum_from[next] < pruning_bound) {
      distance -= transfers[next].amount;
      absent.push_back(next++);
      if (abs(distance) < tolerance) ++matches;
      if (abs(distance) >= abs(closest)) continue;
      closest = distance;
      best = absent;
    } else if (absent.empty()) {
      is_complete = true;
    } else {
      distance += transfers[absent.back()].amount;
      next = absent.back() + 1;
      absent.pop_back();
    }
  }

  for (PendingTransfer& transfer : transfers) set_money_absent(transfer, false);
  for (const std::size_t i : best) set_money_absent(transfers[i], true);
  TALLY_ASSERT(excess_if_moved(transfers) - closest == excess);
  const BalanceMatch match = matches == 0 ? BalanceMatch::none : is_complete ? BalanceMatch::one : BalanceMatch::several;
  return {match, -closest, std::move(transfers)};
}

}  // namespace tally
