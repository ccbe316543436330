#include "node/views/resting_tree.hpp"

#include <map>

#include "node/storage/cached_fold.hpp"

namespace tally {
namespace {

struct AtRest {
  bool stopped = false;
  std::uint64_t restarts = 0;
  std::uint64_t version = 0;      // of its stream
  std::uint64_t waiting = 0;
  Offset last_input = 0;
};
BOOST_DESCRIBE_STRUCT(AtRest, (), (stopped, restarts, version, waiting, last_input))

using Entities = std::map<EntityRef, AtRest>;

void note(Entities& entities, const Entry& entry) {
  for (const Event& event : entry.events) {
    if (event.stream.kind != EntityKind::none) {
      AtRest& entity = entities[event.stream];
      entity.version = event.stream_sequence;
      entity.last_input = entry.causation;
    } else if (const auto* restarted = get_if<EntityRestarted>(&event.body)) {
      ++entities[restarted->entity].restarts;
    } else if (const auto* stopped = get_if<EntityStopped>(&event.body)) {
      entities[stopped->entity].stopped = true;
      entities[stopped->entity].waiting = stopped->waiting.size();
    } else if (const auto* resumed = get_if<EntityResumed>(&event.body)) {
      entities[resumed->entity].stopped = false;
      entities[resumed->entity].waiting = 0;
    }
  }
}

}  // namespace

std::vector<TreeRow> resting_tree(const Journal& journal, Symbol shard) {
  const std::string root = "journal/" + std::string(shard.text());
  const Offset committed = journal.committed(shard);
  std::vector<TreeRow> rows{{root, "at rest", 0, committed, 0, committed}};
  for (const auto& [entity, known] : folded<Entities>(journal, shard, "tree/1", note))
    rows.push_back({root + '/' + text_of(entity), known.stopped ? "stopped" : "at rest", known.restarts, known.version,
                    known.waiting, known.last_input});
  return rows;
}

}  // namespace tally
