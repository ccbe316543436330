#include "actors/host/shard/replayer.hpp"

#include <algorithm>

#include "actors/host/shard/queued_inputs.hpp"
#include "messages/stored_codec.hpp"

namespace tally {
namespace {

std::vector<EntityRef> stopping_in(const Entry& entry) {
  std::vector<EntityRef> stopping;
  for (const Event& event : entry.events)
    if (const auto* stop = get_if<EntityStopped>(&event.body)) stopping.push_back(stop->entity);
  return stopping;
}

// Whoever went on without it would be in another state than those who know it.
void refuse_unknown(const Entry& entry) {
  for (const Event& event : entry.events)
    if (const auto* unknown = get_if<Opaque>(&event.body))
      throw JournalError("journal entry " + std::to_string(entry.offset) +
                         " contains a message that this version does not support (type " + std::to_string(unknown->number) +
                         ", version " + std::to_string(unknown->version) + "). Install a newer version of Tallystick");
}

}  // namespace

EntityRef core_row(Symbol shard) { return {EntityKind::none, shard}; }

Offset Replayer::restore() {
  std::vector<std::pair<AnyCell*, const Journal::SnapshotRow*>> fitting;
  const auto rows = journal_.snapshots(core_.shard());
  const auto row = std::find_if(rows.begin(), rows.end(),
                                [own = core_row(core_.shard())](const auto& one) { return one.entity == own; });
  if (row == rows.end() || row->reducer_version != core_version) return 1;
  for (const auto& entity_row : rows) {
    if (entity_row.entity.kind == EntityKind::none) continue;
    AnyCell& cell = cell_of_(entity_row.entity);
    if (entity_row.reducer_version != cell.reducer_version()) return 1;  // rebuilt from the first entry, with all others
    fitting.emplace_back(&cell, &entity_row);
  }
  for (const auto& [cell, entity_row] : fitting) {
    cell->restore(entity_row->state, entity_row->stream_sequence);
    if (entity_row->offset > row->offset)
      restored_[static_cast<std::uint8_t>(entity_row->entity.kind)][entity_row->entity.key] = entity_row->offset;
  }
  core_.restore(read_state<ShardState>(row->state));
  return row->offset + 1;
}

void Replayer::feed(EntryPtr entry) {
  refuse_unknown(*entry);
  static const Entry nothing{};
  retake(previous_ ? *previous_ : nothing, *entry);
  core_.replay(*entry);
  previous_ = std::move(entry);
}

void Replayer::close() {
  if (!previous_) return;
  Entry nothing;
  retake(*previous_, nothing);
  core_.close_step(*previous_, nothing);
  previous_ = nullptr;
}

void Replayer::run(Offset upto) {
  journal_.visit(core_.shard(), restore(), upto, [this](const EntryPtr& entry) { feed(entry); });
}

bool Replayer::has(const EntityRef& entity, Offset offset) const {
  const auto& newer = restored_[static_cast<std::uint8_t>(entity.kind)];
  if (newer.empty()) return false;
  const auto it = newer.find(entity.key);
  return it != newer.end() && offset <= it->second;
}

// Folds what `taken` delivered, and the entities' own events in `next`.
void Replayer::retake(const Entry& taken, const Entry& next) {
  std::vector<EntityRef> replayed;
  const auto lacks = [&](const EntityRef& entity, Offset offset) {
    return !has(entity, offset) && std::ranges::find(replayed, entity) == replayed.end();
  };
  for (auto& resumed : core_.resumed_by(taken)) {
    const EntityRef entity = resumed.first;
    if (has(entity, taken.offset)) continue;
    resumed.second.push_back(taken.offset);
    replay_step(cell_of_(entity), resumed.second, next, [&](Offset offset) {
      const EntryPtr waited = offset == taken.offset ? previous_ : journal_.read(core_.shard(), offset, 1).at(0);
      routing_->deliveries_of(*waited, entity, deliveries_);
      cell_of_(entity).fold(*waited, deliveries_);
    });
    replayed.push_back(entity);
  }
  routing_->plan(taken, plan_);
  const std::vector<EntityRef> stopping = stopping_in(next);
  for (const Task& task : plan_.tasks) {
    if (core_.stopped(task.entity)) core_.park(task.entity, taken.offset);
    else if (lacks(task.entity, taken.offset) && std::find(stopping.begin(), stopping.end(), task.entity) == stopping.end())
      cell_of_(task.entity).fold(taken, plan_.of(task));
  }
  for (const Event& event : next.events)
    if (event.stream.kind != EntityKind::none && lacks(event.stream, next.offset)) cell_of_(event.stream).replay(event);
}

}  // namespace tally
