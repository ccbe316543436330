// Turns the checks of the entities' invariants into recorded findings. It is pure, and the live host runs the checks.
//
// Invariants
// - Only an entity's last check in a cascade counts, because its state may be incomplete between two steps.
// - A finding is recorded once, until the entity's result changes. So one that an operator has accepted raises no further alert.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "actors/host/shard/any_cell.hpp"
#include "actors/host/shard/shard_core.hpp"

namespace tally {

struct InvariantCheck {
  EntityRef entity{};
  std::string broken{};   // empty if all invariants hold
  bool deferred = false;  // nothing was checked yet
};

// Null if all invariants hold.
using InvariantCheckPtr = std::shared_ptr<const InvariantCheck>;
InvariantCheckPtr check_after_step(const AnyCell& cell);

// Whether a deferred check must run before this input. An open payout needs no entry here, because the treasury then defers
// nothing.
bool may_start_payout(const Message& input);

class InvariantWatch {
 public:
  // `recorded` are the journal's findings (ShardState::broken).
  explicit InvariantWatch(std::map<EntityRef, std::string> recorded = {}) : recorded_(std::move(recorded)) {}

  bool suspects_any() const { return !results_.empty() || !recorded_.empty(); }
  // The entity takes a step. Its invariants hold afterwards, unless note() follows.
  void expect_step(const EntityRef& entity);
  void note(const InvariantCheck& check);

  bool has_deferred() const { return !deferred_.empty(); }
  EntityRef take_deferred() { return deferred_.extract(deferred_.begin()).value(); }

  // Returns the messages of the input that records the new results, if any. Call it between two cascades.
  std::vector<Message> take_findings(const ShardCore& core, Time now);

 private:
  std::map<EntityRef, std::string> recorded_;
  std::map<EntityRef, std::string> results_;  // since the last take_findings()
  std::set<EntityRef> deferred_;
};

}  // namespace tally
