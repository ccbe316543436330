// Rebuilding one entity from its snapshot row and the journal.
//
// Law: after rebuild(entity, upto) the cell is as it was before it took entry `upto`: it has evolved every event it
// decided up to and including that entry, and folded every input routed to it before that entry, except those that
// waited while it was stopped or were set aside for good.
#pragma once

#include <set>

#include "actors/host/shard/program.hpp"
#include "persistence/journal.hpp"

namespace tally {

struct Rebuilt {
  std::unique_ptr<AnyCell> cell;
  std::uint64_t replayed = 0;  // entries read
  std::set<Offset> aside{};    // of what waits: to be folded, not decided
  Offset snapshot = 0;         // of the row that it began with; 0: none
  std::uint64_t events = 0;    // applied: its inputs and its own events
};

class Rebuilder {
 public:
  // `folds_aside_from` as ShardState has it.
  Rebuilder(const Program& program, const Journal& journal, Symbol shard, Offset folds_aside_from)
      : program_(program),
        journal_(journal),
        shard_(shard),
        folds_aside_from_(folds_aside_from),
        routing_(program.routing(shard)) {}

  Rebuilt rebuild(const EntityRef& entity, Offset upto);
  // The entity after the step of entry `end`, which must be the last of its cascade. The snapshot is used only if the journal
  // has more than `events_max` events.
  Rebuilt rebuild_at_rest(const EntityRef& entity, Offset end, std::uint64_t events_max);

 private:
  // The entries that a stopped entity has not taken.
  struct Waiting {
    bool stopped = false;
    std::vector<Offset> offsets;
  };

  Rebuilt from_snapshot(const EntityRef& entity, Offset before) const;
  // Returns false if it gave up after reading `events_max` events.
  bool replay(Rebuilt& result, Offset upto, bool takes_last, std::uint64_t events_max = UINT64_MAX);
  void retake(Rebuilt& result, const EntryPtr& taken, const Entry& next, Waiting& waiting);

  const Program& program_;
  const Journal& journal_;
  Symbol shard_;
  Offset folds_aside_from_;
  std::unique_ptr<Routing> routing_;
  std::vector<Delivery> deliveries_;
};

// Deliveries of an input that was set aside.
inline void only_fold(std::vector<Delivery>& deliveries) {
  for (Delivery& delivery : deliveries) delivery.decides = false;
}

// The record in `entry` that `entity` stopped, if any.
const EntityStopped* stop_of(const Entry& entry, const EntityRef& entity);

}  // namespace tally
