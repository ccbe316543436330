// Compares the results of the invariant checks with the recorded findings.
#include "actors/host/shard/invariant_watch.hpp"

#include "messages/codes.hpp"
#include "messages/never_refused.hpp"

namespace tally {
namespace {

// An older format has no hold on payouts, and no memory of a finding. The next start therefore reports it again.
std::vector<Message> in_older_format(const std::vector<InvariantBroken>& findings, Offset offset) {
  std::vector<Message> messages;
  if (findings.empty()) return messages;
  messages.emplace_back(
      HaltTrading{IdempotencyKey("invariant:" + std::to_string(offset)), OperatorId("supervisor"), text_of(findings.front())});
  for (const InvariantBroken& finding : findings)
    messages.emplace_back(AlertTriggered{
        Code::INVARIANT_BROKEN, Severity::critical, text_of(finding.entities.front()),
        text_of(finding) + " Entries are halted. Payouts cannot be held until all nodes are upgraded, so send no money.",
        finding.at});
  return messages;
}

}  // namespace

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

std::vector<Message> InvariantWatch::take_findings(const ShardCore& core, std::uint16_t rules, Time now) {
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
  std::vector<InvariantBroken> findings;
  for (auto& [invariant, entities] : by_invariant) findings.push_back({invariant, std::move(entities), now});
  if (!records_broken_invariants(rules)) return in_older_format(findings, core.state().end);
  std::vector<Message> messages(findings.begin(), findings.end());
  if (!restored.entities.empty()) messages.emplace_back(std::move(restored));
  return messages;
}

}  // namespace tally
