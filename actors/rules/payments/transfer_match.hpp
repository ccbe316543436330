// A subset-sum search for the pending transfers that explain the difference between the broker's balance and the books. Each
// transfer counts in full or not at all. Used by reconciliation and the treasury.
#pragma once

#include "messages/cash_range.hpp"

namespace tally {

Money pending_total(const std::vector<PendingTransfer>& transfers, PendingKind kind);

// The lower and upper bounds of the expected broker balance, relative to the books.
inline Money low_end(const std::vector<PendingTransfer>& transfers) { return -pending_total(transfers, PendingKind::deposit); }
inline Money high_end(const std::vector<PendingTransfer>& transfers) {
  return pending_total(transfers, PendingKind::payout) + pending_total(transfers, PendingKind::announcement);
}

struct TransferMatch {
  BalanceMatch match = BalanceMatch::none;
  Money residual;                          // `excess` minus the closest combination
  std::vector<PendingTransfer> transfers;  // the largest first, with `moved` as in that combination
};

// `excess` is the broker's balance minus the books. A combination of transfers matches if it is less than `tolerance` away from
// `excess`. The search is bounded. If it cannot rule out a second match, the result is `several`.
TransferMatch match_transfers(std::vector<PendingTransfer> transfers, Money excess, Money tolerance);

// With this many choices, thousands of combinations are equally plausible, so one of them may fit an unrelated difference to the
// cent. `exceptions` is the number that have moved or have not, whichever is smaller.
constexpr bool is_chance_match(std::size_t choices, std::int64_t exceptions) { return choices > 12 && exceptions > 3; }

// For each transfer, whether it has moved in every combination that matches. `transfers` is in the order of a TransferMatch. All
// are false if the search reaches its bound, or if a combination may fit by chance.
std::vector<bool> moved_in_every_match(const std::vector<PendingTransfer>& transfers, Money excess, Money tolerance);

}  // namespace tally
