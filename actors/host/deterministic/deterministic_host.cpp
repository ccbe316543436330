#include "actors/host/deterministic/deterministic_host.hpp"

#include <algorithm>
#include <stdexcept>

#include "actors/host/shard/queued_inputs.hpp"
#include "messages/stored.hpp"

namespace tally {

Offset DeterministicHost::submit(std::span<Message> messages, Time now, std::string_view producer) {
  current_->events.clear();
  for (Message& message : messages) current_->events.emplace_back(EntityRef{}, 0, std::move(message));
  current_->producer = producer;
  return run_input(now);
}

Replayer DeterministicHost::replayer() {
  return Replayer(program_, core_, *journal_, [this](const EntityRef& entity) -> AnyCell& { return cell(entity); });
}

void DeterministicHost::follow(std::span<const EntryPtr> cascade) {
  if (!follower_) follower_ = std::make_unique<Replayer>(replayer());
  for (const EntryPtr& entry : cascade) follower_->feed(entry);
  follower_->close();
}

void DeterministicHost::recover() {
  Replayer replayer = this->replayer();
  replayer.run(journal_->end(core_.shard()));
  if (!replayer.last()) return;
  *current_ = *replayer.last();
  run_cascade();
}

HostState DeterministicHost::known() {
  HostState state;
  state.core = core_.state();
  for_each_cell([&](const AnyCell& cell) {
    const std::vector<std::byte> bytes = cell.state_bytes();
    state.entities.push_back({cell.ref(), cell.reducer_version(), cell.sequence(),
                              std::string(reinterpret_cast<const char*>(bytes.data()), bytes.size())});
  });
  return state;
}

void DeterministicHost::know(const HostState& state) {
  if (state.version != core_version) throw StoredError("the saved state (snapshot) was written by an incompatible version. It "
      "must be rebuilt from the journal");
  for (const HostState::Entity& entity : state.entities) {
    AnyCell& known = cell(entity.entity);
    if (entity.reducer_version != known.reducer_version())
      throw StoredError("the entity snapshot was written by an incompatible version. It must be rebuilt from the journal");
    known.restore(std::as_bytes(std::span(entity.state)), entity.sequence);
    note_watch(known);
  }
  core_.restore(state.core);
}

AnyCell& DeterministicHost::add_cell(const EntityRef& entity) { return *(slot(entity) = program_.make_cell(entity)); }

void DeterministicHost::advance(Time now) {
  while (auto deadline = core_.next_deadline()) {
    if (deadline->at > now) return;
    submit(Message(DeadlineReached{deadline->target, deadline->name, deadline->at}), deadline->at);
  }
}

void DeterministicHost::watch_prices(PriceWatches::Newest newest) {
  watches_.emplace(std::move(newest));
  for_each_cell([this](AnyCell& cell) { note_watch(cell); });
}

std::vector<Message> DeterministicHost::reached() {
  return watches().reached([this](const EntityRef& entity) { return core_.stopped(entity); });
}

void DeterministicHost::watches_were_asked() { set_watches(true); }

void DeterministicHost::set_watches(bool were_asked) {
  bool same_prices = false;
  for (const EntityRef& entity : changed_) {
    AnyCell& changed = cell(entity);
    PriceWatch watch;
    if (entity.kind == replaced_watch_.first ? replaced_watch_.second(changed, watch) : changed.watch(watch))
      watches_->set(entity, std::move(watch), were_asked, std::exchange(same_prices, true));
    changed.noted = false;
  }
  changed_.clear();
}

inline void DeterministicHost::note_watch(AnyCell& cell) {
  if (cell.noted || !watches_ || !cell.watches_prices()) return;
  cell.noted = true;
  changed_.push_back(cell.ref());
}

Offset DeterministicHost::run_input(Time now) {
  core_.sequence_input(*current_, now);
  current_->recorded_at = current_->at;
  append_(*current_);
  const Offset offset = current_->offset;
  run_cascade();
  return offset;
}

void DeterministicHost::run_cascade() {
  for (;;) {
    next_->events.clear();
    run_step();
    next_->producer.clear();
    if (!core_.close_step(*current_, *next_)) return;
    next_->recorded_at = current_->recorded_at;
    append_(*next_);
    std::swap(current_, next_);
  }
}

[[gnu::always_inline]] inline void DeterministicHost::run_task(const Task& task, const When& moment) {
  const std::size_t before = next_->events.size();
  try {
    if (fault_) fail_if_asked(task.entity, current_->offset, 1);
    AnyCell& taking = cell(task.entity);
    taking.take(*current_, plan_.of(task), moment, next_->events);
    note_watch(taking);
  } catch (const std::exception& failure) {
    if (!journal_) throw;
    next_->events.resize(before);
    retry(task.entity, {current_->offset}, 2, failure.what());
  }
}

void DeterministicHost::run_step() {
  if (!core_.state().stopped.empty()) return run_step_with_stopped();
  routing_->plan(*current_, plan_);
  const When moment = when();
  for (const Task& task : plan_.tasks) run_task(task, moment);
}

void DeterministicHost::run_step_with_stopped() {
  const auto resumed = core_.resumed_by(*current_);
  routing_->plan(*current_, plan_);
  for (const auto& [entity, waiting] : resumed) run_resumed(entity, waiting);
  for (const Task& task : plan_.tasks) {
    if (core_.stopped(task.entity)) {
      core_.park(task.entity, current_->offset);
    } else if (std::any_of(resumed.begin(), resumed.end(), [&](const auto& r) { return r.first == task.entity; })) {
      continue;  // it took this entry after what waited
    } else {
      run_task(task, when());
    }
  }
}

// A resumed entity takes what waited and then this entry, in order.
void DeterministicHost::run_resumed(const EntityRef& entity, std::vector<Offset> waiting) {
  if (std::any_of(plan_.tasks.begin(), plan_.tasks.end(), [&](const Task& task) { return task.entity == entity; }))
    waiting.push_back(current_->offset);
  retry(entity, waiting, 1, {});
}

// Rebuilds the entity and lets it take these entries in order, again and again. Where it throws too often, that it
// stopped is recorded, with the entry it failed on and what comes after it as waiting.
void DeterministicHost::retry(const EntityRef& entity, const std::vector<Offset>& entries, std::uint32_t attempt,
                              std::string cause) {
  const std::size_t before = next_->events.size();
  std::size_t done = 0;  // entries that the last try got through
  const auto take_first = [&](std::size_t count, bool faults) {
    Rebuilt rebuilt =
        Rebuilder(program_, *journal_, core_.shard(), core_.state().folds_aside_from).rebuild(entity, current_->offset);
    slot(entity) = std::move(rebuilt.cell);
    for (done = 0; done < count; ++done) {
      if (fault_ && faults && done + 1 == entries.size()) fail_if_asked(entity, entries[done], attempt);
      take(entity, entries[done], !rebuilt.aside.contains(entries[done]));
    }
  };
  for (; attempt <= attempts_max; ++attempt) {
    try {
      return take_first(entries.size(), true);
    } catch (const std::exception& failure) {
      cause = failure.what();
      next_->events.resize(before);
    }
  }
  const std::size_t taken = done;
  take_first(taken, false);  // readers see this state, as they do after a recovery
  next_->events.push_back(
      {{}, 0, EntityStopped{entity, entries[taken], attempts_max, cause, {entries.begin() + taken, entries.end()}}});
}

void DeterministicHost::fail_if_asked(const EntityRef& entity, Offset offset, std::uint32_t attempt) const {
  if (const std::string cause = fault_(entity, offset, attempt); !cause.empty()) throw std::runtime_error(cause);
}

void DeterministicHost::take(const EntityRef& entity, Offset offset, bool decides) {
  const EntryPtr waited = offset == current_->offset ? nullptr : journal_->read(core_.shard(), offset, 1).at(0);
  const Entry& entry = waited ? *waited : *current_;
  routing_->deliveries_of(entry, entity, deliveries_);
  if (!decides) only_fold(deliveries_);
  AnyCell& taking = cell(entity);
  mark_queued_input(entity, offset, next_->events);
  taking.take(entry, deliveries_, when(), next_->events);
  note_watch(taking);
}

}  // namespace tally
