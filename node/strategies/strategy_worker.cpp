// The main loop of StrategyWorker, which reads the tape (the venue's journal of bars) and evaluates strategies on it. Each
// strategy has a Slot with its own read position. The other parts of the class are in runner_*.cpp.
#include "node/strategies/strategy_worker.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>

#include "actors/host/live/process_clock.hpp"
#include "messages/codes.hpp"
#include "node/core/worker_supervision.hpp"
#include "files/time_text.hpp"
#include "node/core/failure.hpp"
#include "node/core/tape_place.hpp"
#include "node/strategies/strategy_file_source.hpp"
#include "node/strategies/strategy_slot.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds strategy_poll_interval{1'000};
constexpr std::chrono::milliseconds record_retry_delay{50};  // retry delay after the account refuses a journal entry
constexpr std::chrono::seconds split_poll_interval{30};      // polled, because journal writes do not wake the worker
constexpr std::size_t waiting_advice_max = 10'000;

std::int64_t steady_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

// Whether bars are missing before `bar` because an outage outlasted the broker's history. Markets that close are skipped, because
// such a gap looks like a closure.
bool follows_lost_history(const StrategyMember& instance, const BarObserved& bar, const StrategyRunner::Ports& ports) {
  constexpr std::int64_t lost_bars_min = 100;
  if (!ports.has_history || instance.signalled().empty()) return false;
  const std::int64_t length = bar.closed_at - bar.opened_at;
  if (instance.last_bar() + std::max(lost_bars_min * length, ns_per_day / 24) >= bar.opened_at) return false;
  const bool is_catching_up = ports.now() - bar.closed_at > 2 * length;
  return is_catching_up && std::ranges::count(instance.version().bindings, bar.product, &StrategyBinding::product) > 0 &&
         (!ports.closures || ports.closures(bar.product).empty());
}

// Whether the entry has no bar of another close than `close`, which it updates.
bool is_same_step(const Entry& entry, std::optional<Time>& close) {
  const std::optional<Time> before = close;
  for (const Event& event : entry.events)
    if (const auto* bar = get_if<BarObserved>(&event.body)) close = bar->closed_at;
  return close == before;
}

}  // namespace

StrategyWorker::Slot::Slot(const StrategySetting& setting, StrategyWorker& runner)
    : instance(setting, runner.models_.book(), runner.ports_.live,
               evaluator_factory(setting, {runner.worker_.stop_token(), [&runner] { runner.worker_.beat(); }})),
      entry_expiry_bars(setting.entry_expiry_bars),
      load_warm_up_bars([this, &runner](const StrategyVersionAdopted& version) {
        WarmUpBars bars = runner.warm_up_bars(*this, warm_up_request(version, std::nullopt));
        needs_full_checkpoint = true;
        return bars;
      }),
      record([this, &runner](const Message& fact) {
        throw_if_not_recorded(runner.record_and_wait({fact}, strategy_producer(instance.name())));
      }),
      history(runner.ports_.has_history ? runner.ports_.bars : nullptr, setting.history) {}

StrategyWorker::StrategyWorker(const std::vector<StrategySetting>& settings, const Ports& ports, SignalGathering& gathering,
                               bool is_only_worker)
    : ports_(ports),
      gathering_(gathering),
      is_only_worker_(is_only_worker),
      polls_(!ports.has_history),
      models_(ports.models, ports.bundled_models) {
  std::set<ProductId> products;
  for (const StrategySetting& setting : settings) {
    for (const StrategyBinding& binding : setting.bind) products.insert(binding.product);
    slots_.push_back(std::make_unique<Slot>(setting, *this));
    name_.append(name_.empty() ? "strategy/" : "+").append(slots_.back()->instance.name().text());
    polls_ = polls_ || !setting.source;
  }
  number_in_gathering_ = gathering_.add_worker(std::move(products));
  if (!ports_.live) name_ = "strategies";
  if (is_checking_clock()) unchecked_start_ = Clock::now();
  started_at_ = ports_.now();
  create_roller(settings);
  publish();
}

StrategyWorker::~StrategyWorker() {
  worker_.stop();
  try {
    cache_checkpoint();
  } catch (const std::exception& error) {
    spdlog::warn("{}: cannot cache its state: {}", name_, error.what());
  }
}

void StrategyWorker::start() {
  worker_.start({.name = name_,
                 .account = std::string(ports_.account.text()),
                 .step = [this] { run(); },
                 .interval = polls_ ? strategy_poll_interval : split_poll_interval,
                 .restart = [this] { restart(); },
                 .consequence = "its stop-losses do not fire",
                 .critical = true});
}

void StrategyWorker::wake() {
  Clock::time_point up_to_date{};
  behind_since_.compare_exchange_strong(up_to_date, Clock::now());
  worker_.wake();
}

std::chrono::milliseconds StrategyWorker::remaining_settle_time() const {
  const auto timeout = ports_.settle_timeout / (!is_only_worker_ && report()->runs_program ? 8 : 1);
  const Clock::time_point since = behind_since_;
  return since == Clock::time_point{} ? timeout : std::chrono::ceil<std::chrono::milliseconds>(since + timeout - Clock::now());
}

bool StrategyWorker::is_silent() const {
  return std::ranges::any_of(worker_statuses(), [this](const WorkerHealth& worker) {
    return worker.state == "silent" && worker.name == name_ && worker.account == ports_.account.text();
  });
}

StrategyWorker::Slot* StrategyWorker::slot_of(SignalSourceId strategy) {
  const auto found = std::ranges::find(slots_, strategy, [](const auto& slot) { return slot->instance.name(); });
  return found == slots_.end() ? nullptr : found->get();
}

void StrategyWorker::request_recovery(const std::string& why) {
  is_recovered_ = false;
  awaited_commit_.reset();
  set_pause_reason(why);
}

void StrategyWorker::set_pause_reason(const std::string& why) {
  if (why == pause_reason_) return;
  if (!why.empty())
    spdlog::warn("{}: bar evaluation is paused: {}", name_, why);
  else
    spdlog::info("{}: evaluating bars", name_);
  pause_reason_ = why;
}

void StrategyWorker::run() {
  do {
    Clock::time_point up_to_date{};
    behind_since_.compare_exchange_strong(up_to_date, Clock::now());
    try {
      const std::lock_guard lock(mutex_);
      const bool reloads = is_recovered_ && reload_requested_.exchange(false);
      if (reloads || (is_recovered_ && Clock::now() - polled_at_ >= strategy_poll_interval / 2)) poll_files(reloads);
    } catch (const std::exception& error) {  // the strategies keep their versions
      spdlog::warn("{}: cannot check the strategy files for changes: {}", name_, error.what());
    }
  } while (!worker_.stopping() && step());
  const std::lock_guard lock(mutex_);
  if (std::exchange(has_failed_, false)) publish();
  if (is_settled()) behind_since_ = Clock::time_point{};
  set_timer();
}

void StrategyWorker::restart() {
  const std::lock_guard lock(mutex_);
  has_failed_ = true;
  request_recovery(pause_reason_.empty() ? "its worker has failed, and is restarted" : pause_reason_);
  publish();
}

// Whether the strategy needs another step even if no bar arrives.
bool StrategyWorker::needs_polling(Slot& slot) const {
  const strategy::ProgramRun* const program = slot.instance.strategy().program_run();
  return (program && !program->is_running()) || !slot.instance.supervisor().alerts().empty() || slot.warm_up_due ||
         slot.instance.period_end().value_or(Time{INT64_MAX}) <= ports_.now();
}

void StrategyWorker::set_timer() {
  if (is_recovered_ ? !refusal_.empty() || reload_requested_ : awaited_commit_.has_value())
    return worker_.wake_after(record_retry_delay);
  if (!is_settled() || !pause_reason_.empty() || ports_.bars->progress().phase != BarPhase::live || awaits_backlog_ ||
      is_checking_clock() || (roller_ && (roller_->waits() || !roller_error_.empty())) ||
      std::ranges::any_of(slots_, [this](const auto& slot) { return needs_polling(*slot); }))
    return worker_.wake_after(strategy_poll_interval);
  const auto wake_at = [this, now = ports_.now()](std::optional<Time> at) {
    if (ports_.live && at > now) worker_.wake_after(std::chrono::nanoseconds(*at - now));
  };
  if (roller_) wake_at(roller_->next_roll_check());
  for (const auto& slot : slots_) wake_at(slot->instance.period_end());
}

bool StrategyWorker::is_checking_clock() const { return ports_.live && clock_status().verdict == ClockVerdict::checking; }

void StrategyWorker::correct_start_time() {
  if (!ports_.live || is_checking_clock()) return;
  if (const auto start = std::exchange(unchecked_start_, std::nullopt))
    started_at_ = ports_.now() + (*start - Clock::now()).count();
  started_at_ = std::min(started_at_, ports_.now());
}

bool StrategyWorker::is_settled() const {
  return is_recovered_ && std::ranges::all_of(slots_, [](const auto& slot) {
           return slot->stage == Slot::Stage::current && slot->intents.empty() && slot->gap.empty();
         });
}

// If bars drive the clock, the caller's thread evaluates them, which saves two thread switches per bar.
void StrategyWorker::settle() {
  if (ports_.live) {
    worker_.flush(remaining_settle_time());
    return;
  }
  try {
    while (!worker_.stopping() && step()) {
    }
  } catch (const std::exception&) {
    worker_.wake();  // the worker thread recovers or reports the failure
  }
}

// Processes the next chunk of the tape. Returns false if there is nothing more to do now.
bool StrategyWorker::step() {
  std::unique_lock lock(mutex_);
  worker_.beat();
  bool has_more = false;
  try {
    const bool was_recovered = is_recovered_;
    const std::optional<Offset> from = prepare();
    if (from && *from <= tape_end_) {
      const std::uint64_t generation = generation_;
      lock.unlock();
      const BarTape::Piece piece = ports_.bars->read(*from);
      lock.lock();
      has_more = !is_recovered_ || generation != ports_.bars->generation() || !follow_journal() || process_chunk(piece, *from);
    } else {
      has_more = from ? finish_backlog() : was_recovered && !is_recovered_;
    }
    if (is_recovered_) set_pause_reason(refusal_);
  } catch (const TapeUnavailable& error) {  // nothing has changed, or process_bar() has requested a recovery
    if (!lock) lock.lock();
    set_pause_reason(error.what());
  } catch (const std::exception& error) {
    if (!lock) lock.lock();
    request_recovery(worker_.stopping() ? pause_reason_ : error.what());
    if (!worker_.stopping() && !dynamic_cast<const Failure*>(&error)) {  // a refusal or lost leadership is not a bug
      publish();
      throw;
    }
  }
  publish();
  return has_more;
}

// Returns the first offset that a strategy is ready to read, if any is.
std::optional<Offset> StrategyWorker::prepare() {
  correct_start_time();
  if (switch_in_doubt_.exchange(false)) request_recovery("a strategy switch may or may not have been recorded");
  if (is_recovered_ && generation_ != ports_.bars->generation()) {
    cache_checkpoint();
    request_recovery("the venue's journal was replaced, so the strategies resume by bar time");
  }
  if (!is_recovered_ && !try_recover()) return std::nullopt;
  const bool must_record = !ports_.live || models_.unrecorded_events().size() >= waiting_advice_max;
  if (!ports_.live && !record_intents()) return std::nullopt;
  if (must_record && !record_advice()) return std::nullopt;
  const auto end = ports_.bars->end();
  // Until the venue has caught up, stock splits from an outage may be missing from the account's journal.
  if (!end || ports_.bars->progress().phase != BarPhase::live || !follow_journal()) return std::nullopt;
  tape_end_ = *end;
  std::optional<Offset> from;
  for (const auto& slot : slots_) {
    slot->is_reading = false;
    if (!load_history(*slot) || (slot->intents.size() >= Slot::intents_max && !record_intents(*slot))) continue;
    slot->is_reading = true;
    if (slot->stage == Slot::Stage::replaying && slot->next_offset > (ports_.live ? tape_end_ : tape_end_at_recovery_) &&
        slot->gap.empty()) {
      lock_switches(*slot).unlock();
      slot->instance.caught_up(ports_.files_at_start, slot->load_warm_up_bars, slot->record);
      slot->stage = Slot::Stage::current;
    }
    from = std::min(from.value_or(slot->next_offset), slot->next_offset);
  }
  if (!ports_.live) trade_contracts();
  return is_recovered_ ? from : std::nullopt;
}

// Another thread may have processed part of the chunk in the meantime. Returns false if the account refused an intent.
bool StrategyWorker::process_chunk(const BarTape::Piece& piece, Offset from) {
  if (ports_.bars->progress().phase != BarPhase::live) return false;
  const auto reads = [&](const Slot& slot, Offset offset) {
    return slot.is_reading && from <= slot.next_offset && slot.next_offset <= offset;
  };
  tape_end_ = std::max(tape_end_, piece.through);
  std::optional<Time> close;
  for (const EntryPtr& entry : piece.entries) {
    const bool continues_step = is_same_step(*entry, close) && slots_.size() > 1;
    if (!ports_.live && !continues_step && !record_intents()) return false;
    const std::optional place = place_of(*entry);
    for (const auto& slot : slots_) {
      if (!reads(*slot, entry->offset)) continue;
      for (const Event& event : entry->events)
        if (const auto* bar = get_if<BarObserved>(&event.body)) {
          process_gap_bars(*slot, bar->closed_at);
          process_bar(*slot, *bar, place);
        }
      slot->last_entry = entry;
      slot->next_offset = entry->offset + 1;
    }
  }
  if (!ports_.live && !record_intents()) return false;
  for (const auto& slot : slots_)
    if (reads(*slot, piece.through)) slot->next_offset = piece.through + 1;
  if (piece.through >= cached_at_ + StrategyRunner::keep_every) cache_checkpoint();
  return piece.through >= from;
}

std::optional<BarObserved> StrategyWorker::bar_for_strategy(const Slot& slot, BarObserved bar) const {
  const auto product = roller_ ? roller_->read_as(slot.instance.name(), bar) : bar.product;
  if (!product) return std::nullopt;
  bar.product = *product;
  return bar;
}

void StrategyWorker::process_bar(Slot& slot, const BarObserved& bar, const std::optional<TapePlace>& place) {
  models_.note_bar_close(bar.closed_at);
  const auto read = slot.instance.has_passed(bar) ? std::nullopt : bar_for_strategy(slot, bar);
  if (!read) return;
  {
    const auto lock = lock_switches(slot);
    slot.switches.after = std::max(slot.switches.after, bar.closed_at);
  }
  try {
    if (follows_lost_history(slot.instance, *read, ports_) &&
        std::ranges::count(slot.instance.supervisor().alerts(), Code::BARS_MISSED, &AlertTriggered::rule) == 0)
      raise_alert(slot, Code::BARS_MISSED, Severity::warning,
                  "the broker has no bars from " + iso_time(slot.instance.last_bar()) + " to " + iso_time(bar.opened_at) +
                      ". The strategy continues without them. Check whether it missed an exit");
    evaluate_model(slot, *read);
    if (ports_.live && slot.instance.reads(read->product)) slot.closes.take(read->product, bar);
    for (StrategyIntent& intent : slot.instance.take(*read, slot.load_warm_up_bars, slot.record)) {
      intent.tape = place;
      slot.add_intent(intent, slot.instance.completed_at(intent));
    }
  } catch (...) {
    is_recovered_ = false;  // the bar was only partly applied, so recover from the journal
    throw;
  }
}

// Called at the end of the tape. Returns true if there is more to do at once.
bool StrategyWorker::finish_backlog() {
  const bool is_complete = !ports_.live || ports_.bars->is_caught_up(tape_end_);
  if (!is_complete && ports_.bars->end() > tape_end_) return true;
  awaits_backlog_ = !is_complete;
  if (awaits_backlog_) return false;
  bool has_more = false;
  std::vector<Slot*> current;
  for (const auto& slot : slots_) {
    if (!slot->is_reading) continue;
    has_more = has_more || !slot->gap.empty();
    process_gap_bars(*slot, Time{INT64_MAX});
    if (slot->stage == Slot::Stage::current) current.push_back(slot.get());
  }
  refusal_.clear();
  for (Slot* slot : current) {
    lock_switches(*slot).unlock();
    close_steps(*slot);
    for (const StrategyIntent& intent : slot->instance.supervise(ports_.live ? ports_.now().ns / ns_per_ms : steady_ms()))
      slot->add_intent(intent, intent.anchor_closed_at);
  }
  if (!current.empty()) {
    const auto sending = begin_sending();
    for (Slot* slot : current) {
      record_intents(*slot);
      if (ports_.live) send_missing_exits(*slot);
    }
  }
  const bool has_all_advice = record_advice();
  for (Slot* slot : current) {  // after the signals of all strategies, which are more urgent
    if (slot->intents.empty() && has_all_advice) {
      if (update_version(*slot))
        has_more = true;
      else if (ports_.live)
        record_checkpoint(*slot);
    }
    record_alerts(*slot);
  }
  trade_contracts();
  return has_more;
}

// Evaluates time steps that lack some products' bars, once the venue has stopped waiting for those bars.
void StrategyWorker::close_steps(Slot& slot) {
  Time closed{INT64_MAX};
  for (const auto& one : slot.instance.products())
    closed = std::min(closed, ports_.bars->closed_through(one.product, slot.next_offset - 1));
  if (const auto end = slot.instance.period_end(); end && closed < *end && has_all_bars(slot, *end)) closed = *end;
  for (StrategyIntent& intent : slot.instance.close_steps(closed)) {
    if (slot.last_entry) intent.tape = place_of(*slot.last_entry);
    slot.add_intent(intent, intent.anchor_closed_at);
  }
}

// A week or month that ends in a closed market does not wait for the next bar, which would delay its orders by a day.
bool StrategyWorker::has_all_bars(const Slot& slot, Time period_end) const {
  constexpr std::int64_t quiet_ns = ns_per_day / 24;  // a closed market may still trade after hours
  if (!ports_.live) return period_end <= periods_closed_;
  const Time now = ports_.now();
  if (now < period_end || is_checking_clock() || !ports_.closures || !ports_.last_bar) return false;
  return std::ranges::all_of(slot.instance.products(), [&](const StrategyProgress::Product& one) {
    const LastBar last = ports_.last_bar(one.product);
    return last.length_ns > 0 && last.closed_at <= slot.instance.last_bar() && now - last.closed_at >= quiet_ns &&
           !is_bar_due(last, period_end + last.length_ns / 2, ports_.closures(one.product));
  });
}

std::optional<Time> StrategyWorker::next_period_end() const {
  std::lock_guard lock(mutex_);
  std::optional<Time> next;
  for (const auto& slot : slots_)
    if (const auto end = slot->instance.period_end(); end && *end > periods_closed_) next = std::min(next.value_or(*end), *end);
  return next;
}

void StrategyWorker::close_periods(Time end) {
  const std::lock_guard lock(mutex_);
  periods_closed_ = end;
}

TapePlace StrategyWorker::place_of(const Entry& entry) const {
  return tape_place_of(entry.producer).value_or(TapePlace{std::string(ports_.bars->shard().text()), entry.offset});
}

// Applies new corporate actions and model changes. Call it after reading bars and before evaluating them. Returns false if an
// action affects bars that were already evaluated.
bool StrategyWorker::follow_journal() {
  std::vector<ActionLog::Change> changes;
  if (const Offset end = ports_.journal->committed(ports_.account); end > actions_.read)
    for_each_entry(*ports_.journal, ports_.account, actions_.read + 1, end, [&](const Entry& entry) {
      actions_.apply(entry, changes);
      if (is_only_worker_ || !entry.is_input()) return;
      for (const Event& event : entry.events) {  // another worker may have changed a model
        const auto* adopted = get_if<ModelAdopted>(&event.body);
        const auto* switched = get_if<ModelSwitched>(&event.body);
        if ((adopted || switched) && !models_.has_processed(adopted ? adopted->key : switched->key))
          models_.take_fact(event.body);
      }
    });
  bool in_time = true;
  for (const auto& [action, withdrawn] : changes)
    for (const auto& slot : slots_) {
      if (!slot->instance.schedule(action, withdrawn)) in_time = false;
      if (slot->instance.was_adjusted_for(action)) in_time = false;
    }
  if (!in_time) request_recovery("a split or dividend was recorded after its bars, so the bars are evaluated again");
  return in_time;
}

}  // namespace tally
