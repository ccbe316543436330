// The open drifts of an account: finding them, and the events that open, replace and end them. Inside the reconciliation only.
//
// `numbered_up` counts the drifts that the current decision has opened, because the state does not include them yet.
#pragma once

#include "actors/reconciliation/reconciliation.hpp"

namespace tally::reconciling {

using Output = Out<Reconciliation::Events>;
using NumberedDrift = std::pair<std::uint64_t, OpenDrift>;

// The known details of a broker event that changes a drift.
struct DriftFact {
  Time at{};                    // the broker's timestamp; ns 0: it was found just now
  std::optional<Money> cash{};  // as DriftOrigin::cash
  ExecutionId trade{};
  Money unexplained{};
};

// Makes the open drift of a product, where there is one, say `difference` from now on.
struct Restatement {
  DriftKind kind;
  ProductId product;
  Quantity difference;
  Quantity expected;
  Quantity reported;
  DriftResolution gone;  // why there is none any more
  const char* gone_reason;
  std::string cause{};  // what brought it, where that is known
  DriftFact fact{};
};

// One report of the broker that no book has: a trade, a cash movement, or both.
struct UnbookedReport {
  ProductId product;
  Quantity quantity;
  DriftFact trade;
  Money amount;
  std::string currency;  // of the amount; empty: the account's
  DriftFact movement;
  std::string cause;
};

// Null if there is none. An empty currency is the account's.
const NumberedDrift* drift_of(const ReconciliationState& state, DriftKind kind, ProductId product);
const NumberedDrift* cash_drift_of(const ReconciliationState& state, ProductId product, const std::string& currency);

// Empty if the product is unknown or in the account's currency.
std::string currency_of(const ReconciliationState& state, ProductId product);

const char* playbook_of(const ReconciliationState& state, DriftKind kind);

// The part of a cash drift that only the broker's balance shows. A drift of older rules does not record it.
Money unexplained_in(const OpenDrift& drift);

// The end of a drift that gives nobody anything.
DriftResolved ended(const NumberedDrift& drift, DriftResolution resolution, std::string reason, Time now);

// A trade that no book has. A price of zero is one that the broker did not report.
DriftFact trade_fact(const ReconciliationState& state, ProductId product, Quantity quantity, Price price, Time at);

// Returns whether a new drift was opened.
bool restate(const ReconciliationState& state, const Restatement& to, std::uint64_t& numbered_up, Time now, Output& out);

// Adds `amount` to the cash drift of the product and currency.
void take_cash(const ReconciliationState& state, ProductId product, Money amount, const std::string& currency,
               const std::string& cause, const DriftFact& fact, std::uint64_t& numbered_up, Time now, Output& out);

// Call this before a position drift returns to zero without a known P&L. If the broker made one of its trades, such as a
// liquidation, and no balance can show the loss, a cash drift remains for an operator. It includes `fee`. Returns whether it
// does.
bool take_unknown_result(const ReconciliationState& state, ProductId product, const DriftFact& closing, Money fee,
                         std::uint64_t& numbered_up, Time now, Output& out);

// If the trade takes the position drift back to zero, the profit or loss of the round trip remains as a cash drift.
void take_report(const ReconciliationState& state, const UnbookedReport& report, Time now, Output& out);

}  // namespace tally::reconciling
