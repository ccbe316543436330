// The changes of one product's positions, collected by reading the journal backwards. Undoing them gives the holders at a past
// time.
//
// A change counts from the time that actors/accounting/dated_changes.hpp gives it. If two times are equal, the order in the
// journal decides. A busted fill never counts.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "actors/accounting/drift_dates.hpp"
#include "node/account/admission/pro_rata.hpp"

namespace tally {

// By how much a venue's timestamp may exceed its time of recording.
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

  // The newest first.
  std::vector<PositionChange> changes() const;
  // The subscriptions in a fill, with their parts of it. Null if the fill was not seen.
  const std::vector<DriftHolder>* trade(const ExecutionId& execution) const;

 private:
  ProductId product_;
  accounting::DriftDates drifts_;
  std::vector<PositionChange> changes_;
  std::map<ExecutionId, std::vector<DriftHolder>> trades_;
  std::map<std::uint64_t, PositionChange> assigned_;  // drifts that `drifts_` lacks, until their detection gives the time
  std::set<std::pair<ClientOrderId, ExecutionId>> busted_;
};

// Visits the entries from `end` down to the first, until `visit` returns false.
void for_each_entry_backwards(const Journal& journal, Symbol account, Offset end, const std::function<bool(const Entry&)>& visit);

}  // namespace tally
