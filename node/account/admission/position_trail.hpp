// The changes of one product's positions, collected by reading the journal backwards. Undoing them gives the holders at a past
// time.
//
// A change counts from the time that actors/rules/accounting/dated_changes.hpp gives it. If two times are equal, the order in the
// journal decides. A busted fill never counts.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "actors/rules/accounting/drift_dates.hpp"
#include "node/account/admission/pro_rata.hpp"

namespace tally {

// The maximum by which a venue's timestamp may be ahead of the time at which it is journaled.
inline constexpr std::int64_t venue_clock_lead_ns = ns_per_day;

using EffectiveTime = std::pair<Time, Offset>;

struct PositionChange {
  EffectiveTime when;
  std::vector<DriftHolder> rows;
};

class PositionTrail {
 public:
  explicit PositionTrail(ProductId product, accounting::DriftDates drifts = {}) : product_(product), drifts_(std::move(drifts)) {}

  // Takes the account's events from the newest to the oldest.
  void take(const Entry& entry, const Message& event);

  // Returns the changes, newest first.
  std::vector<PositionChange> changes() const;
  // Returns the subscriptions in a fill with their allocated quantities, or null if the fill was not seen.
  const std::vector<DriftHolder>* trade(const ExecutionId& execution) const;

 private:
  ProductId product_;
  accounting::DriftDates drifts_;
  std::vector<PositionChange> changes_;
  std::map<ExecutionId, std::vector<DriftHolder>> trades_;
  // Assignments of reconciliation breaks that are missing from `drifts_`. They wait for DriftDetected to supply their time.
  std::map<std::uint64_t, PositionChange> assigned_;
  std::set<std::pair<ClientOrderId, ExecutionId>> busted_;
};

// Visits the entries from `end` down to the first, until `visit` returns false.
void for_each_entry_backwards(const Journal& journal, Symbol account, Offset end, const std::function<bool(const Entry&)>& visit);

}  // namespace tally
