// A crash test, in the order in which it passes through the shard, the kind's supervisor and the entity's two actors.
//
// It runs between two cascades, and inputs wait for it, so the states before and after belong to the same journal entry. It is no
// failure of the entity, and therefore counts neither as an attempt nor against the supervisor's restart limit.
#include "actors/host/live/kind_supervisor.hpp"
#include "actors/host/live/shard_actor.hpp"
#include "messages/codes.hpp"

namespace tally::live {
namespace {

// A replay from the first entry proves more than one from a snapshot, but the account waits for it.
constexpr std::uint64_t full_replay_events_max = 250'000;

AlertTriggered different_state_alert(const EntityRef& entity, Time now) {
  return {RuleId(text_of(Code::DRILL_VERDICT)), Severity::critical, text_of(entity),
          "A crash test rebuilt " + text_of(entity) +
              " with a different state. It continues with the journal's state. Run `tally reconcile`, and report this bug.",
          now};
}

}  // namespace

void ShardActor::queue_crash(CrashTestPtr test) {
  if (crash_) return test->answer.set_value({CrashReport::Result::busy});
  crash_ = std::move(test);
  pump();
}

bool ShardActor::take_crash() {
  if (!crash_) return false;
  if (core_.stopped(crash_->entity)) {
    std::exchange(crash_, nullptr)->answer.set_value({CrashReport::Result::entity_stopped});
    return false;
  }
  crashing_ = true;
  crash_->end = core_.state().end;
  crash_->folds_aside_from = core_.state().folds_aside_from;
  send(kind_supervisor(crash_->entity.kind), Crash{crash_});
  return true;
}

void KindSupervisor::crash_child(const CrashTestPtr& test) {
  shard_ = caf::actor_cast<caf::actor_addr>(current_sender());
  const auto child = children_.find(test->entity.key);
  if (child == children_.end()) {
    test->report.result = CrashReport::Result::unknown_entity;
    return send(caf::actor_cast<caf::actor>(shard_), CrashEnded{});
  }
  crash_ = test;
  send(wake(child->second, child->first), Crash{test});
}

void EntityActor::crash(CrashTest& test) const {
  test.state_before = cell_->state_bytes();
  test.sequence_before = cell_->sequence();
  test.crashed_at = std::chrono::steady_clock::now();
  throw std::runtime_error(test.cause);
}

void KindSupervisor::restart_crashed(Child& child, const caf::error& reason) {
  if (child.restarting) return quit(reason);  // the rebuild itself failed, so the whole shard must start again
  child.restarting = true;
  ++child.restarts;
  send(wake(child, crash_->entity.key), Recover{crash_});
}

CrashEnded EntityActor::recover(CrashTest& test) {
  Rebuilt rebuilt = Rebuilder(*context_->program, *context_->journal, context_->shard, test.folds_aside_from)
                        .rebuild_at_rest(entity_, test.end, full_replay_events_max);
  cell_ = std::move(rebuilt.cell);
  const auto took = std::chrono::steady_clock::now() - test.crashed_at;
  test.report = {.snapshot = rebuilt.snapshot,
                 .entries = rebuilt.replayed,
                 .events = rebuilt.events,
                 .duration_us = std::chrono::duration_cast<std::chrono::microseconds>(took).count(),
                 .state_bytes = test.state_before.size(),
                 .state_equal = cell_->state_bytes() == test.state_before && cell_->sequence() == test.sequence_before};
  return {test.report.state_equal ? nullptr : watch_of(*cell_)};
}

void KindSupervisor::end_crash(const CrashEnded& ended) {
  Child& child = child_of(std::exchange(crash_, nullptr)->entity.key);
  child.restarting = false;
  child.changed = true;
  send(caf::actor_cast<caf::actor>(shard_), ended);
}

void ShardActor::end_crash(const CrashEnded& ended) {
  const CrashTestPtr test = std::exchange(crash_, nullptr);
  const CrashReport& report = test->report;
  crashing_ = false;
  if (ended.watch) watches_.set(test->entity, std::move(*ended.watch), false, false);
  if (report.result == CrashReport::Result::restarted) {
    if (!report.state_equal) invariants_.note({test->entity, {}, true});
    // The inlet never refuses these two.
    inlet_.offer(
        own_input(EntityRestarted{test->entity, test->end, 0, test->cause, report.entries, report.duration_us}, "supervisor"));
    if (!report.state_equal) inlet_.offer(own_input(different_state_alert(test->entity, now_), "supervisor"));
  }
  test->answer.set_value(report);
  pump();
}

}  // namespace tally::live
