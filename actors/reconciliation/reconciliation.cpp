// The decisions on orders, reports and facts. Comparisons are in comparison.cpp, and the resolution of drifts in resolution.cpp.
#include "actors/reconciliation/reconciliation.hpp"

#include <algorithm>

#include "actors/reconciliation/drifts.hpp"
#include "actors/reconciliation/fact.hpp"
#include "actors/reconciliation/remainders.hpp"
#include "actors/reconciliation/requests.hpp"
#include "messages/codes.hpp"

namespace tally {

using namespace reconciling;

namespace {

// Time for the second half of a correction, or for a payment that is made together with its booking.
constexpr std::int64_t booking_wait_ms = 30'000;

// A request during which cash moved is repeated only once, so a booking cannot rely on one that may be the repetition.
void ask_after_booking(const ReconciliationState& state, const Moment& moment, Output& out) {
  const bool joins = state.request && state.request->asked && (state.request->cause == booking_cause || !has_moved(state));
  if (!joins) ask(state, booking_cause, moment, out);
}

bool is_unexplained_in_range(const ReconciliationState& state) { return abs(state.pending.residual) >= cash_tolerance(state); }

bool in_doubt(const ReconciliationState& state) {
  return std::ranges::any_of(state.orders, [](const auto& order) { return order.second.in_doubt; });
}

// A trade's fee. If it is in a currency that has no price here, it is taken to be at most 1 % of the trade.
DriftFact fee_fact(const ReconciliationState& state, const ReportMismatched& report) {
  const auto position = state.positions.find(report.product);
  const Money most = position == state.positions.end() ? Money{} : Money::from_units(position->second.last_fill.units() / 100);
  const bool estimated = !report.currency.empty() && report.currency != state.currency && most > Money{};
  return {report.at, estimated ? std::optional(-most) : std::nullopt, report.execution};
}

void notify_outside_fees(const ReconciliationState& state, const std::string& coin, Time now, Output& out) {
  const OutsideFees& fees = state.outside_fees.at(coin);
  if (fees.notified_at && now - *fees.notified_at < 30 * ns_per_day) return;
  out(AlertTriggered{fee_outside_books, Severity::info, coin,
                     "So far the broker has taken fees of " + fees.total.text() + ' ' + coin +
                         " from coins that are not in the books, so no investor was charged. To charge them, turn off fees in " +
                         coin + " at the broker, or add the coin as a product and assign it to its owner.",
                     now});
}

void restate_residual(const ReconciliationState& state, ProductId product, DriftResolution gone, const char* gone_reason,
                      const Moment& moment, Output& out) {
  Quantity residual;
  for (const auto& [id, order] : state.orders)
    if (order.product == product) residual += order.residual;
  const auto position = state.positions.find(product);
  const Quantity confirmed = position == state.positions.end() ? Quantity{} : position->second.ours;
  std::uint64_t numbered_up = 0;
  restate(state, {DriftKind::target_residual, product, residual, confirmed + residual, confirmed, gone, gone_reason}, numbered_up,
          moment.now, out);
}

}  // namespace

void Reconciliation::decide(const State& state, const AccountConfigured&, const Moment& moment, Out<Events>& out) {
  if (state.every_ms > 0 && state.schedule_at == Time{}) set_deadline("schedule", state.every_ms, moment, out);
}

void Reconciliation::decide(const State& state, const ShardStarted&, const Moment& moment, Out<Events>& out) {
  ask(state, "start", moment, out);
}

void Reconciliation::decide(const State& state, const RequestReconciliation& request, const Moment& moment, Out<Events>& out) {
  if (request.cause == booking_cause) {
    if (state.is_restoring() || cash_drift_of(state, {}, {}) || is_unexplained_in_range(state))
      return ask_after_booking(state, moment, out);
    return set_deadline("booking", booking_wait_ms, moment, out);
  }
  const bool may_join = request.cause != price_jump_cause;
  const bool may_end_restore = state.is_restoring() && !state.balance && request.cause == "operator";
  if (state.request && state.request->asked && may_join && !may_end_restore) return;
  ask(state, request.cause, moment, out);
}

void Reconciliation::decide(const State& state, const DeadlineReached& reached, const Moment& moment, Out<Events>& out) {
  if (reached.name == "schedule") {
    if (state.every_ms <= 0 || state.schedule_at != Time{}) return;
    set_deadline("schedule", state.every_ms, moment, out);
    if (!state.request) ask(state, "schedule", moment, out);
    return;
  }
  if (reached.name == "booking") return ask_after_booking(state, moment, out);
  if (reached.name == "doubt" && in_doubt(state)) {
    if (!state.request) return ask(state, "order in doubt", moment, out);
    return set_deadline("doubt", doubt_wait_ms, moment, out);  // what is asked now was asked before
  }
  if (!state.request) return;
  if (state.request->asked && reached.name == numbered("answer", state.request->number)) return ask_later(state, moment, out);
  if (!state.request->asked && reached.name == numbered("retry", state.request->number))
    return ask(state, state.request->cause, moment, out);
}

void Reconciliation::decide(const State& state, const OrderCommanded& order, const Moment& moment, Out<Events>& out) {
  restate_residual(state, order.batch.product, DriftResolution::superseded, "A newer order replaces the unfilled quantity.",
                   moment, out);
}

void Reconciliation::decide(const State&, const OrderInDoubt&, const Moment& moment, Out<Events>& out) {
  set_deadline("doubt", doubt_wait_ms, moment, out);
}

void Reconciliation::decide(const State& state, const OrderFilled& fill, const Moment& moment, Out<Events>& out) {
  restate_residual(state, fill.batch.product, DriftResolution::explained_by_fills, "A late fill completed the order.", moment,
                   out);
}

void Reconciliation::decide(const State& state, const OrderRejected& rejected, const Moment& moment, Out<Events>& out) {
  restate_residual(state, rejected.batch.product, DriftResolution::superseded, "The order was rejected.", moment, out);
}

void Reconciliation::decide(const State& state, const OrderCanceled& canceled, const Moment& moment, Out<Events>& out) {
  restate_residual(state, canceled.batch.product, DriftResolution::superseded, "The order was closed.", moment, out);
}

// A correction needs a new comparison. It may explain a drift that blocks entries. It also covers only the whole lots of its
// trade, so only the broker's position shows the remainder.
void Reconciliation::decide(const State& state, const FillCorrected& corrected, const Moment& moment, Out<Events>& out) {
  if (corrected.rows.empty()) {  // the trade is valid, but no subscription owns it
    const DriftFact trade = trade_fact(state, corrected.product, corrected.quantity, corrected.was, {});
    return take_report(state,
                       {corrected.product, corrected.quantity, trade, corrected.fee, corrected.currency, {}, corrected.reason},
                       moment.now, out);
  }
  ask_at_once(state, "fill corrected", moment, out);
}

// An order that nobody here knows may be one that was forgotten, and what is told in part is no drift yet: the venue is asked
// what it holds.
void Reconciliation::decide(const State& state, const ReportMismatched& report, const Moment& moment, Out<Events>& out) {
  const NumberedDrift* drift = drift_of(state, DriftKind::position, report.product);
  const bool explained = drift && drift->second.difference == -report.quantity;
  // The remainder of a lot is booked with a later fill, at that fill's price: it is no round trip.
  const bool completes_lot = explained && (report.rule == Code::NOT_WHOLE_LOTS || report.rule == Code::FEE_IN_KIND);
  const DriftFact trade = trade_fact(state, report.product, report.quantity, completes_lot ? Price{} : report.price, report.at);
  const std::string named = report.currency.empty() ? currency_of(state, report.product) : report.currency;
  const std::string currency = named == state.currency ? "" : named;
  const bool outside = is_outside_books(state, report.currency);
  if (outside) notify_outside_fees(state, report.currency, moment.now, out);
  const Money cash = outside ? Money{} : -report.fee;
  take_report(state, {report.product, report.quantity, trade, cash, currency, fee_fact(state, report), report.reason}, moment.now,
              out);
  const bool unknown = report.rule == unknown_order && !report.product.empty();
  if (unknown)
    ask_at_once(state, "unknown order", moment, out);
  else if (told_in_part(report))
    ask_at_once(state, "incomplete report", moment, out);
  else if (explained && awaits_comparison(state, drift->first))
    ask(state, "drift explained", moment, out);
}

void Reconciliation::decide(const State& state, const VenueFactReported& fact, const Moment& moment, Out<Events>& out) {
  if (state.facts.find({{}, fact_key(fact)})) return;  // also a fill of the self-test, which evolve() has taken
  const std::string currency = fact.currency == state.currency ? "" : fact.currency;
  std::string what = fact.cause;
  if (fact.quantity != Quantity{})
    what += ": " + fact.quantity.text() + " " + std::string(fact.product.text()) + " at " + fact.price.text();
  const bool outside = fact.quantity == Quantity{} && is_outside_books(state, currency);
  if (outside) what += ": " + fact.amount.text() + " " + currency + ", which is not in the books";
  if (outside || is_small_reward(state, fact)) {
    out(AlertTriggered{venue_fact, Severity::info, std::string(fact_key(fact).text()), what, moment.now});
    if (!outside) ask_at_once(state, what, moment, out);
    return;
  }
  DriftFact trade = trade_fact(state, fact.product, fact.quantity, fact.price, fact.at);
  // A position drift remembers the broker's newest own trade, for take_unknown_result().
  if (trade.cash || fact.cause == "liquidation") trade.trade = ExecutionId(fact_key(fact).text());
  take_report(state, {fact.product, fact.quantity, trade, fact.amount, currency, {fact.at}, what}, moment.now, out);
  // A restore has its own alert, and lists the fill. It may be the lost node's own, such as the second order of a reversal.
  const bool is_listed = state.is_restoring() && trade.cash && fact.cause != "liquidation";
  out(AlertTriggered{venue_fact, fact.quantity == Quantity{} || is_listed ? Severity::info : Severity::critical,
                     std::string(fact_key(fact).text()), what, moment.now});
  // If a comparison has already shown this amount, it now counts twice until the next one.
  const NumberedDrift* balance = cash_drift_of(state, {}, {});
  const bool may_explain = currency.empty() && balance && unexplained_in(balance->second) != Money{};
  if (fact.quantity != Quantity{} || may_explain || is_unexplained_in_range(state)) ask_at_once(state, what, moment, out);
}

void Reconciliation::decide(const State& state, const PayoutHeld&, const Moment& moment, Out<Events>& out) {
  ask_at_once(state, "withdrawal", moment, out);
}

// If a comparison has already shown this amount, it now counts twice until the next one.
void Reconciliation::decide(const State& state, const CashAttributed& attributed, const Moment& moment, Out<Events>& out) {
  const NumberedDrift* balance = cash_drift_of(state, {}, attributed.currency);
  const bool is_unexplained = (balance && unexplained_in(balance->second) != Money{}) || is_unexplained_in_range(state);
  if (attributed.broker_cash != Money{} && is_unexplained)
    ask_at_once(state, booking_cause, moment, out);
}

void Reconciliation::decide(const State& state, const PositionsConverted& converted, const Moment& moment, Out<Events>& out) {
  if (converted.kind != FactKind::broker_fee && !converted.rows.empty()) ask_at_once(state, "positions converted", moment, out);
}

void Reconciliation::decide(const State& state, const PositionsSettled& settled, const Moment& moment, Out<Events>& out) {
  const auto was_held = [](const SettledRow& row) { return row.quantity != Quantity{}; };
  if (std::ranges::any_of(settled.rows, was_held) || drift_of(state, DriftKind::position, settled.product))
    ask_at_once(state, "positions settled", moment, out);
}

void Reconciliation::decide(const State& state, const FactMismatched& mismatch, const Moment& moment, Out<Events>& out) {
  const std::string currency = mismatch.currency == state.currency ? "" : mismatch.currency;
  take_report(state,
              {mismatch.product, mismatch.quantity, {mismatch.at}, mismatch.amount, currency, {mismatch.at}, mismatch.cause},
              moment.now, out);
}

}  // namespace tally
