// The reversal of the assignment of a drift (reconciliation break). Each assignee is assigned the opposite of their share, and
// the drift reopens under a new number.
#include "actors/reconciliation/requests.hpp"
#include "actors/reconciliation/restore.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace reconciling {
namespace {

void reverse_assigned_shares(const ReconciliationState& state, const BookingReversed& reversed, Time now, Output& out) {
  const DriftAssignment& drift = *reversed.drift;
  const ComparedPosition position = drift.kind == DriftKind::position ? state.positions.at(drift.product) : ComparedPosition{};
  const LostFill* fill = fill_assigned_as(state, reversed.booking.number);
  Quantity ours = position.ours;
  for (std::size_t i = 0; i < drift.shares.size(); ++i) {
    const AssignedShare& share = drift.shares[i];
    const std::uint64_t number = state.drift_count + i + 1;
    const DriftOrigin origin{0, drift.origin.first_at, drift.origin.last_at, {}, {}, {}};
    const bool is_fee = fill && fill->alone && share.quantity == Quantity{};
    const DriftKind kind = is_fee ? DriftKind::cash : drift.kind;
    out(DriftDetected{number, kind, drift.product, ours, ours - share.quantity, -share.quantity, playbook_of(kind), now,
                      -share.amount, drift.cash_currency, "the reversal of drift " + std::to_string(drift.first_share + i),
                      origin});
    ours -= share.quantity;
    DriftResolved resolved{number,
                           kind,
                           DriftResolution::assigned,
                           drift.product,
                           -share.quantity,
                           is_fee ? Price{} : drift.price,
                           {},
                           reversed.reason,
                           1,
                           now};
    if (!share.subscription.empty()) resolved.subscription = share.subscription;
    resolved.investor = share.investor;
    resolved.amount = -share.amount;
    resolved.currency = is_fee ? drift.cash_currency : drift.currency;
    if (fill) resolved.traded_at = std::min(drift.origin.last_at, now);
    resolved.cash_currency = drift.cash_currency;
    resolved.base_currency = position.base_currency;
    resolved.reverses = drift.first_share + i;
    set_multiplier(resolved, position.multiplier);
    out(std::move(resolved));
  }
}

void reopen_drift(const ReconciliationState& state, const DriftAssignment& drift, Time now, Output& out) {
  std::uint64_t new_drifts = drift.shares.size();
  DriftFact fact{drift.origin.first_at, drift.origin.cash, drift.origin.trade, drift.origin.unexplained};
  if (drift.kind == DriftKind::cash)
    return add_to_cash_drift(state, drift.product, drift.amount, drift.currency, drift.cause, fact, new_drifts, now, out);
  const ComparedPosition& position = state.positions.at(drift.product);
  Quantity quantity;
  for (const AssignedShare& share : drift.shares) quantity += share.quantity;
  const NumberedDrift* open = drift_of(state, DriftKind::position, drift.product);
  const Quantity ours = position.ours - quantity, difference = quantity + (open ? open->second.difference : Quantity{});
  restate(state,
          {DriftKind::position, drift.product, difference, ours, ours + difference, DriftResolution::superseded,
           "The assignment that caused it was reversed.", drift.cause, fact},
          new_drifts, now, out);
  if (!fact.cash || state.balance) return;
  // If the assignment price differed from the broker's price, the difference became a cash drift. Reverse that too.
  const Money price_difference = *fact.cash + notional(drift.price, quantity, position.multiplier);
  if (abs(price_difference) >= state.minimum_unit)
    add_to_cash_drift(state, drift.product, -price_difference, position.currency, "an assignment at another price was reversed",
                      {fact.at}, new_drifts, now, out);
}

}  // namespace
}  // namespace reconciling

void Reconciliation::decide(const State& state, const BookingReversed& reversed, const Moment& moment, Out<Events>& out) {
  if (reversed.drift) {
    reconciling::reverse_assigned_shares(state, reversed, moment.now, out);
    const LostFill* fill = reconciling::fill_assigned_as(state, reversed.booking.number);
    if (fill && fill->alone)
      reconciling::move_lost_fill(state, *fill, reconciling::FillMove::to_drifts, reversed.drift->shares.size(), moment.now, out);
    else
      reconciling::reopen_drift(state, *reversed.drift, moment.now, out);
    if (!fill && reversed.drift->kind == DriftKind::position)
      out(AlertTriggered{Code::POSITION_DRIFT, Severity::critical, std::string(reversed.drift->product.text()),
                         "The assignment of a position was reversed. Assign it again (see `tally drift list`).", moment.now});
  }
  // The wrong booking may have caused a cash difference, which only a new reconciliation can clear.
  if (reversed.drift || (!reversed.investor.empty() && reconciling::cash_drift_of(state, {}, {})))
    reconciling::ask_at_once(state, "booking reversed", moment, out);
}

}  // namespace tally
