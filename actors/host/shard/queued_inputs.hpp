// The order in which a resumed entity applies (folds) its queued inputs and its own events.
//
// The entity processes all queued inputs in one step, and applies the events caused by each input before it takes the next. The
// step's journal entry marks these boundaries with QueuedInputTaken, so that a replay uses the same order. If an entry has no
// markers, its events are applied after all inputs.
#pragma once

#include <algorithm>

#include "actors/host/shard/any_cell.hpp"

namespace tally {

// A host calls this before the entity takes each queued input. `out` has the step's events so far.
inline void mark_queued_input(const EntityRef& entity, Offset input, std::vector<Event>& out) {
  if (!out.empty() && out.back().stream == entity) out.push_back({{}, 0, QueuedInputTaken{entity, input}});
}

// Whether the entry affects how the previous entry is applied. A replay must then read both together.
inline bool qualifies_previous_step(const Entry& entry) {
  return std::ranges::any_of(entry.events, [](const Event& event) {
    return std::holds_alternative<EntityStopped>(event.body) || std::holds_alternative<QueuedInputTaken>(event.body);
  });
}

// Replays one step of an entity. Calls `fold(offset)` for each of `inputs`, interleaved with the entity's own events in `result`.
template <class Fold>
void replay_step(AnyCell& cell, std::span<const Offset> inputs, const Entry& result, Fold fold) {
  auto input = inputs.begin();
  auto replayed = result.events.begin();
  const auto advance = [&](Offset before, auto until) {
    for (; input != inputs.end() && *input < before; ++input) fold(*input);
    for (; replayed != until; ++replayed)
      if (replayed->stream == cell.ref()) cell.replay(*replayed);
  };
  Offset stopped_at = UINT64_MAX;
  for (auto event = result.events.begin(); event != result.events.end(); ++event) {
    if (const auto* mark = get_if<QueuedInputTaken>(&event->body); mark && mark->entity == cell.ref())
      advance(mark->input, event);
    if (const auto* stop = get_if<EntityStopped>(&event->body); stop && stop->entity == cell.ref()) stopped_at = stop->input;
  }
  advance(stopped_at, result.events.end());
}

}  // namespace tally
