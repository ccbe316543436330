// The reconciliation of the account's positions and cash with a complete broker report. Differences become drifts (breaks).
// `ours` is the figure in our books. A position has `moved` if a trade was reported while the request to the broker was open.
#include <algorithm>

#include "actors/reconciliation/legacy_transfers.hpp"
#include "actors/reconciliation/remainders.hpp"
#include "actors/reconciliation/requests.hpp"
#include "actors/reconciliation/restore.hpp"
#include "actors/reconciliation/selftest_fills.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/rules/payments/transfer_match.hpp"
#include "actors/rules/wording.hpp"
#include "market/boundary/possible.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace reconciling {
namespace {

constexpr const char* follow_up_cause = "reports arrived during the last reconciliation";

// Whether the position differs from the broker's by something other than the open drift.
bool has_new_difference(const ReconciliationState& state, ProductId product, const ComparedPosition& position) {
  const NumberedDrift* open = drift_of(state, DriftKind::position, product);
  return position.reported - position.ours != (open ? open->second.difference : Quantity{});
}

// A broker may show a trade in the position before it lists the fill. If that fill continues a product's lost fills, their drift
// must take it with its price, so the comparison waits for it.
bool has_inconclusive_position(const ReconciliationState& state) {
  return std::ranges::any_of(state.positions, [&](const auto& line) {
    const auto& [product, position] = line;
    const bool has_lost_fills = state.is_restoring() && !product.empty() && oldest_open_fill(state, product);
    return (position.moved || has_lost_fills) && has_new_difference(state, product, position);
  });
}

// Whether an incomplete trade report arrived after the request, so that the broker's response may predate the trade. Only one
// follow-up is made. A broker that repeats the report before each response would otherwise be queried forever.
bool may_predate_partial_report(const ReconciliationState& state) {
  const auto unnamed = state.positions.find(ProductId{});
  return unnamed != state.positions.end() && unnamed->second.moved && state.request->cause != follow_up_cause;
}

// Whether the balance needs one follow-up request, because the last reconciliation deferred it and new trades make it unusable
// now.
bool needs_balance_recheck(const ReconciliationState& state) {
  return state.balance && (!state.clean || state.is_restoring()) && has_moved(state) && state.request->cause != follow_up_cause;
}

void alert_drift(ProductId product, const ComparedPosition& position, Time now, Output& out) {
  out(AlertTriggered{
      Code::POSITION_DRIFT, Severity::critical, std::string(product.text()),
      worded("The broker reports a position of {}, but the recorded position is {}.", position.reported, position.ours), now});
}

// The position changed during every attempt, so it is not yet known whether the difference is a drift.
void alert_inconclusive(ProductId product, Time now, Output& out) {
  out(AlertTriggered{Code::RECONCILIATION_UNSETTLED, Severity::warning, std::string(product.text()),
                     "Fills kept arriving during reconciliation, so the result for this product is inconclusive.", now});
}

// The broker's balance in `currency` if nothing is unexplained. None if a margined position has no reference price.
std::optional<Money> expected_balance(const ReconciliationState& state, const std::string& currency, Money ours,
                                      Quantity ComparedPosition::*quantity = &ComparedPosition::ours) {
  for (const auto& [number, drift] : state.drifts)
    if (drift.kind == DriftKind::cash && drift.currency == currency) ours += drift.amount;
  for (const auto& [product, position] : state.positions) {
    if (!position.margined || position.currency != currency || position.*quantity == Quantity{}) continue;
    const auto value = [&, held = &position] { return notional(*held->reference, held->*quantity, held->multiplier); };
    if (!position.reference || boundary::beyond_measure(value)) return std::nullopt;
    ours += value();
  }
  return ours;
}

// A difference below the minimum unit is the broker's rounding.
void compare_foreign_balances(const ReconciliationState& state, std::uint64_t& new_drifts, Time now, Output& out) {
  for (const auto& [currency, balance] : state.foreign) {
    const std::optional<Money> expected = balance.reported ? expected_balance(state, currency, balance.ours) : std::nullopt;
    if (!expected) continue;
    const Money difference = *balance.reported - *expected;
    if (abs(difference) < std::max(balance.minimum_unit, state.balance_rounding)) continue;
    add_to_cash_drift(state, {}, difference, currency, "the venue's balance is " + balance.reported->text() + " " + currency,
                      {{}, {}, {}, difference}, new_drifts, now, out);
    if (difference < Money{})
      out(AlertTriggered{Code::FOREIGN_CASH_MISSING, Severity::critical, currency,
                         "The broker's cash balance is " + recorded_money_text(-difference) + " " + currency +
                             " lower than the books. See docs/operations.md#cash-drift",
                         now});
  }
}

// Compares the broker's balance with the books, to find unreported deposits, charges and income. If a trade arrived after the
// request, the comparison waits for the next reconciliation.
std::optional<CashCheck> compare_balance(const ReconciliationState& state, Boxed<CashRange>& range, std::uint64_t& new_drifts,
                                         Time now, Output& out) {
  if (has_moved(state)) return std::nullopt;
  compare_foreign_balances(state, new_drifts, now, out);
  const std::optional<CashDifference> difference = cash_difference(state);
  if (!difference) return std::nullopt;

  const NumberedDrift* open = cash_drift_of(state, {}, {});
  const Money before = open ? unexplained_in(open->second) : Money{};
  BalanceResult result = compare_with_range(state.pending, difference->excess(), cash_tolerance(state));
  Money new_difference_amount = result.difference() - before;
  if (abs(new_difference_amount) < cash_tolerance(state) && result.difference() != Money{}) new_difference_amount = {};
  add_to_cash_drift(state, {}, new_difference_amount, {}, "the venue's balance is " + state.balance->text(),
                    {{}, {}, {}, new_difference_amount}, new_drifts, now, out);
  // The balance does not show a movement that the broker has reported, so the two cancel out.
  if (open && open->second.amount + new_difference_amount == Money{} && result.difference() != Money{})
    result = compare_with_range(state.pending, difference->excess() - result.difference(), cash_tolerance(state));
  range = std::move(result.range);
  return std::move(result.check);
}

// Defers the cash reconciliation while a position drift is open. The balance includes the cash of the unassigned trade, which
// goes to its owner with the position, at the assignment price. Until then, the balance cannot be explained. Cash movements that
// the broker has reported are certain, so their drift remains open.
void defer_cash_check(const ReconciliationState& state, std::uint64_t& new_drifts, Time now, Output& out) {
  const NumberedDrift* drift = cash_drift_of(state, {}, {});
  if (!state.balance || !drift) return;
  if (const Money unexplained = unexplained_in(drift->second); unexplained != drift->second.amount)
    return add_to_cash_drift(state, {}, -unexplained, {}, "cash movements that the broker reported", {{}, {}, {}, -unexplained},
                             new_drifts, now, out);
  out(ended(*drift, DriftResolution::superseded,
            "A position drift is open. The cash balance is reconciled after that drift is resolved.", now));
}

// The broker's balance minus the recorded cash while position drifts are open, adjusted for unassigned trades with a reported
// price. The treasury allows for the other trades, because it has the marks.
std::optional<Money> excess_during_position_drifts(const ReconciliationState& state) {
  std::optional<Money> expected = expected_balance(state, {}, state.cash + state.remainder.total(), &ComparedPosition::reported);
  if (!state.balance || !expected || has_moved(state)) return std::nullopt;
  if (const NumberedDrift* open = cash_drift_of(state, {}, {})) *expected -= unexplained_in(open->second);
  for (const auto& [product, position] : state.positions) {
    const Quantity difference = position.reported - position.ours;
    if (difference == Quantity{} || !position.currency.empty()) continue;
    if (has_new_difference(state, product, position))
      *expected += position.unassigned == difference ? position.unassigned_cash : Money{};
    else if (const auto& origin = drift_of(state, DriftKind::position, product)->second.origin)
      *expected += origin->cash.value_or(Money{});
  }
  return *state.balance - *expected;
}

// The cash that is missing at the broker while position drifts are open. Accrued fees and rounding are not tracked during that
// time, so they widen the tolerance.
Money deficit_during_position_drifts(const ReconciliationState& state, Money accrued_fees, Boxed<CashRange>& range) {
  const std::optional<Money> excess = excess_during_position_drifts(state);
  if (!excess) return {};
  const Money tolerance =
      Money::from_units(cash_tolerance(state).units() * (Int128{state.remainder.inexact_fills} + 1)) + accrued_fees;
  const auto shortfall_from = [&](Money end) { return end - *excess < tolerance ? Money{} : end - *excess; };
  if (!range) range.emplace().pending = state.pending.list();
  if (match_transfers(range->pending, *excess, tolerance).match == BalanceMatch::none)
    range->suspense = shortfall_from(high_end(range->pending));
  range->absent = shortfall_from({});
  return shortfall_from(low_end(range->pending));
}

// Reconciles positions and cash, and emits the drifts and the result. Returns whether the positions agree.
bool reconcile_with_report(const ReconciliationState& state, const VenueStateFolded& report, const Moment& moment, Output& out) {
  std::uint64_t differences = 0;
  std::uint64_t new_drifts = 0;
  for (const auto& [product, position] : state.positions) {
    const Quantity difference = position.reported - position.ours;
    if (difference != Quantity{}) ++differences;
    if (position.moved && difference != Quantity{} && has_new_difference(state, product, position)) {
      alert_inconclusive(product, moment.now, out);
      continue;
    }
    if (difference == Quantity{}) open_unknown_pnl_drift(state, product, {}, {}, new_drifts, moment.now, out);
    const bool is_new_drift =
        restate(state,
                {DriftKind::position, product, difference, position.ours, position.reported, DriftResolution::explained_by_fills,
                 "The broker's position matches the recorded position again."},
                new_drifts, moment.now, out);
    if (is_new_drift) alert_drift(product, position, moment.now, out);
  }
  const bool positions_agree = differences == 0;
  std::optional<CashCheck> cash;
  Boxed<CashRange> range;
  if (positions_agree)
    cash = compare_balance(state, range, new_drifts, moment.now, out);
  else
    defer_cash_check(state, new_drifts, moment.now, out);
  if ((cash ? cash->missing : state.missing) > Money{}) ++differences;
  std::vector<Remainder> due = due_remainders(state, cash && differences == 0);
  const bool skipped = state.balance && has_moved(state);
  Money unproven = cash ? range->suspense : Money{};
  if (!range && state.pending.has_balance && !skipped)
    range = CashRange{.pending = state.pending.list(), .confirmed = state.pending.confirmed};
  const Money accrued_fees = std::clamp(report.notes.value_or({}).accrued_fees, Money{}, boundary::amount_max);
  if (!positions_agree) unproven = deficit_during_position_drifts(state, accrued_fees, range);
  if (range) {
    range->accrued_fees = std::max(accrued_fees, state.remainder.fees);
    range->at = moment.now;
  }
  out(ReconciliationCompleted{state.request->number, differences == 0, differences, std::move(cash), report.unverified,
                              std::move(due), skipped, unproven, std::move(range)});
  return positions_agree;
}

}  // namespace

bool has_moved(const ReconciliationState& state) {
  return std::ranges::any_of(state.positions, [](const auto& line) { return line.second.moved; });
}

std::optional<Money> unrecorded_cash(const ReconciliationState& state) {
  const auto lacks_price = [](const auto& drift) {
    return drift.second.kind == DriftKind::position && (!drift.second.origin || !drift.second.origin->cash);
  };
  return std::ranges::any_of(state.drifts, lacks_price) ? std::nullopt : excess_during_position_drifts(state);
}

std::optional<CashDifference> cash_difference(const ReconciliationState& state) {
  const auto expected = state.balance ? expected_balance(state, {}, state.cash + state.remainder.total()) : std::nullopt;
  if (!expected) return std::nullopt;
  const NumberedDrift* open = cash_drift_of(state, {}, {});
  const Money unbooked = *state.balance - *expected;
  const Money before = open ? unexplained_in(open->second) : Money{};
  if (lists_pending_transfers(state.rules)) {
    // A known difference must not be mistaken for a transfer, so it is deducted first, unless the balance matches better without
    // that.
    const auto residual_after = [&](Money earlier) {
      return match_transfers(state.pending.list(), unbooked + before - earlier, cash_tolerance(state)).residual;
    };
    const Money earlier = open || state.pending.open.empty() ? before : state.pending.residual;
    const Money with_earlier = residual_after(earlier), without_earlier = earlier == Money{} ? with_earlier : residual_after({});
    const Money residual = abs(without_earlier) < abs(with_earlier) ? without_earlier : with_earlier + earlier;
    return CashDifference{residual - earlier, earlier, unbooked + before - residual};
  }
  const Money transfers = open_transfers_of(state).explained(unbooked + before);
  return CashDifference{unbooked - transfers, before, transfers};
}

}  // namespace reconciling

void Reconciliation::decide(const State& state, const VenueStateFolded& report, const Moment& moment, Out<Events>& out) {
  using namespace reconciling;
  if (!state.request || !state.request->asked || report.request != state.request->number) return;  // not for the current request
  if (!report.complete) return ask_later(state, moment, out);
  if (!state.selftest.empty()) return settle_selftest(state, moment, out);
  if (report.unverified && !state.sends_booked) return request_with_booked_positions(state, moment, out);
  if (has_inconclusive_position(state) && state.request->attempt < attempts_max) return ask_later(state, moment, out);
  const bool clean = reconcile_with_report(state, report, moment, out);
  if (may_predate_partial_report(state) || ((clean || state.is_restoring()) && needs_balance_recheck(state)))
    ask(state, follow_up_cause, moment, out);
}

}  // namespace tally
