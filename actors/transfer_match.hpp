// The search for the whole pending transfers that explain a balance. The reconciliation and the treasury share it.
#pragma once

#include "messages/cash_range.hpp"

namespace tally {

Money pending_total(const std::vector<PendingTransfer>& transfers, PendingKind kind);

// The ends of the expected balance, relative to the books.
inline Money low_end(const std::vector<PendingTransfer>& transfers) { return -pending_total(transfers, PendingKind::deposit); }
inline Money high_end(const std::vector<PendingTransfer>& transfers) {
  return pending_total(transfers, PendingKind::payout) + pending_total(transfers, PendingKind::announcement);
}

struct TransferMatch {
  BalanceMatch match = BalanceMatch::none;
  Money residual;                          // `excess` less the closest combination
  std::vector<PendingTransfer> transfers;  // the largest first, with `moved` as in that combination
};

// `excess` is the balance less the books. A combination explains it if it differs by less than `tolerance`. The search is
// bounded. If it cannot rule out a second combination, the result is `several`.
TransferMatch match_transfers(std::vector<PendingTransfer> transfers, Money excess, Money tolerance);

}  // namespace tally
