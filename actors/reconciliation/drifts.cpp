// Opens, replaces and resolves drifts (reconciliation breaks). A drift is immutable, so a changed difference becomes a new drift
// with a new number. `new_drifts` counts the drifts that the current decision has opened.
#include "actors/reconciliation/drifts.hpp"

#include <algorithm>

#include "actors/rules/drift_facts.hpp"
#include "actors/rules/unknown_result.hpp"
#include "market/boundary/possible.hpp"

namespace tally::reconciling {
namespace {

constexpr const char* drift_replaced_reason = "The difference changed, so a new drift replaces this one.";
constexpr const char* explained_by_report = "A later broker report offset the difference.";

// `open` is the drift that the new one replaces, if any.
DriftOrigin origin_after(const NumberedDrift* open, const DriftFact& fact, Time now) {
  const Time at = fact.at == Time{} ? now : fact.at;
  DriftOrigin origin{0, at, at, fact.trade, fact.cash, fact.unexplained};
  if (!open) return origin;
  const std::optional<DriftOrigin>& before = open->second.origin;
  origin.replaces = open->first;
  origin.first_at = std::min(at, before ? before->first_at : open->second.first_seen);
  origin.cash = before && before->cash && fact.cash ? std::optional(*before->cash + *fact.cash) : std::nullopt;
  if (before && open->second.kind == DriftKind::position && origin.trade.empty()) origin.trade = before->trade;
  origin.unexplained += unexplained_in(open->second);
  return origin;
}

void add_to_position_drift(const ReconciliationState& state, ProductId product, Quantity quantity, const std::string& cause,
                           const DriftFact& fact, std::uint64_t& new_drifts, Time now, Output& out) {
  if (quantity == Quantity{} || product.empty()) return;
  const NumberedDrift* open = drift_of(state, DriftKind::position, product);
  const auto position = state.positions.find(product);
  const Quantity ours = position == state.positions.end() ? Quantity{} : position->second.ours;
  const Quantity difference = (open ? open->second.difference : Quantity{}) + quantity;
  restate(state,
          {DriftKind::position, product, difference, ours, ours + difference, DriftResolution::explained_by_fills,
           explained_by_report, cause, fact},
          new_drifts, now, out);
}

}  // namespace

std::string currency_of(const ReconciliationState& state, ProductId product) {
  const auto position = state.positions.find(product);
  return position == state.positions.end() ? std::string() : position->second.currency;
}

const NumberedDrift* drift_of(const ReconciliationState& state, DriftKind kind, ProductId product) {
  const auto found = std::ranges::find_if(
      state.drifts, [&](const auto& drift) { return drift.second.kind == kind && drift.second.product == product; });
  return found == state.drifts.end() ? nullptr : &*found;
}

// Builds the event that resolves a drift, without an assignee.
DriftResolved ended(const NumberedDrift& drift, DriftResolution resolution, std::string reason, Time now) {
  const auto& [number, open] = drift;
  DriftResolved resolved{number, open.kind, resolution, open.product, open.difference, {}, {}, std::move(reason), 1, now, {}};
  resolved.amount = open.amount;
  resolved.currency = open.currency;
  return resolved;
}

const char* playbook_of(DriftKind kind) {
  if (kind == DriftKind::cash) return "docs/operations.md#cash-drift";
  if (kind == DriftKind::position) return "docs/operations.md#position-drift";
  return "docs/operations.md#target-residual";
}

Money unexplained_in(const OpenDrift& drift) {
  if (drift.origin) return drift.origin->unexplained;
  return drift.product.empty() && drift.currency.empty() ? drift.amount : Money{};
}

const NumberedDrift* cash_drift_of(const ReconciliationState& state, ProductId product, const std::string& currency) {
  const auto found = std::ranges::find_if(state.drifts, [&](const auto& drift) {
    return drift.second.kind == DriftKind::cash && drift.second.product == product && drift.second.currency == currency;
  });
  return found == state.drifts.end() ? nullptr : &*found;
}

DriftFact trade_fact(const ReconciliationState& state, ProductId product, Quantity quantity, Price price, Time at) {
  const auto position = state.positions.find(product);
  const Multiplier multiplier = position == state.positions.end() ? Multiplier{} : position->second.multiplier;
  const auto paid = [&] { return notional(price, quantity, multiplier); };
  return {at, price == Price{} || boundary::beyond_measure(paid) ? std::nullopt : std::optional(-paid())};
}

// Sets a product's drift to a new value. Returns whether a new drift was opened.
bool restate(const ReconciliationState& state, const Restatement& updated, std::uint64_t& new_drifts, Time now, Output& out) {
  const NumberedDrift* open = drift_of(state, updated.kind, updated.product);
  if ((open ? open->second.difference : Quantity{}) == updated.difference) return false;
  const bool is_zero = updated.difference == Quantity{};
  if (open)
    out(is_zero ? ended(*open, updated.resolution_if_zero, updated.reason_if_zero, now)
                : ended(*open, DriftResolution::superseded, drift_replaced_reason, now));
  if (is_zero) return false;
  DriftDetected drift{
      state.drift_count + ++new_drifts, updated.kind, updated.product, updated.expected, updated.reported, updated.difference,
      playbook_of(updated.kind),        now};
  drift.cause = updated.cause;
  if (updated.kind == DriftKind::position) drift.origin = origin_after(open, updated.fact, now);
  // The broker's position may have shown a trade before its list of fills did.
  if (const auto held = state.positions.find(updated.product);
      drift.origin && !drift.origin->cash && held != state.positions.end() && held->second.unassigned == updated.difference)
    drift.origin->cash = held->second.unassigned_cash;
  out(std::move(drift));
  return true;
}

// Adds `amount` to the cash drift of the product and currency.
void add_to_cash_drift(const ReconciliationState& state, ProductId product, Money amount, const std::string& currency,
                       const std::string& cause, const DriftFact& fact, std::uint64_t& new_drifts, Time now, Output& out) {
  const bool is_amount_known = cause != unknown_pnl_cause;
  if (amount == Money{} && is_amount_known) return;
  const NumberedDrift* open = cash_drift_of(state, product, currency);
  const Money sum = amount + (open ? open->second.amount : Money{});
  const bool awaits_operator =
      !is_amount_known || (open && open->second.origin && is_unknown_pnl_drift(*open->second.origin, currency));
  const bool ends = sum == Money{} && !awaits_operator;
  if (open)
    out(ends ? ended(*open, DriftResolution::explained_by_fills, explained_by_report, now)
             : ended(*open, DriftResolution::superseded, drift_replaced_reason, now));
  if (ends) return;
  DriftDetected drift{state.drift_count + ++new_drifts, DriftKind::cash, product, {}, {}, {}, playbook_of(DriftKind::cash), now};
  drift.amount = sum;
  drift.currency = currency;
  drift.cause = cause;
  drift.origin = origin_after(open, fact, now);
  if (awaits_operator) drift.origin->cash = Money{};
  out(std::move(drift));
}

// Opens a placeholder cash drift if the broker's trades end a position drift with an unknown P&L. Returns whether it did.
bool open_unknown_pnl_drift(const ReconciliationState& state, ProductId product, const DriftFact& closing_trade, Money fee,
                            std::uint64_t& new_drifts, Time now, Output& out) {
  const NumberedDrift* open = drift_of(state, DriftKind::position, product);
  if (state.balance || !open || !open->second.origin) return false;
  const DriftOrigin& origin = *open->second.origin;
  if (origin.trade.empty() && closing_trade.trade.empty()) return false;
  add_to_cash_drift(state, product, fee, {}, unknown_pnl_cause, {origin.first_at}, new_drifts, now, out);
  return true;
}

// Adds a broker report that matches nothing in our books to the position and cash drifts.
void take_report(const ReconciliationState& state, const UnbookedReport& report, Time now, Output& out) {
  const NumberedDrift* open = drift_of(state, DriftKind::position, report.product);
  const bool closes = open && open->second.difference == -report.quantity;
  const bool priced = closes && open->second.origin && open->second.origin->cash && report.trade.cash;
  const Money round_trip_pnl = priced ? *open->second.origin->cash + *report.trade.cash : Money{};
  std::uint64_t new_drifts = 0;
  const Money fee = report.currency.empty() ? report.amount : Money{};
  const bool fee_included =
      closes && !priced && open_unknown_pnl_drift(state, report.product, report.trade, fee, new_drifts, now, out);
  add_to_position_drift(state, report.product, report.quantity, report.cause, report.trade, new_drifts, now, out);
  if (fee_included && report.currency.empty()) return;
  const std::string traded_in = currency_of(state, report.product);
  if (report.currency != traded_in || round_trip_pnl == Money{})
    add_to_cash_drift(state, report.product, report.amount, report.currency, report.cause, report.movement, new_drifts, now, out);
  if (round_trip_pnl != Money{})
    add_to_cash_drift(state, report.product, round_trip_pnl + (report.currency == traded_in ? report.amount : Money{}), traded_in,
                      report.cause, {open->second.origin->first_at}, new_drifts, now, out);
}

}  // namespace tally::reconciling
