#include "node/operations/entity_history.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "actors/programs.hpp"
#include "node/core/control/control_client.hpp"
#include "node/core/failure.hpp"
#include "node/account/access/node_access.hpp"
#include "node/core/shard_names.hpp"

namespace tally {
namespace {

// Of words on an entity that are not its own: that it stopped, goes on, or is to leave out an input.
std::optional<EntityRef> spoken_of(const Message& message) {
  return visit_message(
      []<class M>(const M& body) -> std::optional<EntityRef> {
        if constexpr (requires { EntityRef(body.entity); }) return body.entity;
        else return std::nullopt;
      },
      message);
}

}  // namespace

StreamIndex& EntityHistory::index_of(Symbol shard) {
  std::unique_ptr<StreamIndex>& index = indices_[shard];
  if (index) return *index;
  const Program& program = is_venue_shard(shard) ? venue_program() : account_program();
  const auto concerned = [routing = std::shared_ptr<Routing>(program.routing(shard)), plan = std::make_shared<Plan>()](
                             const Entry& entry, std::vector<EntityRef>& out) {
    routing->plan(entry, *plan);
    for (const Task& task : plan->tasks) out.push_back(task.entity);
    for (const Event& event : entry.events) {
      if (event.stream.kind != EntityKind::none) out.push_back(event.stream);
      if (const auto entity = spoken_of(event.body)) out.push_back(*entity);
    }
  };
  // Odd since what is said of an entity belongs to it, too: rows of before are made anew.
  index = std::make_unique<StreamIndex>(journal_, concerned, 2 * program.routes_version() + 1);
  return *index;
}

std::vector<Offset> EntityHistory::newest(Symbol shard, const EntityRef& entity, std::size_t count) {
  return newest(shard, entity, count, journal_.committed(shard));
}

// Backwards, a segment at a time.
std::vector<Offset> EntityHistory::newest(Symbol shard, const EntityRef& entity, std::size_t count, Offset upto) {
  std::lock_guard lock(mutex_);
  StreamIndex& index = index_of(shard);
  std::vector<Offset> found;
  for (Offset to = std::min(upto, journal_.committed(shard)); to > 0 && found.size() < count;) {
    const Offset before = (to - 1) / StreamIndex::default_segment_size * StreamIndex::default_segment_size;
    const std::vector<Offset> older = index.offsets_of(shard, entity, before + 1, to);
    found.insert(found.begin(), older.end() - static_cast<std::ptrdiff_t>(std::min(older.size(), count - found.size())),
                 older.end());
    to = before;
  }
  return found;
}

void EntityHistory::keep_up() {
  for (const Symbol shard : journal_.shards()) {
    if (!is_decided_shard(shard)) continue;
    std::lock_guard lock(mutex_);
    index_of(shard).build_sealed(shard);
  }
}

std::vector<Offset> newest_entries(const OpenedJournal& opened, const Where& where, Symbol shard, const EntityRef& entity,
                                   std::size_t count) {
  if (!opened.running) return EntityHistory(*opened.journal).newest(shard, entity, count);
  auto node = ControlClient::connect(data_directory(where).socket());
  if (!node) throw Unreachable("lost the connection to the node. Check that tallyd is running, then try again");
  const boost::json::object said =
      node->ask({{"op", "history"}, {"shard", shard.text()}, {"entity", text_of(entity)}, {"count", count}});
  std::vector<Offset> offsets;
  for (const boost::json::value& offset : said.at("offsets").as_array()) offsets.push_back(offset.to_number<Offset>());
  return offsets;
}

}  // namespace tally
