// What the actors of a node say to each other. All local to one process: shared immutable entries, never handles in a
// journal or on a wire.
#pragma once

#include <atomic>
#include <caf/all.hpp>
#include <condition_variable>
#include <map>
#include <mutex>
#include <utility>

#include "actors/host/live/node.hpp"
#include "actors/host/shard/invariant_watch.hpp"
#include "actors/host/shard/shard_core.hpp"

namespace tally::live {

// One step of a shard: the entry taken and who takes what of it.
struct Step {
  EntryPtr entry;
  Plan plan;
  Offset folds_aside_from = 0;    // as ShardState has it
  When when{Time{}};
};
using StepPtr = std::shared_ptr<const Step>;

// What an entity waits for after a step; null where it never waits for prices.
using PriceWatchPtr = std::shared_ptr<PriceWatch>;
inline PriceWatchPtr watch_of(AnyCell& cell) {
  if (!cell.watches_prices()) return nullptr;
  PriceWatch watch;
  return cell.watch(watch) ? std::make_shared<PriceWatch>(std::move(watch)) : nullptr;
}

inline Journal::SnapshotRow snapshot_row_of(const AnyCell& cell, Offset offset) {
  return {cell.ref(), offset, cell.reducer_version(), cell.sequence(), cell.state_bytes()};
}

// shard -> kind: run your tasks [first, first + count) of this step.
struct RunPart {
  StepPtr step;
  std::uint32_t first = 0;
  std::uint32_t count = 0;
};
// shard -> kind: a resumed entity takes these entries, at the moment of the last.
struct RunResumed {
  StepPtr step;
  EntityRef entity;
  std::vector<EntryPtr> entries;
};
// kind -> shard: outputs in the order of the tasks.
struct PartDone {
  Offset taken = 0;
  EntityKind kind = EntityKind::none;
  bool resumed = false;
  std::vector<Event> outputs;
  std::vector<std::pair<Symbol, PriceWatchPtr>> watches{};
  std::vector<InvariantCheckPtr> checks{};  // those that failed or were deferred
};
// kind -> shard: an entity was restarted and got through.
struct Restarted {
  EntityRestarted record;
};

// The results of one kind's tasks in a step. Each entity fills its own slot, and only the last one notifies the supervisor, which
// halves the messages of a wide step.
struct PartResults {
  struct Slot {
    std::vector<Event> outputs;
    PriceWatchPtr watch;
    InvariantCheckPtr check;
    std::atomic<bool> filled{false};
    const void* state = nullptr;  // where the entity's state was last seen; only for prefetching
  };
  PartResults(StepPtr of, std::size_t count, caf::actor_addr to) : step(std::move(of)), supervisor(std::move(to)), slots(count) {}

  // Returns true for the last task that ends.
  bool count_down() { return open.fetch_sub(1, std::memory_order_acq_rel) == 1; }

  const StepPtr step;
  const caf::actor_addr supervisor;
  std::vector<Slot> slots;
  std::atomic<std::uint32_t> open{0};
};
// entity -> kind: all slots are filled, except those of actors that died.
struct PartRan {};

// kind -> entity: your task of this step. It ends with a filled slot, or with the actor's death.
struct RunTask {
  std::shared_ptr<PartResults> part;
  std::uint32_t task = 0;         // in the step's plan
  std::uint32_t slot = 0;         // the kind's own count
  std::shared_ptr<const std::string> fault;   // thrown instead, where set
};
// kind -> entity: be rebuilt as before `step`'s entry, then take these entries, at that entry's moment.
struct RunEntries {
  StepPtr step;
  std::vector<EntryPtr> entries;
  std::uint32_t slot = 0;
  std::shared_ptr<const std::string> fault;
};
struct TaskDone {
  std::uint32_t slot = 0;
  std::vector<Event> outputs;
  std::uint64_t replayed = 0;     // entries read where it was rebuilt first
  std::int64_t rebuild_us = 0;
  PriceWatchPtr watch{};
  InvariantCheckPtr check{};
};

// shard -> kind -> entity: run the check that you deferred. The shard waits for the result between two cascades.
struct CheckInvariants {
  EntityRef entity;
  caf::actor shard;
};
struct InvariantsChecked {
  InvariantCheck check;
};
// shard, to itself, after a pause
struct DeferredChecksDue {};

// kind -> entity: give up your actor, keep your state.
struct Passivate {
  Offset offset = 0;
};
struct Passive {
  Symbol key;
  std::shared_ptr<AnyCell> cell;
  Offset offset = 0;
};
// kind, to itself, after a pause: try again what failed.
struct Retry {
  std::uint32_t slot = 0;
  Offset taken = 0;
};

// shard -> kind -> entity: return snapshot rows as of `offset`.
struct TakeSnapshot {
  Offset offset = 0;
};
struct SnapshotTaken {
  Offset offset = 0;
  std::size_t entities = 0;  // from a kind: how many it has
  std::vector<Journal::SnapshotRow> rows{};
};

// node -> shard, before it ends: a snapshot, where that spares the next start something.
struct KeepStates {
  std::shared_ptr<std::promise<void>> done;
};

struct InjectFault {
  EntityRef entity;
  std::uint32_t times = 0;
  std::string cause;
};
struct AskState {
  EntityRef entity;
  std::shared_ptr<std::promise<boost::json::value>> answer;
};
// Answered when every kind has added its rows.
struct TreeRows {
  std::mutex mutex;
  std::size_t open = 0;
  std::vector<TreeRow> rows;
  std::promise<std::vector<TreeRow>> answer;

  void add(std::vector<TreeRow> more) {
    std::lock_guard lock(mutex);
    std::move(more.begin(), more.end(), std::back_inserter(rows));
    if (--open == 0) answer.set_value(std::move(rows));
  }
};
struct AskTree {
  std::shared_ptr<TreeRows> rows;
  std::map<EntityRef, std::uint64_t> waiting{};   // entries that stopped entities have not taken
};

// How much is under way, over all shards and ports; what Node::settle() waits for.
class Work {
 public:
  void begun() { open_.fetch_add(1); }
  void finished() {
    if (open_.fetch_sub(1) != 1) return;
    std::lock_guard lock(mutex_);
    settled_.notify_all();
  }
  void settle() {
    std::unique_lock lock(mutex_);
    settled_.wait(lock, [&] { return open_.load() == 0; });
  }
  bool settle_within(std::chrono::milliseconds limit) {
    std::unique_lock lock(mutex_);
    return settled_.wait_for(lock, limit, [&] { return open_.load() == 0; });
  }

 private:
  std::atomic<std::int64_t> open_{0};
  std::mutex mutex_;
  std::condition_variable settled_;
};

// Travels with an input and is answered exactly once, whatever becomes of the actors on the way. Where nobody answered, an input
// that was never sequenced is not recorded; of another one nobody knows.
class Ticket {
 public:
  Ticket(std::shared_ptr<Work> work, Node::Done done) : work_(std::move(work)), done_(std::move(done)) { work_->begun(); }
  ~Ticket() {
    answer(sequenced_ ? nobody_knows("UNKNOWN")
                      : not_now("STOPPING: the account is shutting down or restarting. Try again shortly"));
    work_->finished();
  }
  Ticket(const Ticket&) = delete;
  Ticket& operator=(const Ticket&) = delete;

  bool wanted() const { return done_ != nullptr; }
  void sequenced() { sequenced_ = true; }  // said before it is
  void answer(const Outcome& outcome) {
    if (Node::Done done = std::exchange(done_, nullptr)) done(outcome);
  }

 private:
  std::shared_ptr<Work> work_;
  Node::Done done_;
  bool sequenced_ = false;
};

// One crash test (requested_crash.cpp). Only the actor that has its latest message may use it.
struct CrashTest {
  EntityRef entity;
  std::string cause;
  std::shared_ptr<Ticket> ticket;
  std::promise<CrashReport> answer;
  Offset end = 0;  // these two as ShardState has them
  Offset folds_aside_from = 0;
  std::vector<std::byte> state_before;
  std::uint64_t sequence_before = 0;
  std::chrono::steady_clock::time_point crashed_at;
  CrashReport report;
};
using CrashTestPtr = std::shared_ptr<CrashTest>;
// node -> shard -> kind -> entity
struct Crash {
  CrashTestPtr test;
};
// kind -> the entity's new actor
struct Recover {
  CrashTestPtr test;
};
// entity -> kind -> shard
struct CrashEnded {
  PriceWatchPtr watch{};  // set only if the state has changed
};

// writer -> shard: the journal has the rows of a snapshot.
struct SnapshotStored {
  std::shared_ptr<Ticket> ticket;
};

// outside -> shard
struct Submit {
  Message message;                    // the first and deciding one
  std::vector<Message> more;
  std::string producer;
  std::shared_ptr<Ticket> ticket;
};
struct Committed {
  Offset offset = 0;
};
struct LookAtClock {
  Time armed_for{};  // the deadline that it was set for; ns 0: the clock was moved
};
// Prices of one moment.
struct PricesSeen {
  std::vector<MarkCaptured> marks;
  std::shared_ptr<Ticket> ticket;     // until they were looked at
  bool holds = false;                 // Node::hold_prices
};
struct AskDeadlines {
  std::shared_ptr<std::promise<std::vector<Deadline>>> answer;
};

}  // namespace tally::live

#define TALLY_LOCAL_MESSAGE(type) CAF_ALLOW_UNSAFE_MESSAGE_TYPE(tally::live::type)
TALLY_LOCAL_MESSAGE(RunPart)
TALLY_LOCAL_MESSAGE(RunResumed)
TALLY_LOCAL_MESSAGE(PartDone)
TALLY_LOCAL_MESSAGE(Restarted)
TALLY_LOCAL_MESSAGE(RunTask)
TALLY_LOCAL_MESSAGE(PartRan)
TALLY_LOCAL_MESSAGE(RunEntries)
TALLY_LOCAL_MESSAGE(TaskDone)
TALLY_LOCAL_MESSAGE(CheckInvariants)
TALLY_LOCAL_MESSAGE(InvariantsChecked)
TALLY_LOCAL_MESSAGE(DeferredChecksDue)
TALLY_LOCAL_MESSAGE(Passivate)
TALLY_LOCAL_MESSAGE(Passive)
TALLY_LOCAL_MESSAGE(Retry)
TALLY_LOCAL_MESSAGE(TakeSnapshot)
TALLY_LOCAL_MESSAGE(SnapshotTaken)
TALLY_LOCAL_MESSAGE(SnapshotStored)
TALLY_LOCAL_MESSAGE(KeepStates)
TALLY_LOCAL_MESSAGE(InjectFault)
TALLY_LOCAL_MESSAGE(Crash)
TALLY_LOCAL_MESSAGE(Recover)
TALLY_LOCAL_MESSAGE(CrashEnded)
TALLY_LOCAL_MESSAGE(AskState)
TALLY_LOCAL_MESSAGE(AskTree)
TALLY_LOCAL_MESSAGE(Submit)
TALLY_LOCAL_MESSAGE(Committed)
TALLY_LOCAL_MESSAGE(LookAtClock)
TALLY_LOCAL_MESSAGE(PricesSeen)
TALLY_LOCAL_MESSAGE(AskDeadlines)
#undef TALLY_LOCAL_MESSAGE
