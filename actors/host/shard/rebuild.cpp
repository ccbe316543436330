#include "actors/host/shard/rebuild.hpp"

#include "actors/host/shard/queued_inputs.hpp"

namespace tally {

const EntityStopped* stop_of(const Entry& entry, const EntityRef& entity) {
  for (const Event& event : entry.events)
    if (const auto* stop = get_if<EntityStopped>(&event.body); stop && stop->entity == entity) return stop;
  return nullptr;
}

Rebuilt Rebuilder::rebuild(const EntityRef& entity, Offset upto) {
  Rebuilt result = from_snapshot(entity, upto);
  replay(result, upto, false);
  return result;
}

Rebuilt Rebuilder::rebuild_at_rest(const EntityRef& entity, Offset end, std::uint64_t events_max) {
  Rebuilt result{program_.make_cell(entity)};
  if (end <= events_max && replay(result, end, true, events_max)) return result;
  result = from_snapshot(entity, end + 1);
  replay(result, end, true);
  return result;
}

Rebuilt Rebuilder::from_snapshot(const EntityRef& entity, Offset before) const {
  Rebuilt result{program_.make_cell(entity)};
  const auto row = journal_.snapshot(shard_, entity);
  if (row && row->reducer_version == result.cell->reducer_version() && row->offset < before) {
    result.cell->restore(row->state, row->stream_sequence);
    result.snapshot = row->offset;
  }
  return result;
}

bool Rebuilder::replay(Rebuilt& result, Offset upto, bool takes_last, std::uint64_t events_max) {
  AnyCell& cell = *result.cell;
  const std::uint64_t first_sequence = cell.sequence();
  std::uint64_t events_read = 0;
  Offset next = result.snapshot + 1;
  Waiting waiting;
  EntryPtr previous;
  while (next <= upto) {
    const auto entries = journal_.read(shard_, next, 256);
    if (entries.empty()) break;
    for (const EntryPtr& entry : entries) {
      if (entry->offset > upto) break;
      events_read += entry->events.size();
      if (events_read > events_max) return false;
      if (previous) retake(result, previous, *entry, waiting);
      else replay_step(cell, {}, *entry, [](Offset) {});
      previous = entry;
      ++result.replayed;
    }
    next = entries.back()->offset + 1;
  }
  if (takes_last && previous) retake(result, previous, Entry{}, waiting);
  result.events += cell.sequence() - first_sequence;
  return true;
}

// What taking `taken` did to the entity, given the entry that followed it.
void Rebuilder::retake(Rebuilt& result, const EntryPtr& taken, const Entry& next, Waiting& waiting) {
  AnyCell& cell = *result.cell;
  const EntityRef& entity = cell.ref();
  for (const Event& event : taken->events) {
    if (const auto* quarantined = get_if<InputQuarantined>(&event.body); quarantined && quarantined->entity == entity) {
      const bool folds = folds_aside_from_ != 0 && taken->offset > folds_aside_from_;
      if (!folds || !result.aside.insert(quarantined->input).second) std::erase(waiting.offsets, quarantined->input);
    }
    if (const auto* resume = get_if<EntityResumed>(&event.body); resume && resume->entity == entity) waiting.stopped = false;
  }
  routing_->deliveries_of(*taken, entity, deliveries_);
  if (!deliveries_.empty()) waiting.offsets.push_back(taken->offset);
  if (waiting.stopped) return;
  const EntityStopped* stop = stop_of(next, entity);
  replay_step(cell, waiting.offsets, next, [&](Offset offset) {
    const EntryPtr entry = offset == taken->offset ? taken : journal_.read(shard_, offset, 1).at(0);
    routing_->deliveries_of(*entry, entity, deliveries_);
    cell.fold(*entry, deliveries_);
    for (std::size_t i = 0; i < deliveries_.size(); ++i)  // an event can deliver several rows
      if (i == 0 || deliveries_[i].event != deliveries_[i - 1].event) ++result.events;
  });
  waiting = stop ? Waiting{true, stop->waiting} : Waiting{};
}

}  // namespace tally
