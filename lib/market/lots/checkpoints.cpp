#include "market/lots/checkpoints.hpp"

#include <algorithm>

namespace tally {
namespace {

// Costs are not compared, because the broker's payment for a fraction of a share may have corrected one.
bool are_same_shares(const Lots& left, const Lots& right) {
  return std::ranges::equal(left, right,
                            [](const Lot& a, const Lot& b) { return a.quantity == b.quantity && a.execution == b.execution; });
}

void trade_back(Lots& lots, LotFill reversal, Money cost) {
  const Quantity whole = reversal.quantity;
  const auto opened = std::ranges::find(lots, reversal.execution, &Lot::execution);
  if (opened != lots.end() && sign(opened->quantity) == -sign(whole) && abs(opened->quantity) <= abs(whole)) {
    reversal.quantity += opened->quantity;
    lots.erase(opened);
  }
  if (reversal.quantity == Quantity{}) return;
  reversal.cost = prorated(cost, reversal.quantity, whole);
  take(lots, reversal);
}

}  // namespace

void keep_lots(LotCheckpoints& kept, const ExecutionId& booking, Lots before, const Lots& after, Money proceeds,
               Multiplier multiplier) {
  const Money transferred = cost_basis(after, multiplier) - cost_basis(before, multiplier) + proceeds;
  if (before == after && transferred == Money{}) return;
  std::vector<LotCheckpoint>& all = kept.lot_checkpoints;
  if (!all.empty() && all.back().booking == booking) {
    if (are_same_shares(all.back().after, before)) all.back().after = after;
    all.back().transferred += transferred;
    return;
  }
  if (all.size() == lot_checkpoints_max) all.erase(all.begin());
  all.push_back({booking, std::move(before), after, transferred});
}

Money take_and_keep(LotCheckpoints& kept, Lots& lots, const LotFill& fill) {
  Lots before = lots;
  const Money realized = take(lots, fill);
  const Money proceeds = cost_basis(before, fill.multiplier) - cost_basis(lots, fill.multiplier);
  keep_lots(kept, fill.execution, std::move(before), lots, proceeds, fill.multiplier);
  return realized;
}

Money restore_lots(LotCheckpoints& kept, Lots& lots, const LotFill& reversal) {
  const Money cost = reversal.cost ? *reversal.cost : notional(reversal.price, reversal.quantity, reversal.multiplier);
  const Money basis = cost_basis(lots, reversal.multiplier);
  const auto found = std::ranges::find(kept.lot_checkpoints, reversal.execution, &LotCheckpoint::booking);
  const bool is_kept = found != kept.lot_checkpoints.end();
  const Money transferred = is_kept ? found->transferred : Money{};
  if (is_kept && are_same_shares(lots, found->after) && position_of(found->before) == position_of(lots) + reversal.quantity)
    lots = std::move(found->before);
  else
    trade_back(lots, reversal, cost - transferred);
  if (is_kept) kept.lot_checkpoints.erase(found);
  return cost_basis(lots, reversal.multiplier) - basis - cost + transferred;
}

}  // namespace tally
