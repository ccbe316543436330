// What an entity heard and said, found without reading all of its shard.
#pragma once

#include <map>
#include <memory>
#include <mutex>

#include "persistence/stream_index.hpp"

namespace tally {

struct OpenedJournal;
struct Where;

class EntityHistory {
 public:
  // `journal` outlives it.
  explicit EntityHistory(const Journal& journal) : journal_(journal) {}

  // The newest `count` committed entries of `shard` that concern `entity`, ascending. Any thread.
  std::vector<Offset> newest(Symbol shard, const EntityRef& entity, std::size_t count);
  // The same among the entries up to `upto`.
  std::vector<Offset> newest(Symbol shard, const EntityRef& entity, std::size_t count, Offset upto);

  // Indexes what has become whole segments since: for a background thread, so that nobody waits for it when he asks.
  void keep_up();

 private:
  StreamIndex& index_of(Symbol shard);

  const Journal& journal_;
  std::mutex mutex_;   // routes have scratch memory
  std::map<Symbol, std::unique_ptr<StreamIndex>> indices_;
};

// The same for a command: by the index of the node that runs, else by the one beside the journal. Throws Unreachable.
std::vector<Offset> newest_entries(const OpenedJournal& opened, const Where& where, Symbol shard, const EntityRef& entity,
                                   std::size_t count);

}  // namespace tally
