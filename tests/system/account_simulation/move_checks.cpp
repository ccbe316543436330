// The account simulation's check of the lots that a rebalance moves between two subscriptions.
#include <algorithm>

#include "tests/system/account_simulation/plan_checks.hpp"

namespace tally::account_simulation {

void PlanChecks::check_move(const LotMove& move) {
  const Holding& giver = holdings_.at(move.from);
  Holding& receiver = holdings_.at(move.to);
  const int side = sign(move.quantity);
  if (giver.terms.investor != receiver.terms.investor || giver.terms.product != receiver.terms.product ||
      sign(ledger_.position(move.from) - move.quantity) == -side || side_of(move.to) == -side)
    violate("lots move within one investor, product and direction", move.from, move.to, move.quantity);
  const std::vector<ProductMark>& marks = marks_of_moves_[move.number];
  if (const auto mark = std::ranges::find(marks, move.product, &ProductMark::product);
      !rebalances_.contains(move.key) || mark == marks.end() || mark->price != move.mark)
    violate("only a rebalance moves lots, at its marks", move.from, move.mark);
  const std::pair followed(receiver.terms.source, move.product);
  if (!receiver.terms.terms.active || side != (followed.first == holding_source() ? 1 : directions_[followed]))
    violate("lots move only to an active subscription whose source wants them", move.to);
  log_.coverage.count(giver.terms.source == delivery_source() ? "imported lots moved"
                      : move.retires                          ? "lots of a dropped part moved"
                                                              : "surplus lots moved");
  if (move.stop || giver.stop_level) log_.coverage.count("lots moved beside a stop");
  // A rebalance enters a flattened held part again, although its exit may have left dust.
  if (followed.first == holding_source() && !receiver.stays_flat && holds_only_dust(move.to)) receiver.exit_side = 0;
  if (side_of(move.to) != 0) return;
  if (!entity_has_stopped_ && (receiver.stays_flat || stopped_out_.contains(followed)))
    violate("no plan enters for a subscription that is flat by choice or after a stop", move.to, move.key);
  receiver.direction = static_cast<std::int8_t>(side);
  receiver.stop_ratio = ledger_.position(move.to) == Quantity{} ? move.signal->stop_loss_ratio : std::nullopt;
  receiver.signal_ratio = move.signal->stop_loss_ratio;
  receiver.must_keep_stop_level = false;
  receiver.exit_side = 0;
}

}  // namespace tally::account_simulation
