// Snapshots of a position's FIFO lots around a booking such as a corporate action. They let a reversal restore the original costs
// and dates. take() applies a fill to the lots and returns the realized P&L.
#include "market/lots/checkpoints.hpp"

#include <algorithm>

namespace tally {
namespace {

// Compares quantities and executions only. A later cash-in-lieu payment may have corrected the cost of a lot.
bool are_same_shares(const Lots& left, const Lots& right) {
  return std::ranges::equal(left, right,
                            [](const Lot& a, const Lot& b) { return a.quantity == b.quantity && a.execution == b.execution; });
}

void reverse_lots_as_trade(Lots& lots, LotFill reversal, Money cost) {
  const Quantity total_quantity = reversal.quantity;
  const auto opened = std::ranges::find(lots, reversal.execution, &Lot::execution);
  if (opened != lots.end() && sign(opened->quantity) == -sign(total_quantity) && abs(opened->quantity) <= abs(total_quantity)) {
    reversal.quantity += opened->quantity;
    lots.erase(opened);
  }
  if (reversal.quantity == Quantity{}) return;
  reversal.cost = prorated(cost, reversal.quantity, total_quantity);
  take(lots, reversal);
}

}  // namespace

void keep_lots(LotCheckpoints& checkpoints, const ExecutionId& booking, Lots before, const Lots& after, Money proceeds,
               Multiplier multiplier) {
  const Money transferred = cost_basis(after, multiplier) - cost_basis(before, multiplier) + proceeds;
  if (before == after && transferred == Money{}) return;
  std::vector<LotCheckpoint>& all = checkpoints.lot_checkpoints;
  if (!all.empty() && all.back().booking == booking) {
    if (are_same_shares(all.back().after, before)) all.back().after = after;
    all.back().transferred += transferred;
    return;
  }
  if (all.size() == lot_checkpoints_max) all.erase(all.begin());
  all.push_back({booking, std::move(before), after, transferred});
}

Money apply_fill_with_checkpoint(LotCheckpoints& checkpoints, Lots& lots, const LotFill& fill) {
  Lots before = lots;
  const Money realized = take(lots, fill);
  const Money proceeds = cost_basis(before, fill.multiplier) - cost_basis(lots, fill.multiplier);
  keep_lots(checkpoints, fill.execution, std::move(before), lots, proceeds, fill.multiplier);
  return realized;
}

Money restore_lots(LotCheckpoints& checkpoints, Lots& lots, const LotFill& reversal) {
  const Money cost = reversal.cost ? *reversal.cost : notional(reversal.price, reversal.quantity, reversal.multiplier);
  const Money basis = cost_basis(lots, reversal.multiplier);
  const auto found = std::ranges::find(checkpoints.lot_checkpoints, reversal.execution, &LotCheckpoint::booking);
  const bool has_checkpoint = found != checkpoints.lot_checkpoints.end();
  const Money transferred = has_checkpoint ? found->transferred : Money{};
  if (has_checkpoint && are_same_shares(lots, found->after) &&
      position_of(found->before) == position_of(lots) + reversal.quantity)
    lots = std::move(found->before);
  else
    reverse_lots_as_trade(lots, reversal, cost - transferred);
  if (has_checkpoint) checkpoints.lot_checkpoints.erase(found);
  return cost_basis(lots, reversal.multiplier) - basis - cost + transferred;
}

}  // namespace tally
