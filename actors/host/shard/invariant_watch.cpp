// Compares the results of the invariant checks with the recorded findings.
#include "actors/host/shard/invariant_watch.hpp"

#include "messages/never_refused.hpp"

namespace tally {

InvariantCheckPtr check_after_step(const AnyCell& cell) {
  if (cell.defers_check()) return std::make_shared<InvariantCheck>(InvariantCheck{cell.ref(), {}, true});
  std::string broken = cell.check_invariants();
  return broken.empty() ? nullptr : std::make_shared<InvariantCheck>(InvariantCheck{cell.ref(), std::move(broken)});
}

// The last three can start a closed investor's supplementary payout.
bool may_start_payout(const Message& input) {
  return holds_one_of<WithdrawFunds, CloseInvestor, AdvanceTransfer, VenueStateReported, BookFact, ReleaseReserve>(input);
}

void InvariantWatch::expect_step(const EntityRef& entity) {
  if (results_.contains(entity) || recorded_.contains(entity)) results_[entity].clear();
}

void InvariantWatch::note(const InvariantCheck& check) {
  if (check.deferred) {
    results_.erase(check.entity);
    deferred_.insert(check.entity);
  } else if (check.broken.empty()) {
    expect_step(check.entity);
  } else {
    results_[check.entity] = check.broken;
  }
}

std::vector<Message> InvariantWatch::take_findings(const ShardCore& core, Time now) {
  if (results_.empty()) return {};
  std::map<std::string, std::vector<EntityRef>> by_invariant;
  InvariantsRestored restored{{}, now};
  for (const auto& [entity, broken] : std::exchange(results_, {})) {
    if (broken.empty()) {  // a stopped entity has no state, so nothing was checked
      if (!core.stopped(entity) && recorded_.erase(entity) > 0) restored.entities.push_back(entity);
    } else if (std::exchange(recorded_[entity], broken) != broken) {
      by_invariant[broken].push_back(entity);
    }
  }
  std::vector<Message> messages;
  for (auto& [invariant, entities] : by_invariant) messages.emplace_back(InvariantBroken{invariant, std::move(entities), now});
  if (!restored.entities.empty()) messages.emplace_back(std::move(restored));
  return messages;
}

}  // namespace tally
