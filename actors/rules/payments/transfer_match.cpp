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

// Transfers of one amount are interchangeable, so this search chooses only how many of each amount are absent.
class AmountSearch {
 public:
  struct Amount {
    Money amount;
    std::int64_t count = 0, absent = 0;
    bool may_be_absent = false, may_be_present = false;
  };

  AmountSearch(std::vector<Amount>& amounts, Money tolerance) : amounts_(amounts), tolerance_(tolerance) {}

  // `rest` is the sum of the amounts from `next` on. Returns false if the result is not reliable.
  bool search(std::size_t next, Money distance, Money rest) {
    if (++steps_ > match_steps_max) return false;
    if (distance - rest >= tolerance_ || distance <= -tolerance_) return true;
    if (next == amounts_.size()) return note_match();
    Amount& one = amounts_[next];
    rest -= Money::from_units(one.amount.units() * one.count);
    for (one.absent = 0; one.absent <= one.count; ++one.absent, distance -= one.amount)
      if (!search(next + 1, distance, rest)) return false;
    return true;
  }

 private:
  bool note_match() {
    std::int64_t absent = 0, present = 0;
    for (Amount& one : amounts_) {
      one.may_be_absent |= one.absent > 0;
      one.may_be_present |= one.absent < one.count;
      absent += one.absent > 0 ? 1 : 0;
      present += one.absent < one.count ? 1 : 0;
    }
    return !is_chance_match(amounts_.size(), std::min(absent, present));
  }

  std::vector<Amount>& amounts_;
  Money tolerance_;
  std::size_t steps_ = 0;
};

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

std::vector<bool> moved_in_every_match(const std::vector<PendingTransfer>& transfers, Money excess, Money tolerance) {
  constexpr std::size_t depth_max = 256;
  std::vector<AmountSearch::Amount> amounts;
  for (const PendingTransfer& transfer : transfers) {
    if (amounts.empty() || amounts.back().amount != transfer.amount) amounts.push_back({transfer.amount});
    ++amounts.back().count;
  }
  std::vector<bool> moved(transfers.size());
  const Money high = high_end(transfers);
  if (amounts.size() > depth_max || !AmountSearch(amounts, tolerance).search(0, high - excess, high - low_end(transfers)))
    return moved;
  auto one = amounts.begin();
  for (std::size_t i = 0; i < transfers.size(); ++i) {
    if (one->amount != transfers[i].amount) ++one;
    moved[i] = !(transfers[i].kind == PendingKind::payout ? one->may_be_present : one->may_be_absent);
  }
  return moved;
}

}  // namespace tally
