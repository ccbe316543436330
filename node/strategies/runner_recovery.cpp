// The part of StrategyWorker that saves the strategies' state and recovers it.
//
// A strategy starts from its newest valid checkpoint in the account's journal, or else from this node's cached checkpoint, or
// else from its first version. It then replays the later bars and its own journal events (facts).
#include <spdlog/spdlog.h>

#include <algorithm>

#include "messages/codes.hpp"
#include "node/core/failure.hpp"
#include "node/strategies/strategy_slot.hpp"

namespace tally {
namespace {

bool is_fact_of(const Message& fact, SignalSourceId strategy) {
  if (const auto* version = get_if<StrategyVersionAdopted>(&fact)) return version->strategy == strategy;
  if (const auto* switched = get_if<StrategySwitched>(&fact)) return switched->strategy == strategy;
  const auto* intent = get_if<StrategyIntent>(&fact);
  return intent && intent->strategy == strategy;
}

EntryPtr shortened_entry(const EntryPtr& entry) {
  if (!entry) return nullptr;
  auto header = std::make_shared<Entry>(*entry);
  header->events.resize(std::min<std::size_t>(header->events.size(), 1));
  return header;
}

}  // namespace

// Returns false if the end of the tape (the venue's journal of bars) is unknown, or if the account's journal has uncommitted
// entries.
bool StrategyWorker::try_recover() {
  generation_ = ports_.bars->generation();
  const auto end = ports_.bars->end();
  if (!end) {
    set_pause_reason("the venue has not yet reported its bars. Check that the venue or broker process is running");
    return false;
  }
  if (!awaited_commit_) awaited_commit_ = ports_.journal->end(ports_.account);
  if (ports_.journal->committed(ports_.account) < *awaited_commit_) return false;
  awaited_commit_.reset();
  tape_end_at_recovery_ = tape_end_ = *end;
  const auto cached = cached_checkpoint();
  const bool is_cached = cached && recover(&*cached, FactLookback::all);
  if (!is_cached && !recover(nullptr, FactLookback::recent) && !recover(nullptr, FactLookback::weeks))
    recover(nullptr, FactLookback::all);
  for (const std::lock_guard lock(switch_mutex_); const auto& slot : slots_)
    slot->switches.keys.insert(slot->instance.switch_keys().begin(), slot->instance.switch_keys().end());
  // A first version ignores all bars before its start time, so wait for the clock check. A new strategy has no exits that this
  // could delay.
  if (unchecked_start_ && std::ranges::all_of(slots_, [](const auto& slot) { return slot->instance.is_new(); })) return false;
  adopt_first_versions();
  for (const auto& slot : slots_)
    if (const auto version = ports_.live && ports_.files_at_start ? slot->instance.replacement_version() : std::nullopt) {
      const Outcome outcome = record_and_wait({*version}, strategy_producer(version->strategy));
      if (outcome.unknown) throw_if_not_recorded(outcome);
      if (outcome.accepted) slot->instance.take_fact(*version);
    }
  restore_roller();
  cached_at_ = is_cached ? std::min(cached->taken, *end) : 0;
  refusal_.clear();
  is_recovered_ = true;
  return true;
}

// A very old row, such as a former leader's, is ignored because recovery through the journal's index is faster.
std::optional<StrategyCheckpoint> StrategyWorker::cached_checkpoint() const {
  constexpr Offset behind_max = 16'384;
  auto cached = kept_checkpoint(*ports_.journal, ports_.account, ports_.bars->shard(), is_only_worker_ ? "" : name_);
  if (cached && ports_.live && cached->actions.read + behind_max < ports_.journal->end(ports_.account)) return std::nullopt;
  if (cached && !std::ranges::all_of(cached->members, [](const auto& member) { return member.live.has_value(); }))
    return std::nullopt;
  return cached;
}

// Reads the journal after the cached checkpoint, or else as far as `lookback`. Returns false if that is not enough.
bool StrategyWorker::recover(const StrategyCheckpoint* cached, FactLookback lookback) {
  models_.forget();
  RecoveryFacts facts;
  StrategyFacts& recorded = facts.recorded;
  if (cached) {
    models_.restore(cached->models);
    facts.actions = cached->actions;
    facts.actions.follow(*ports_.journal, ports_.account);
    recorded = strategy_facts(*ports_.journal, ports_.account, cached->facts);
  } else {
    std::vector<SignalSourceId> names;
    for (const auto& slot : slots_) names.push_back(slot->instance.name());
    facts = recovery_facts(*ports_.journal, ports_.account, names, lookback);
    if (is_only_worker_) models_.known_until(facts.last_intent);
  }
  actions_ = facts.actions;
  applied_through_ = recorded.through;
  for (const Message& fact : recorded.facts) {
    if (const auto* intent = get_if<StrategyIntent>(&fact); intent && (is_only_worker_ || slot_of(intent->strategy)))
      models_.known_until(intent->anchor_closed_at);
    if (is_model_fact(fact)) models_.take_fact(fact);
  }
  std::multimap<std::int64_t, Slot*> by_time;  // if strategies share a model, its newest state is restored last
  for (const auto& slot : slots_) {
    if (!recover(*slot, facts, cached)) return false;
    by_time.emplace(slot->instance.strategy().moment(), slot.get());
  }
  for (const auto& [moment, slot] : by_time) {
    models_.note_bar_close(Time{moment});
    for (const auto& adviser : std::exchange(slot->advisers, {})) models_.restore(adviser);
  }
  for (const SendSignal& signal : recorded.signals)
    if (Slot* slot = slot_of(signal.source)) slot->instance.take_signal(signal);
  return true;
}

bool StrategyWorker::recover(Slot& slot, const RecoveryFacts& facts, const StrategyCheckpoint* cached) {
  const StrategyFacts& recorded = facts.recorded;
  const StrategyMember& instance = slot.instance;
  static const RecordedCheckpoints none;
  const auto found = recorded.checkpoints.find(instance.name());
  const RecordedCheckpoints& checkpoints = found == recorded.checkpoints.end() ? none : found->second;
  const RecordedCheckpoints::One* const newest = checkpoints.newest ? &*checkpoints.newest : nullptr;
  for (std::size_t i = checkpoints.full.size(); i-- > 0;) {
    const auto& [saved, facts_before] = checkpoints.full[i];
    StrategyCheckpoint checkpoint;
    try {
      checkpoint = unpack_checkpoint(saved.state);
    } catch (const std::exception& error) {
      spdlog::warn("strategy {}: cannot read a checkpoint: {}", instance.name().text(), error.what());
    }
    if (!restore(slot, checkpoint) || actions_.digest(instance.version(), saved.actions_until) != saved.actions) continue;
    replay_facts(slot, recorded, facts_before, newest && newest->checkpoint.state != saved.state ? newest : nullptr);
    if (instance.overtaken()) continue;
    slot.advisers = checkpoint.models.advisers;
    slot.checkpointed = saved.through;
    seek(slot, checkpoint);
    return true;
  }
  if (facts.partial.contains(instance.name())) return false;
  if (!cached) {
    reset(slot);
    // An earlier release did not warm up on the history, and the broker may have revised or shortened it since.
    if (ports_.live && slot.history.has_any()) slot.instance.strategy().expect_other_bars();
    replay_facts(slot, recorded, 0, newest);
    return true;
  }
  if (!restore(slot, *cached)) return false;
  const Time until = instance.actions_until();
  if (actions_.digest(instance.version(), until) != cached->actions.digest(instance.version(), until)) return false;
  replay_facts(slot, recorded, 0, newest && newest->checkpoint.through >= instance.evaluated_through() ? newest : nullptr);
  seek(slot, *cached);
  return !instance.overtaken();
}

void StrategyWorker::reset(Slot& slot) {
  static_cast<StrategyCursor&>(slot) = {};
  slot.gap_download_is_stale = true;
  slot.instance.forget();
  for (const auto& [number, action] : actions_.actions) slot.instance.schedule(action);
}

bool StrategyWorker::restore(Slot& slot, const StrategyCheckpoint& checkpoint) {
  const auto saved =
      std::ranges::find(checkpoint.members, slot.instance.name(), [](const auto& one) { return one.version.strategy; });
  if (saved == checkpoint.members.end()) return false;
  reset(slot);
  try {
    slot.instance.restore(*saved);
    return true;
  } catch (const std::exception& error) {
    spdlog::warn("strategy {}: cannot restore a checkpoint: {}", slot.instance.name().text(), error.what());
    return false;
  }
}

// Replays the strategy's events from index `from`. The checkpoint `positions` restores the open positions, so that exits stay
// correct even if older bars are no longer available.
void StrategyWorker::replay_facts(Slot& slot, const StrategyFacts& recorded, std::size_t from,
                                  const RecordedCheckpoints::One* positions) {
  StrategyMember& instance = slot.instance;
  const StrategyVersionAdopted* version = instance.strategy().version() > 0 ? &instance.version() : nullptr;
  for (std::size_t i = from; i <= recorded.facts.size(); ++i) {
    if (positions && positions->facts_before == i && version &&
        actions_.digest(*version, positions->checkpoint.actions_until) == positions->checkpoint.actions)
      instance.take_fact(positions->checkpoint);
    if (i == recorded.facts.size() || !is_fact_of(recorded.facts[i], instance.name())) continue;
    instance.take_fact(recorded.facts[i]);
    if (const auto* adopted = get_if<StrategyVersionAdopted>(&recorded.facts[i])) version = adopted;
  }
}

// Skips to the checkpoint's offset if the tape is still the same one.
void StrategyWorker::seek(Slot& slot, const StrategyCheckpoint& checkpoint) {
  const EntryPtr& last = checkpoint.last;
  const BarTape::Piece piece = last && last->offset <= tape_end_ ? ports_.bars->read(last->offset) : BarTape::Piece{};
  const auto identity = [](const Entry& entry) { return std::tuple(entry.offset, entry.at, entry.recorded_at); };
  if (piece.entries.empty() || identity(*piece.entries.front()) != identity(*last))
    return slot.instance.resume_by_time(Time{INT64_MIN});
  slot.last_entry = last;
  slot.next_offset = last->offset + 1;
  slot.may_have_gap = false;
}

// A new strategy starts flat. The bars from before its first start only warm it up.
void StrategyWorker::adopt_first_versions() {
  if (std::ranges::none_of(slots_, [](const auto& slot) { return slot->instance.is_new(); })) return;
  Time after = ports_.live ? started_at_ : Time{INT64_MIN};
  if (!ports_.live)
    read_tape(*ports_.bars, 1, [&](const Entry& entry) {
      for (const Event& event : entry.events)
        if (const auto* bar = get_if<BarObserved>(&event.body)) after = std::max(after, bar->closed_at);
    });
  for (const auto& slot : slots_) {
    if (!slot->instance.is_new()) continue;
    const StrategyVersionAdopted first = slot->instance.first_version(after);
    slot->record(first);
    slot->instance.take_fact(first);
  }
}

void StrategyWorker::cache_checkpoint() {
  if (slots_.empty() || !is_settled() || !models_.unrecorded_events().empty()) return;
  const Slot& first = *slots_.front();
  if (std::ranges::any_of(slots_, [&](const auto& slot) { return slot->next_offset != first.next_offset; })) return;
  if (!follow_journal()) return;
  const std::lock_guard lock(switch_mutex_);
  if (switch_in_doubt_) return;
  for (const auto& slot : slots_) apply_switches(*slot);
  StrategyCheckpoint checkpoint{
      std::max(applied_through_, actions_.read), first.next_offset - 1, first.last_entry, {}, models_.state(), actions_};
  for (const auto& slot : slots_) checkpoint.members.push_back(slot->instance.checkpoint());
  keep_checkpoint(*ports_.journal, ports_.account, ports_.bars->shard(), checkpoint, is_only_worker_ ? "" : name_);
  cached_at_ = checkpoint.taken;
}

std::string StrategyWorker::packed_state(Slot& slot) {
  StrategyCheckpoint checkpoint{0, slot.next_offset - 1, shortened_entry(slot.last_entry), {slot.instance.checkpoint()}, {}};
  if (slot.instance.damper()) checkpoint.models.advisers = models_.state().advisers;
  std::erase_if(checkpoint.models.advisers, [&](const auto& adviser) {
    return adviser.model != slot.instance.damper()->model || !slot.instance.damper_of(adviser.product);
  });
  std::string state = pack_checkpoint(checkpoint);
  if (state.empty() && !slot.is_oversized)
    raise_alert(
        slot, Code::STRATEGY_STATE_TOO_LARGE, Severity::warning,
        "the strategy's state exceeds " + std::to_string(packed_checkpoint_max >> 10) +
            " KiB, so only its positions are saved in the journal. After a failover its indicators are computed again from "
            "past bars. To avoid that, use fewer roles or a shorter lookback");
  slot.is_oversized = state.empty();
  return state;
}

// The account refuses a checkpoint if its disk is full. The next step tries again.
void StrategyWorker::record_checkpoint(Slot& slot) {
  constexpr std::size_t bytes_per_position = 128;
  const StrategyMember& instance = slot.instance;
  const Strategy& strategy = instance.strategy();
  const Time through = instance.evaluated_through();
  if (through <= slot.checkpointed && !slot.needs_full_checkpoint && !slot.has_new_intents) return;
  if (!instance.is_between_steps()) return;
  const auto lock = lock_switches(slot);
  slot.checkpointed = through;
  StrategyCheckpointed checkpoint{instance.name(), strategy.version(), through, instance.actions_until()};
  checkpoint.positions = strategy.positions();
  const std::size_t position_bytes = bytes_per_position * checkpoint.positions.size();
  const bool has_new_intents = std::exchange(slot.has_new_intents, false);
  if (std::exchange(slot.needs_full_checkpoint, false) || slot.state_budget.allows(through)) {
    checkpoint.state = packed_state(slot);
    slot.state_budget.spend(through, position_bytes + (slot.is_oversized ? packed_checkpoint_max : checkpoint.state.size()));
  } else if (checkpoint.positions != slot.checkpointed_positions && (has_new_intents || slot.position_budget.allows(through))) {
    if (!has_new_intents) slot.position_budget.spend(through, position_bytes);
  } else {
    return;
  }
  checkpoint.actions = actions_.digest(instance.version(), checkpoint.actions_until);
  if (record_and_wait({checkpoint}, strategy_producer(instance.name())).accepted)
    slot.checkpointed_positions = checkpoint.positions;
}

}  // namespace tally
