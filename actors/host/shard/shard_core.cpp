#include "actors/host/shard/shard_core.hpp"

#include <algorithm>
#include <stdexcept>

#include "actors/rules/old_journals.hpp"
#include "messages/formats.hpp"

namespace tally {
namespace {

[[noreturn]] void broken(const char* law) { throw std::logic_error(std::string("shard core: ") + law); }

std::set<Deadline> corrected_deadlines(const std::set<Deadline>& deadlines, const ShardStarted& started) {
  std::set<Deadline> moved;
  for (const Deadline& one : deadlines) moved.insert({follows_calendar(one) ? one.at : started.corrected(one.at), one.target, one.name});
  return moved;
}

}  // namespace

bool follows_calendar(const Deadline& deadline) {
  const EntityKind kind = deadline.target.kind;
  return kind == EntityKind::treasury || kind == EntityKind::transfers ||
         (kind == EntityKind::risk_authority && deadline.name == "day");
}

void ShardCore::sequence_input(Entry& entry, Time now) {
  if (!idle()) broken("an input was sequenced while a cascade was under way");
  if (entry.events.empty()) broken("an input has no events");
  entry.offset = state_.end + 1;
  entry.causation = 0;
  entry.correlation = entry.offset;
  auto* started = get_if<ShardStarted>(&entry.events.back().body);
  if (started) started->rules = newest_rules;
  if (started && started->set_back_ns > 0) state_.now = now;
  entry.at = state_.end == 0 ? now : std::max(now, state_.now);  // a backtest may begin before 1970
  fold(entry);
}

bool ShardCore::close_step(const Entry& taken, Entry& entry) {
  if (taken.offset != state_.cursor + 1) broken("a step was closed out of offset order");
  if (taken.offset - state_.correlation >= cascade_max) broken("a cascade exceeded its maximum length");
  state_.cursor = taken.offset;
  if (entry.events.empty()) return false;
  entry.offset = state_.end + 1;
  entry.causation = taken.offset;
  entry.correlation = taken.correlation;
  entry.at = taken.at;
  fold(entry);
  return true;
}

void ShardCore::park(const EntityRef& entity, Offset offset) {
  auto& waiting = state_.stopped.at(entity);
  if (waiting.empty() || waiting.back() < offset) waiting.push_back(offset);
}

std::vector<std::pair<EntityRef, std::vector<Offset>>> ShardCore::resumed_by(const Entry& entry) {
  std::vector<std::pair<EntityRef, std::vector<Offset>>> resumed;
  if (state_.stopped.empty()) return resumed;
  for (const Event& event : entry.events) {
    const auto* resume = get_if<EntityResumed>(&event.body);
    if (!resume) continue;
    if (auto it = state_.stopped.find(resume->entity); it != state_.stopped.end()) {
      resumed.emplace_back(it->first, std::move(it->second));
      state_.stopped.erase(it);
    }
  }
  return resumed;
}

void ShardCore::replay(const Entry& entry) {
  if (entry.offset != state_.end + 1) broken("replay found a gap in the offsets");
  state_.cursor = state_.end;
  fold(entry);
}

void ShardCore::turn_back(Time now, Time due) {
  state_.now = now;
  std::set<Deadline> moved;
  for (const Deadline& deadline : state_.deadlines) moved.insert({due, deadline.target, deadline.name});
  state_.deadlines = std::move(moved);
}

std::optional<Deadline> ShardCore::next_deadline() const {
  if (state_.deadlines.empty()) return std::nullopt;
  return *state_.deadlines.begin();
}

void ShardCore::fold(const Entry& entry) {
  state_.end = entry.offset;
  state_.correlation = entry.correlation;
  state_.now = entry.at;
  for (const Event& event : entry.events) {
    if (const auto* set = get_if<DeadlineSet>(&event.body)) {
      state_.deadlines.insert({set->at, set->target, set->name});
    } else if (const auto* reached = get_if<DeadlineReached>(&event.body)) {
      state_.deadlines.erase({reached->at, reached->target, reached->name});
    } else if (const auto* stop = get_if<EntityStopped>(&event.body)) {
      state_.stopped[stop->entity] = stop->waiting;
    } else if (const auto* resume = get_if<EntityResumed>(&event.body)) {
      if (state_.stopped.contains(resume->entity)) state_.resumed_at = entry.at;
    } else if (const auto* aside = get_if<InputQuarantined>(&event.body)) {
      if (state_.folds_aside_from != 0 && state_.aside.insert({aside->entity, aside->input}).second) continue;
      if (auto it = state_.stopped.find(aside->entity); it != state_.stopped.end()) std::erase(it->second, aside->input);
    } else if (const auto* finding = get_if<InvariantBroken>(&event.body)) {
      for (const EntityRef& entity : finding->entities) state_.broken[entity] = finding->invariant;
    } else if (const auto* restored = get_if<InvariantsRestored>(&event.body)) {
      for (const EntityRef& entity : restored->entities) state_.broken.erase(entity);
    } else if (const auto* started = get_if<ShardStarted>(&event.body)) {
      state_.rules = started->rules;
      if (started->set_back_ns > 0) state_.deadlines = corrected_deadlines(state_.deadlines, *started);
      if (state_.folds_aside_from == 0 && folds_aside(started->rules)) state_.folds_aside_from = entry.offset;
    }
  }
}

}  // namespace tally
