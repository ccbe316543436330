// The holders of a product at a past time. They are derived from ledger changes only, because an entity's state may lag (if it is
// stopped) or be ahead of the entries read.
#pragma once

#include "node/account/admission/admit.hpp"
#include "node/account/admission/position_trail.hpp"

namespace tally {

struct PositionHistory {
  std::map<SubscriptionId, InvestorId> owners{};
  std::map<SubscriptionId, Quantity> present{};
  std::vector<PositionChange> changes{};  // the newest first
  std::optional<PeriodMark> mark{};       // the last recorded mark at or before the requested time

  // The positions immediately before `at`, ascending by investor and subscription.
  std::vector<FactHolder> holders_at(Time at) const;
};

// The sums of all ledger changes.
struct LedgerPositions {
  Offset through = 0;
  std::map<SubscriptionId, InvestorId> owners{};
  std::map<ProductId, std::map<SubscriptionId, Quantity>> positions{};  // without zeros
  accounting::DriftDates drifts{};

  void apply(const Message& event);
};
BOOST_DESCRIBE_STRUCT(LedgerPositions, (), (through, owners, positions, drifts))

// Returns the positions at the end of the context's history, starting from a cached summary.
LedgerPositions ledger_positions(AdmissionContext& context);

// Visits the context's entries, newest first, until `visit` returns false.
void for_each_entry_backwards(AdmissionContext& context, const std::function<bool(const Entry&)>& visit);

// The result includes all changes that took effect at or after `since`.
PositionHistory position_history(AdmissionContext& context, ProductId product, Time since);

// Calls `visit` for each mark that the event records.
void for_each_mark(const Message& event, const std::function<void(const PeriodMark&)>& visit);

}  // namespace tally
