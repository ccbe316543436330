// The entities of one shard as its journal says they are: replayed by the deterministic host, read only.
//
// What the journal's last entry still leads to is computed as well, in memory, and written nowhere: a shard that was killed
// in the middle of a cascade reads as it will be after its next start.
#pragma once

#include <boost/json/fwd.hpp>
#include <map>

#include "actors/host/deterministic/deterministic_host.hpp"

namespace tally {

class ShardReading {
 public:
  ShardReading(const Journal& journal, Symbol shard);
  // Before its first entry; `journal` outlives it. For whoever follows it.
  struct FromNothing {};
  ShardReading(const Journal& journal, Symbol shard, FromNothing);

  // Takes the next entries, in order and without a gap. Nothing is computed: of a cascade that goes on it shows what is there so far.
  // False where an entity that was taken to have heard the last entry before had not: begin anew.
  bool follow(std::span<const EntryPtr> entries);

  // Runs an input and its cascade in memory, and returns their entries. Nothing is recorded, but later readings include the result.
  std::vector<Entry> try_out(std::vector<Message> input, Time now);

  // Calls visit(key, state) for each entity of a kind, ascending by key.
  template <class E, class Visit>
  void for_each(Visit visit) {
    std::map<Symbol, const typename E::State*> found;
    host_.for_each_cell([&](AnyCell& cell) {
      if (cell.ref().kind == E::kind) found[cell.ref().key] = &cell.state_of<E>();
    });
    for (const auto& [key, state] : found) visit(key, *state);
  }

  // The state of one; an initial one where the journal knows no such entity.
  template <class E>
  const typename E::State& state(Symbol key) {
    return host_.cell({E::kind, key}).template state_of<E>();
  }

  const AnyCell& cell(const EntityRef& entity) { return host_.cell(entity); }

  // As JSON, for people and tools; null where the journal knows no such entity.
  boost::json::value state_json_of(const EntityRef& entity);
  const ShardState& core() const { return host_.core().state(); }

  // A snapshot between two inputs, and its restoration in a reading from nothing. restore() throws StoredError.
  HostState snapshot() { return host_.known(); }
  void restore(const HostState& snapshot) { host_.know(snapshot); }

 private:
  std::optional<std::vector<Entry>> tried_;  // during try_out
  DeterministicHost host_;
};

}  // namespace tally
