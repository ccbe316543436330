// Who held a product at a past time. It follows from ledger changes alone, because an entity may be stopped or ahead of a read.
#pragma once

#include "node/account/admission/admit.hpp"
#include "node/account/admission/position_trail.hpp"

namespace tally {

struct PositionHistory {
  std::map<SubscriptionId, InvestorId> owners{};
  std::map<SubscriptionId, Quantity> present{};
  std::vector<PositionChange> changes{};  // the newest first
  std::optional<PeriodMark> mark{};       // the last recorded one at or before the time that was asked for

  // The positions immediately before `at`, ascending by investor and subscription.
  std::vector<FactHolder> holders_at(Time at) const;
};

// The sums of all ledger changes.
struct LedgerPositions {
  Offset through = 0;
  std::map<SubscriptionId, InvestorId> owners{};
  std::map<ProductId, std::map<SubscriptionId, Quantity>> positions{};  // without zeros
  accounting::DriftDates drifts{};

  void fold(const Message& event);
};
BOOST_DESCRIBE_STRUCT(LedgerPositions, (), (through, owners, positions, drifts))

// At the end of the context's history. It uses the journal's cache.
LedgerPositions ledger_positions(AdmissionContext& context);

// Visits the context's entries from the newest on, until `visit` returns false.
void for_each_entry_backwards(AdmissionContext& context, const std::function<bool(const Entry&)>& visit);

// It has all changes that took effect at or after `since`.
PositionHistory position_history(AdmissionContext& context, ProductId product, Time since);

// The marks that an event records.
void for_each_mark(const Message& event, const std::function<void(const PeriodMark&)>& visit);

}  // namespace tally
