// Lookup of an account's open drifts (reconciliation breaks), and the events that open, replace and resolve them. Internal to the
// reconciliation.
//
// `new_drifts` counts the drifts that the current decision has opened, because the state does not include them yet.
#pragma once

#include "actors/reconciliation/reconciliation.hpp"

namespace tally::reconciling {

using Output = Out<Reconciliation::Events>;
using NumberedDrift = std::pair<std::uint64_t, OpenDrift>;

// The known details of a broker event that changes a drift.
struct DriftFact {
  Time at{};                    // the broker's timestamp, or zero to use the current time
  std::optional<Money> cash{};  // see DriftOrigin::cash
  ExecutionId trade{};
  Money unexplained{};
};

// A new value for a product's drift. It replaces the open drift, if there is one.
struct Restatement {
  DriftKind kind;
  ProductId product;
  Quantity difference;
  Quantity expected;
  Quantity reported;
  DriftResolution resolution_if_zero;  // the resolution to record if `difference` is zero
  const char* reason_if_zero;
  std::string cause{};  // the cause of the difference, if known
  DriftFact fact{};
};

// A broker report that matches nothing in our books: a trade, a cash movement, or both.
struct UnbookedReport {
  ProductId product;
  Quantity quantity;
  DriftFact trade;
  Money amount;
  std::string currency;  // currency of `amount`. Empty for the account's currency
  DriftFact movement;
  std::string cause;
};

// These return the open drift, or null. An empty `currency` means the account's currency.
const NumberedDrift* drift_of(const ReconciliationState& state, DriftKind kind, ProductId product);
const NumberedDrift* cash_drift_of(const ReconciliationState& state, ProductId product, const std::string& currency);

// Empty if the product is unknown or in the account's currency.
std::string currency_of(const ReconciliationState& state, ProductId product);

const char* playbook_of(DriftKind kind);

// The part of a cash drift that appears only in the broker's balance, without a report. Older rules versions did not record it.
Money unexplained_in(const OpenDrift& drift);

// Builds the event that resolves a drift, without an assignee.
DriftResolved ended(const NumberedDrift& drift, DriftResolution resolution, std::string reason, Time now);

// Describes an unbooked trade. A price of zero means that the broker reported no price.
DriftFact trade_fact(const ReconciliationState& state, ProductId product, Quantity quantity, Price price, Time at);

// Returns whether a new drift was opened.
bool restate(const ReconciliationState& state, const Restatement& to, std::uint64_t& new_drifts, Time now, Output& out);

// Adds `amount` to the cash drift of the product and currency.
void add_to_cash_drift(const ReconciliationState& state, ProductId product, Money amount, const std::string& currency,
                       const std::string& cause, const DriftFact& fact, std::uint64_t& new_drifts, Time now, Output& out);

// Call this before a position drift returns to zero without a known P&L. If the broker made one of the drift's trades, such as a
// liquidation, and reports no balance that would show the loss, this opens a cash drift for an operator to resolve. That drift
// includes `fee`. Returns whether it was opened.
bool open_unknown_pnl_drift(const ReconciliationState& state, ProductId product, const DriftFact& closing_trade, Money fee,
                            std::uint64_t& new_drifts, Time now, Output& out);

// Adds a report to the drifts. If its trade takes the position drift back to zero, the round trip's P&L remains as a cash drift.
void take_report(const ReconciliationState& state, const UnbookedReport& report, Time now, Output& out);

}  // namespace tally::reconciling
