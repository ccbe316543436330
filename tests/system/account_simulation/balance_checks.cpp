// Simulation checks that the books plus the open drifts (reconciliation breaks) equal the broker's cash and positions.
#include "tests/system/account_simulation/balance_checks.hpp"
#include "messages/codes.hpp"

namespace tally::account_simulation {

// Notes the events after which the difference between the books and the broker's reports may legitimately change.
void BalanceChecks::on_event(const Message& event) {
  if (std::holds_alternative<EntityStopped>(event)) cause_for_drift_ = true;
  if (const auto* corrected = get_if<FillCorrected>(&event)) {
    if (corrected->rows.empty()) cause_for_drift_ = true;
    if (missed_revision_) on_unapplied_revision();
  }
  if (std::holds_alternative<ReconciliationCompleted>(event) && (cause_for_drift_ || broker_.has_cause_for_drift()))
    position_difference_may_change_ = cash_difference_may_change_ = true;
  // After a setback, a new trade can seem as old as a forgotten order. A reconciliation then opens the drift.
  if (const auto* alert = get_if<AlertTriggered>(&event); alert && alert->rule == Code::CLOCK_SET_BACK) was_set_back_ = true;
  const auto* query = get_if<VenueStateRequested>(&event);
  const auto* report = get_if<ReportMismatched>(&event);
  const bool is_undated_trade =
      report && report->rule == Code::UNKNOWN_ORDER && !report->execution.empty() && report->quantity == Quantity{};
  if (was_set_back_ && ((query && query->cause == "incomplete report") || (is_undated_trade && is_reconciling_)))
    position_difference_may_change_ = cash_difference_may_change_ = true;
  is_reconciling_ = query || (is_reconciling_ && !std::holds_alternative<ReconciliationCompleted>(event));
  if (const auto* drift = get_if<DriftDetected>(&event); drift && drift->kind == DriftKind::position)
    cash_difference_may_change_ = true;
  // An assigned fee in another asset leaves the books' cash, but not the broker's.
  if (const auto* resolved = get_if<DriftResolved>(&event))
    cash_difference_may_change_ =
        cash_difference_may_change_ || resolved->kind == DriftKind::position || !resolved->currency.empty();
}

void BalanceChecks::check_against_reports() {
  constexpr std::string_view invariant = "books plus open drift equal what the broker has reported";
  const bool inputs_complete = !oracle_.input_was_quarantined();
  const Balances booked = oracle_.books_and_drifts();
  for (const ProductDefined& definition : universe().products) {
    const ProductId product = definition.product;
    const Quantity difference = booked.position(product) - broker_.reported().position(product);
    Quantity& before = difference_.positions[product];
    if (difference != before && !position_difference_may_change_ && inputs_complete)
      violate(invariant, "the position in", product, "is off by", difference - before);
    before = difference;
  }
  const Money difference = booked.cash - broker_.reported().cash;
  if (difference != difference_.cash && !cash_difference_may_change_ && inputs_complete)
    violate(invariant, "the cash is off by", difference - difference_.cash);
  difference_.cash = difference;
  position_difference_may_change_ = cash_difference_may_change_ = false;
}

void BalanceChecks::check_against_broker_balances(bool with_cash) const {
  constexpr std::string_view invariant = "books plus open drift equal the broker's balances after a reconciliation";
  const Balances booked = oracle_.books_and_drifts();
  const Balances& at_broker = broker_.balances();
  for (const ProductDefined& definition : universe().products) {
    const ProductId product = definition.product;
    if (booked.position(product) != at_broker.position(product))
      violate(invariant, "the position in", product, "is", booked.position(product), "instead of", at_broker.position(product));
    with_cash = with_cash && !oracle_.has_position_drift(product);
  }
  // Less than a cent opens no drift. Such a difference still needs a cause, or it is a booking error.
  const bool has_cause = cause_for_drift_ || broker_.has_cause_for_drift() || oracle_.input_was_quarantined();
  const Money excess = at_broker.cash - booked.cash;
  const bool is_in_range = -transfers_.pending_deposits() - one_cent < excess && excess < transfers_.pending_payouts() + one_cent;
  Money in_transit;
  for (const auto& [booking, amount] : broker_.in_transit()) in_transit += amount;
  if (with_cash && (!is_in_range || (!has_cause && excess != -in_transit)))
    violate(invariant, "the cash is", booked.cash, "instead of", at_broker.cash);
}

}  // namespace tally::account_simulation
