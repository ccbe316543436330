// A summary of an account's accounting deadlines and settings, which the node can read without loading an entity's state.
#pragma once

#include <set>

#include "messages/message.hpp"

namespace tally {

struct AccountingOutlook {
  std::set<Time> treasury_deadlines;  // pending deadlines only
  std::set<Time> group_deadlines;     // times at which investors' subscription groups allot capital
  bool charges_fees = false;
  bool tracks_transfers = false;

  std::set<Time>* deadlines_of(EntityKind kind) {
    if (kind == EntityKind::treasury) return &treasury_deadlines;
    return kind == EntityKind::investor ? &group_deadlines : nullptr;
  }

  // Updates the summary with a journal event.
  void take(const Message& event) {
    if (const auto* set = get_if<DeadlineSet>(&event))
      if (auto* times = deadlines_of(set->target.kind)) times->insert(set->at);
    if (const auto* reached = get_if<DeadlineReached>(&event))
      if (auto* times = deadlines_of(reached->target.kind)) times->erase(reached->at);
    if (std::holds_alternative<FeeTermsSet>(event)) charges_fees = true;
    if (const auto* applied = get_if<TransferPolicyApplied>(&event)) tracks_transfers = applied->policy.enabled;
  }

  // Returns events from which take() rebuilds this summary.
  std::vector<Message> events() const {
    std::vector<Message> all;
    for (const Time at : treasury_deadlines) all.emplace_back(DeadlineSet{{EntityKind::treasury, {}}, "", at});
    for (const Time at : group_deadlines) all.emplace_back(DeadlineSet{{EntityKind::investor, {}}, "", at});
    if (charges_fees) all.emplace_back(FeeTermsSet{});
    if (tracks_transfers) all.emplace_back(TransferPolicyApplied{0, {true}, {}, {}});
    return all;
  }
};

}  // namespace tally
