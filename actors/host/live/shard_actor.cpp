#include "actors/host/live/shard_actor.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "messages/formats.hpp"
#include "market/boundary/possible.hpp"
#include "actors/host/live/kind_supervisor.hpp"
#include "actors/host/shard/standby.hpp"
#include "messages/codes.hpp"
#include "persistence/leadership_lost.hpp"

namespace tally::live {
namespace {

constexpr Offset quiet_after_start = 256;   // entries before the first snapshot of a round
constexpr std::size_t wide_entry_events = 256;

}  // namespace

ShardActor::ShardActor(caf::actor_config& config, ShardOptions options, ShardServices services,
                       std::shared_ptr<CommitRelay> relay)
    : caf::event_based_actor(config),
      options_(std::move(options)),
      services_(std::move(services)),
      relay_(std::move(relay)),
      core_(options_.shard),
      routing_(options_.program->routing(options_.shard)),
      inlet_(options_.inlet_capacity),
      starting_(std::make_shared<Ticket>(services_.work, nullptr)) {
  ShardContext context;
  context.program = options_.program;
  context.journal = services_.journal;
  context.shard = options_.shard;
  context.node = services_.node;
  context.supervision = options_.supervision;
  context.fault = options_.fault;
  context_ = std::make_shared<const ShardContext>(std::move(context));
  // A kind that gave up takes the shard with it; the node starts the shard anew from the journal.
  set_down_handler([this](caf::down_msg& down) { quit(down.reason); });
  // Not a failure of ours: whoever leads now goes on from the journal.
  set_exception_handler([this](std::exception_ptr& thrown) -> caf::error {
    try {
      std::rethrow_exception(thrown);
    } catch (const LeadershipLost&) {
      return caf::make_error(caf::exit_reason::user_shutdown);
    } catch (...) {
      return default_exception_handler(this, thrown);
    }
  });
}

caf::behavior ShardActor::make_behavior() {
  recover();
  return {
      [this](Submit& input) { offer(std::move(input)); },
      [this](PartDone& part) { part_done(part); },
      [this](Restarted& restarted) {
        spdlog::warn("{}: {} restarted on entry {}: {}", core_.shard().text(), restarted.record.entity.key.text(),
                     restarted.record.input, restarted.record.cause);
        offer(own_input(std::move(restarted.record), "supervisor"));
      },
      [this](const Committed& commit) {
        if (commit.offset == 0) quit(caf::exit_reason::user_shutdown);   // led elsewhere: whoever waits hears UNKNOWN
        else committed(commit.offset);
      },
      [this](const LookAtClock& look) {
        if (look.armed_for == timer_at_) timer_at_ = {};  // it may be too early: time runs slower than the machine's clock after a step back
        pump();
      },
      [this](PricesSeen& seen) {
        prices_.push_back(std::move(seen));
        pump();
      },
      [this](const AskDeadlines& ask) {
        ask.answer->set_value(std::vector<Deadline>(core_.state().deadlines.begin(), core_.state().deadlines.end()));
      },
      [this](const InvariantsChecked& checked) { end_deferred_check(checked.check); },
      [this](const DeferredChecksDue&) {
        check_timer_set_ = false;
        checks_due_ = true;
        pump();
      },
      [this](SnapshotTaken& taken) { snapshot_taken(taken); },
      [this](const SnapshotStored&) {
        storing_ = false;
        if (stopping_) stop_once_saved();
      },
      [this](KeepStates& ask) {
        stopping_ = std::move(ask.done);
        stop_once_saved();
      },
      [this](const InjectFault& fault) { send(kind_supervisor(fault.entity.kind), fault); },
      [this](const Crash& order) { queue_crash(order.test); },
      [this](const CrashEnded& ended) { end_crash(ended); },
      [this](const AskState& ask) { send(kind_supervisor(ask.entity.kind), ask); },
      [this](const AskTree& ask) {
        while (!recovered_.empty()) kind_supervisor(recovered_.begin()->first);
        ask.rows->open = kinds_.size() + 1;
        AskTree asked = ask;
        for (const auto& [entity, entries] : core_.state().stopped) asked.waiting[entity] = entries.size();
        for (const auto& [kind, supervisor] : kinds_) send(supervisor, asked);
        ask.rows->add({own_row()});
      },
  };
}

void ShardActor::on_exit() {
  relay_->leave(caf::actor_cast<caf::actor_addr>(this));
  for (auto& [kind, supervisor] : kinds_) anon_send_exit(supervisor, caf::exit_reason::user_shutdown);
  kinds_.clear();
  answers_.clear();
  prices_.clear();
  inlet_ =
      Inlet<Submit>(options_.inlet_capacity);  // the node keeps this actor's handle, and whoever settles waits for these tickets
  snapshot_ticket_ = starting_ = checking_ = nullptr;
  stopping_ = nullptr;
  crash_ = nullptr;
}

// From the journal to where it ended; then the step that was open, then live.
void ShardActor::recover() {
  const auto starting = std::move(starting_);   // let go of at the end, also where that is an exception
  term_ = services_.journal->take_over(core_.shard());  // all that is there is committed
  const Offset end = services_.journal->end(core_.shard());
  // A standby serves one start; after a failure the journal is read anew.
  const auto standby = options_.standby && options_.standby->unused()
                           ? options_.standby
                           : std::make_shared<Standby>(*options_.program, core_.shard(), *services_.journal);
  standby->follow(end);
  if (auto rows = standby->take_snapshot(); !rows.empty()) store(std::move(rows), nullptr);
  const EntryPtr open_step = standby->last();
  core_ = standby->take_core();
  invariants_ = InvariantWatch(core_.state().broken);
  for (auto& [entity, cell] : standby->take_cells()) {
    invariants_.note({entity, cell->check_invariants()});  // the last host may have ended before it recorded a finding
    if (const auto watch = watch_of(*cell)) watches_.set(entity, std::move(*watch));
    recovered_[entity.kind].push_back(std::move(cell));
  }
  if (end > 0) last_recorded_ = services_.journal->read(core_.shard(), end, 1).at(0)->recorded_at;
  gate_ = std::make_unique<EffectGate>(term_, end);
  reported_ = end;
  saved_ = standby->began();
  const Offset unsaved = end - saved_;   // a snapshot is due, but not in the first moments: others wait
  snapshot_at_ = end - std::min(unsaved, options_.snapshot_every - std::min(options_.snapshot_every, quiet_after_start));
  relay_->lead_to(caf::actor_cast<caf::actor_addr>(this));
  const std::uint64_t later_generation = services_.journal->later_generation(core_.shard());
  const std::uint64_t generation = options_.external_venue ? services_.journal->generation(core_.shard()) : later_generation;
  start_ = {services_.node, services_.build, {}, generation, newest_rules, options_.live_clock};
  start_.from_copy = later_generation != 0;
  inlet_.offer(own_input(start_, "node"));
  if (open_step) begin_step(open_step);
  pump();
}

Submit ShardActor::own_input(Message message, std::string producer) const {
  return {std::move(message), {}, std::move(producer), std::make_shared<Ticket>(services_.work, nullptr)};
}

// Answers where it is so.
bool ShardActor::lacks_room(const Submit& input) const {
  if (never_refused(input.message) || services_.journal->accepts_commands()) return false;
  input.ticket->answer(
      {false, "DISK_RESERVE: the disk is nearly full. Free some space. Exits, cancels and halts are still accepted", 0, {}});
  return true;
}

void ShardActor::offer(Submit input) {
  const auto ticket = input.ticket;
  if (lacks_room(input)) return;
  if (!inlet_.offer(std::move(input))) return ticket->answer({false, std::string(text_of(Code::INLET_FULL)), 0, {}});
  pump();
}

// Takes inputs while nothing is under way.
void ShardActor::pump() {
  while (!step_ && !snapshot_ticket_ && !crashing_ && !checking_ && core_.idle() &&
         core_.state().end - services_.journal->committed(core_.shard()) < uncommitted_max) {
    set_watches();
    read_clock();
    // After an upgrade, the start comes first. Until it is recorded, events would be applied with their old meaning.
    const bool is_current = core_.state().rules == newest_rules;
    if (is_current) {
      if (take_clock_change() || take_findings() || begin_deferred_check()) continue;
      if (take_due_deadline() || take_reached_prices() || take_crash()) continue;
    }
    auto input = inlet_.next(/*with_reports=*/is_current);
    if (!input) break;
    if (!lacks_room(*input)) sequence(std::move(*input));  // the disk may have filled up while it waited
  }
  arm_timer();
}

void ShardActor::set_watches() {
  for (PartDone& part : unset_watches_)
    for (auto& [key, watch] : part.watches) watches_.set({part.kind, key}, std::move(*watch), false, false);
  unset_watches_.clear();
}

bool ShardActor::take_due_deadline() {
  for (const Deadline& deadline : core_.state().deadlines) {
    if (deadline.at > now_) break;
    if (awaits_clock(deadline)) continue;
    if (options_.postpones && options_.postpones(deadline)) continue;
    sequence(own_input(DeadlineReached{deadline.target, deadline.name, deadline.at}, "timer"));
    return true;
  }
  return false;
}

// An entity that watches a price receives the first price that crossed its bounds, even if later ones have arrived.
bool ShardActor::take_reached_prices() {
  for (PricesSeen seen;;) {   // whoever settles waits for them until they were looked at
    std::vector<Message> reached;
    if (!holds_prices_) reached = watches_.reached([this](const EntityRef& entity) { return core_.stopped(entity); });
    if (!reached.empty()) {
      Submit input = own_input(std::move(reached.front()), "prices");
      input.more.assign(std::make_move_iterator(reached.begin() + 1), std::make_move_iterator(reached.end()));
      sequence(std::move(input));
      return true;
    }
    if (prices_.empty()) return false;
    seen = std::move(prices_.front());
    prices_.pop_front();
    holds_prices_ = seen.holds;
    watches_.see(seen.marks);
  }
}

void ShardActor::sequence(Submit input) {
  input.ticket->sequenced();
  auto entry = std::make_shared<Entry>();
  std::vector<Message> captured;
  std::optional<Time> started_at;  // it decides whether the journal's time goes back
  if (auto* started = get_if<ShardStarted>(&input.message); started && started->at == Time{}) {
    date_start(*started);
    started_at = started->at;
  }
  if (options_.readmit) options_.readmit(input.message);
  if (options_.capture) options_.capture(input.message, captured);
  watches_.complete(input.message, captured);
  for (Message& fact : captured) entry->events.push_back({{}, 0, std::move(fact)});
  entry->events.push_back({{}, 0, std::move(input.message)});
  for (Message& message : input.more) entry->events.push_back({{}, 0, std::move(message)});
  entry->producer = std::move(input.producer);
  core_.sequence_input(*entry, started_at ? *started_at : services_.time->now());
  answers_[entry->offset] = {0, std::move(input.ticket), {true, {}, entry->offset, {}}};
  stamp(*entry);
  append(entry, false);
  begin_step(entry);
}

// The two fields in which hosts differ.
void ShardActor::stamp(Entry& entry) {
  const Time now = wall_clock();
  const bool was_wrong = start_.live_clock && boundary::is_future(last_recorded_, std::max(now, core_.state().now));
  last_recorded_ = was_wrong ? now : std::max(last_recorded_, now);
  entry.recorded_at = last_recorded_;
  entry.term = term_;
}

// A cascade is one sync: it begins with the entry that lets an order out, or at the cascade's end.
void ShardActor::append(EntryPtr entry, bool effect) {
  tail_.push_back(entry);
  services_.journal->append(core_.shard(), entry->offset, {&entry, 1}, effect ? Commit::now : Commit::soon);
}

void ShardActor::begin_step(EntryPtr entry) {
  plan_step(std::move(entry));
  run_parts();
}

void ShardActor::plan_step(EntryPtr entry) {
  step_ = std::make_shared<Step>();
  step_->entry = std::move(entry);
  step_->folds_aside_from = core_.state().folds_aside_from;
  step_->when = {step_->entry->at, core_.state().resumed_at};
  resumed_outputs_.clear();
  resuming_.clear();
  const auto resumed = core_.resumed_by(*step_->entry);
  routing_->plan(*step_->entry, step_->plan);
  auto& tasks = step_->plan.tasks;
  for (const auto& [entity, waiting] : resumed) {
    RunResumed run{nullptr, entity, {}};
    for (Offset offset : waiting) run.entries.push_back(services_.journal->read(core_.shard(), offset, 1).at(0));
    if (std::erase_if(tasks, [&](const Task& task) { return task.entity == entity; }) > 0) run.entries.push_back(step_->entry);
    resuming_.push_back(std::move(run));  // without entries too: everything that waited may have been set aside
  }
  if (!core_.state().stopped.empty())
    std::erase_if(tasks, [&](const Task& task) {
      if (!core_.stopped(task.entity)) return false;
      core_.park(task.entity, step_->entry->offset);
      if (const auto it = answers_.find(step_->entry->correlation); task.decides && it != answers_.end())
        it->second.outcome.waits.push_back({task.entity, step_->entry->offset});
      return true;
    });
  if (!invariants_.suspects_any()) return;
  for (const RunResumed& run : resuming_) invariants_.expect_step(run.entity);
  for (const Task& task : tasks) invariants_.expect_step(task.entity);
}

// First what was resumed, one after the other; then the plan, all kinds at once.
void ShardActor::run_parts() {
  if (!resuming_.empty()) {
    RunResumed run = std::move(resuming_.front());
    resuming_.erase(resuming_.begin());
    run.step = step_;
    parts_open_ = 1;
    return send(kind_supervisor(run.entity.kind), std::move(run));
  }
  send_parts(context());
  if (parts_open_ == 0) close_step();
}

// `on` is this thread, which then runs the parts next, or null for any free thread.
void ShardActor::send_parts(caf::execution_unit* on) {
  parts_.clear();
  const auto& tasks = step_->plan.tasks;
  tasks_since_snapshot_ += tasks.size();
  for (std::uint32_t first = 0; first < tasks.size();) {
    std::uint32_t last = first;
    while (last < tasks.size() && tasks[last].entity.kind == tasks[first].entity.kind) ++last;
    parts_.emplace_back(tasks[first].entity.kind, std::vector<Event>());
    kind_supervisor(tasks[first].entity.kind)->eq_impl(caf::make_message_id(), ctrl(), on, RunPart{step_, first, last - first});
    first = last;
  }
  parts_open_ = parts_.size();
}

void ShardActor::part_done(PartDone& part) {
  if (!step_ || part.taken != step_->entry->offset) return;
  --parts_open_;
  for (const InvariantCheckPtr& check : part.checks) invariants_.note(*check);
  if (!part.watches.empty()) unset_watches_.push_back({part.taken, part.kind, part.resumed, {}, std::move(part.watches)});
  if (part.resumed) {
    std::move(part.outputs.begin(), part.outputs.end(), std::back_inserter(resumed_outputs_));
    run_parts();
  } else {
    const auto place = std::find_if(parts_.begin(), parts_.end(), [&](const auto& p) { return p.first == part.kind; });
    place->second = std::move(part.outputs);
    if (parts_open_ == 0) close_step();
  }
  pump();
}

void ShardActor::close_step() {
  auto entry = std::make_shared<Entry>();
  entry->events = std::move(resumed_outputs_);
  for (auto& [kind, outputs] : parts_) {
    if (entry->events.empty()) entry->events = std::move(outputs);
    else std::move(outputs.begin(), outputs.end(), std::back_inserter(entry->events));
  }
  stamp(*entry);
  const EntryPtr taken = step_->entry;
  step_ = nullptr;
  if (!core_.close_step(*taken, *entry)) return cascade_ended();
  const bool effect =
      std::any_of(entry->events.begin(), entry->events.end(), [](const Event& e) { return port_of(e) != Port::none; });
  if (entry->events.size() < wide_entry_events || !core_.state().stopped.empty()) {
    append(entry, effect);
    return begin_step(entry);
  }
  // Encoding a wide entry takes as long as its step, so another thread runs the step meanwhile.
  plan_step(entry);
  send_parts(nullptr);
  append(entry, effect);
  if (parts_open_ == 0) close_step();
}

void ShardActor::cascade_ended() {
  services_.journal->append(core_.shard(), core_.state().end + 1, {}, Commit::now);
  if (const auto it = answers_.find(core_.state().correlation); it != answers_.end()) {
    it->second.last = core_.state().end;
    // Its commit may have been reported already, before anyone knew that nothing more would follow. What the journal says by
    // now would not do: another leader's entries may stand at these offsets.
    if (reported_ >= it->second.last) send(this, Committed{it->second.last});
  }
  snapshot_if_due();
}

void ShardActor::committed(Offset offset) {
  reported_ = std::max(reported_, offset);
  while (!tail_.empty() && tail_.front()->offset <= offset) {
    const EntryPtr entry = std::move(tail_.front());
    tail_.pop_front();
    if (options_.told) options_.told(*entry);
    gate_->release(*entry, [&](const Entry& standing, const Event& event, Port port) {
      if (options_.effect) options_.effect(standing, event, port);
    });
    if (const auto it = answers_.find(entry->correlation); it != answers_.end() && it->second.ticket->wanted())
      it->second.outcome.cascade.push_back(entry);
  }
  while (!answers_.empty()) {
    const auto it = answers_.begin();
    if (it->second.last == 0 || (!tail_.empty() && tail_.front()->offset <= it->second.last)) break;
    const Answer answer = std::move(it->second);
    answers_.erase(it);
    answer.ticket->answer(answer.outcome);
  }
  snapshot_once_committed();
  pump();
}

TreeRow ShardActor::own_row() const {
  return {services_.node + "/" + std::string(core_.shard().text()),
          "running",
          0,
          core_.state().end,
          inlet_.size(),
          core_.state().cursor};
}

caf::actor& ShardActor::kind_supervisor(EntityKind kind) {
  auto& supervisor = kinds_[kind];
  if (!supervisor) {
    supervisor = spawn<KindSupervisor>(context_, kind, std::move(recovered_[kind]));
    recovered_.erase(kind);
    monitor(supervisor);
  }
  return supervisor;
}

}  // namespace tally::live
