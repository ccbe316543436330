// The part of StrategyWorker that serves operators: switching strategies on and off, model changes, reloads and the status.
#include <algorithm>
#include <boost/json.hpp>

#include "files/time_text.hpp"
#include "market/boundary/possible.hpp"
#include "node/core/failure.hpp"
#include "node/strategies/model_rows.hpp"
#include "node/strategies/strategy_slot.hpp"

namespace tally {

bool StrategyWorker::switch_strategy(SignalSourceId strategy, bool running, const IdempotencyKey& key, OperatorId by) {
  Slot* const slot = slot_of(strategy);
  if (!slot) return false;
  const std::lock_guard lock(switch_mutex_);
  if (slot->switches.keys.contains(std::string(key.text()))) return true;
  const StrategySwitched fact{key, by, strategy, running, slot->switches.after};
  const Outcome outcome = submit({fact}, strategy_producer(strategy));
  if (outcome.unknown) switch_in_doubt_ = true;
  worker_.wake();
  throw_if_not_recorded(outcome);
  slot->switches.keys.emplace(key.text());
  slot->switches.pending.push_back(fact);
  Report next = *report();
  for (StrategyStatus& status : next.strategies)
    if (status.strategy == strategy) status.running = status.progress.on = running;
  report_.set(std::move(next));
  return true;
}

// Requires `mutex_` and `switch_mutex_`. Recovery may already have applied a pending on/off switch from the journal.
void StrategyWorker::apply_switches(Slot& slot) {
  if (!is_recovered_) return;
  for (StrategySwitched& fact : std::exchange(slot.switches.pending, {})) {
    if (slot.stage != Slot::Stage::current) {
      slot.instance.take_fact(fact);  // after the facts that were recorded before it
    } else if (!slot.instance.was_switched(fact.key)) {
      fact.after = Time{INT64_MIN};  // or else it would end the open time step, whose exits would be lost
      slot.instance.switched(fact);
    }
  }
}

std::unique_lock<std::mutex> StrategyWorker::lock_switches(Slot& slot) {
  std::unique_lock lock(switch_mutex_);
  if (switch_in_doubt_) throw OutcomeUnknown("a strategy switch may or may not have been recorded");
  apply_switches(slot);
  return lock;
}

void StrategyWorker::change_model(ModelChange change, const ModelRequest& request) {
  // Uses the system clock, because ThreadSanitizer does not support timed locks on the steady clock.
  const std::unique_lock lock(mutex_, std::chrono::system_clock::now() + std::chrono::seconds(3));
  if (!lock) throw TryAgain("BUSY: " + name_ + " is evaluating bars. Try again in a moment");
  worker_.wake();  // the worker may have to recover or warm up the model
  if (!is_recovered_ || !follow_journal() ||
      std::ranges::any_of(slots_, [](const auto& slot) { return slot->stage != Slot::Stage::current; }))
    throw TryAgain("the model history is still loading. Try again in a moment");
  if (models_.has_processed(request.key)) return;
  const Message fact = change == ModelChange::adopt         ? Message(models_.adoption(request))
                       : change == ModelChange::switch_over ? Message(models_.switching(request))
                                                            : Message(models_.rollback(request));
  const Outcome outcome = record_and_wait({fact}, models_producer);
  if (outcome.unknown) request_recovery("a model change may or may not have been recorded");
  throw_if_not_recorded(outcome);
  models_.take_fact(fact);
  publish();
}

void StrategyWorker::request_reload() {
  if (ports_.live) {
    reload_requested_ = true;
    return wake();
  }
  const std::lock_guard lock(mutex_);
  poll_files(true);
  try {
    if (is_settled())
      for (const auto& slot : slots_) slot->instance.between_bars(slot->load_warm_up_bars, slot->record);
  } catch (...) {
    is_recovered_ = false;
    throw;
  }
  publish();
}

void StrategyWorker::await_reload(Clock::time_point deadline) {
  worker_.flush(std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now()));
  std::unique_lock lock(switch_mutex_);
  reported_.wait_until(lock, deadline, [this] { return !report()->is_updating; });
}

void StrategyWorker::poll_files(bool is_reload) {
  polled_at_ = std::chrono::steady_clock::now();
  for (const auto& slot : slots_) {
    slot->instance.poll(is_reload);
    if (is_reload) slot->warm_up_due = Time{INT64_MIN};
  }
  models_.look_for_files();
  if (roller_) roller_->reload();
}

// ---- status

StrategyProgress StrategyWorker::progress_of(const Slot& slot) const {
  using State = StrategyProgress::State;
  const StrategyMember& instance = slot.instance;
  StrategyProgress progress{instance.name(), State::running};
  const auto in_state = [&](State state, std::string text, std::uint64_t done = 0, std::uint64_t total = 0) {
    progress.state = state;
    progress.text = std::move(text);
    progress.done = done;
    progress.total = total;
    return progress;
  };
  progress.on = instance.strategy().running();
  progress.has_position = instance.oldest_entry().has_value();
  progress.evaluated_through = Time{instance.strategy().moment()};
  if (instance.strategy().version() > 0) progress.anchor_ns = instance.anchor_ns();
  progress.program = instance.strategy().program();
  progress.down_since = slot.down_since;
  progress.products = instance.products();
  for (auto& product : progress.products) product.last_bar = std::max(product.last_bar, started_at_);

  if (!is_recovered_ && !ports_.bars->end()) return in_state(State::catching_up, "waiting for the venue's bars");
  if (!pause_reason_.empty()) return in_state(State::paused, pause_reason_);
  if (!is_recovered_) return in_state(State::catching_up, "loading its state");
  if (!instance.program_failure().empty()) return in_state(State::paused, instance.program_failure());
  const BarProgress venue = ports_.bars->progress();
  if (venue.phase != BarPhase::live)
    return in_state(State::catching_up, "waiting for missed bars", venue.products_done, venue.products);
  if (!slot.is_reading) return in_state(State::catching_up, "fetching history");
  if (slot.stage != Slot::Stage::current || slot.next_offset <= tape_end_ || awaits_backlog_)
    return in_state(State::catching_up, "evaluating missed bars", slot.next_offset - 1, tape_end_);
  if (std::string cause = instance.unusable_bars(ports_.has_feeds ? "" : venue.interval); !cause.empty())
    return in_state(State::stalled, std::move(cause));
  if (ports_.live && !is_checking_clock() && boundary::is_future(instance.version().after, ports_.now()))
    return in_state(State::stalled, "it ignores all bars up to " + iso_time(instance.version().after) +
                                        ". If the node's clock is right now, add the strategy again under a new name");
  if (const auto shortfall = instance.shortfall())
    return in_state(State::warming_up,
                    "warming up, " + shortfall->text + (slot.warm_up_failed ? " (" + slot.warm_up_problem + ')' : ""),
                    shortfall->bars, shortfall->needed);
  if (!instance.mistakes().empty()) progress.text = "the previous version keeps running: " + instance.mistakes().front();
  return progress;
}

StrategyStatus StrategyWorker::status_of(Slot& slot) const {
  StrategyMember& instance = slot.instance;
  const Strategy& strategy = instance.strategy();
  StrategyStatus status{instance.name(),     strategy.version(),
                        strategy.running(),  instance.file(),
                        instance.roles(),    Time{strategy.moment()},
                        strategy.counts(),   instance.late_openings,
                        instance.other_bars, strategy.damping() ? strategy.damping()->counts().withheld : 0,
                        instance.mistakes(), instance.missed_trades(),
                        progress_of(slot)};
  std::ranges::move(instance.supervisor().problems(), std::back_inserter(status.mistakes));
  if (!slot.switches.pending.empty()) status.running = status.progress.on = slot.switches.pending.back().running;
  return status;
}

void StrategyWorker::publish() {
  const std::lock_guard lock(switch_mutex_);
  Report next{.trouble = pause_reason_, .judged = is_settled() && models_.unrecorded_events().empty() ? tape_end_ : 0};
  std::vector<const StrategyMember*> members;
  for (const auto& slot : slots_) {
    const StrategyMember& instance = *members.emplace_back(&slot->instance);
    apply_switches(*slot);
    slot->switches.after = instance.switching({}, {}, false).after;
    const bool is_down = has_failed_ || !instance.program_failure().empty();
    slot->down_since = is_down ? std::optional(slot->down_since.value_or(Clock::now())) : std::nullopt;
    next.strategies.push_back(status_of(*slot));
    next.judged = std::min(next.judged, slot->next_offset - 1);
    next.runs_program = next.runs_program || instance.strategy().program_run();
    next.is_updating = next.is_updating || slot->is_updating;
    if (instance.damper()) next.used_models.insert(instance.damper()->model);
  }
  next.models = model_rows(models_, members);
  report_.set(std::move(next));
  reported_.notify_all();
}

}  // namespace tally
