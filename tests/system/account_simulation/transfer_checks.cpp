// Account simulation checks of deposits and payouts. A booked transfer must stay pending until it is "posted", which means that
// the broker's balance or an operator confirms it. A reconciliation must not post a transfer that is still in transit.
#include "tests/system/account_simulation/transfer_checks.hpp"

namespace tally::account_simulation {

void TransferChecks::on_event(const Message& event) {
  if (const auto* booked = get_if<InvestorLedgerUpdated>(&event)) {
    pending_[{booked->investor, booked->key}] = booked->amount;
    if (booked->amount < Money{} && has_balance_) payouts_without_transfer_.insert({booked->investor, booked->key});
  }
  if (const auto* step = get_if<TransferUpdated>(&event)) {
    const BookingKey booking{step->investor, step->transfer.key};
    if (step->transfer.status == TransferStatus::collected) payouts_without_transfer_.erase(booking);
    if (step->transfer.status == TransferStatus::confirmed && !step->by.empty()) pending_.erase(booking);
    if (!step->transfer.is_open() && pending_.contains(booking) && !oracle_.input_was_quarantined())
      violate("a transfer is pending until it is posted", booking.second, "has ended without evidence");
  }
  if (const auto* completed = get_if<ReconciliationCompleted>(&event); completed && completed->cash) {
    has_balance_ = true;
    is_unexplained_ = completed->range->match == BalanceMatch::none;
    const bool fits_by_chance = is_coincidence(completed->range->posted);
    for (const PendingTransfer& posted : completed->range->posted) {
      if (fits_by_chance) exempt_from_transit_check_.insert({posted.investor, posted.key});
      on_posting(posted);
    }
  }
  const auto* resolved = get_if<DriftResolved>(&event);
  // After an operator assigns an unexplained cash difference, the rest may match any pending transfer, so those are exempt.
  if (resolved && resolved->kind == DriftKind::cash && resolved->resolution == DriftResolution::assigned && is_unexplained_)
    for (const auto& [booking, amount] : pending_) exempt_from_transit_check_.insert(booking);
}

// Whether the balance equals this posting to the cent, because of a change at the broker or an early confirmation. Nothing that
// the broker reports can distinguish that from a real posting.
bool TransferChecks::is_coincidence(const std::vector<PendingTransfer>& posted) const {
  const auto is_confirmed_early = [&](const auto& transfer) { return !pending_.contains(transfer.first); };
  if (!broker_.has_cause_for_drift() && std::ranges::none_of(broker_.in_transit(), is_confirmed_early)) return false;
  const Money excess = broker_.balances().cash - oracle_.books_and_drifts().cash;
  Money in_transit, left_pending;
  for (const auto& [booking, amount] : broker_.in_transit())
    if (pending_.contains(booking)) in_transit += amount;  // the others were confirmed too early
  std::map<BookingKey, Money> left = pending_;
  for (const PendingTransfer& transfer : posted) left.erase({transfer.investor, transfer.key});
  for (const auto& [booking, amount] : left) left_pending += amount;
  return abs(excess + in_transit) >= one_cent && abs(excess + left_pending) < one_cent;
}

void TransferChecks::on_posting(const PendingTransfer& posted) {
  const BookingKey booking{posted.investor, posted.key};
  pending_.erase(booking);
  // If an operator has confirmed the opposite amount too early, the balance equals the books.
  const auto cancels_out = [&](const auto& other) {
    return !pending_.contains(other.first) && other.second == -broker_.in_transit().at(booking);
  };
  if (broker_.in_transit().contains(booking) && std::ranges::none_of(broker_.in_transit(), cancels_out) &&
      !broker_.has_unreported_change_of_same_amount(booking) && !exempt_from_transit_check_.contains(booking))
    violate("the balance posts only transfers that have moved", posted.key, "is still in transit");
}

void TransferChecks::check_between_inputs() const {
  if (!payouts_without_transfer_.empty() && !oracle_.input_was_quarantined())
    violate("every booked payout has a transfer", payouts_without_transfer_.begin()->second, "has none");
}

Money TransferChecks::pending_total(int direction) const {
  Money total;
  for (const auto& [booking, amount] : pending_)
    if (sign(amount) == direction) total += abs(amount);
  return total;
}

}  // namespace tally::account_simulation
