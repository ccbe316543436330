// The thread of StrategyRunner, and its way through the tape. The files runner_*.cpp have its other jobs.
#include "node/strategies/strategy_runner.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>

#include "actors/host/live/shifted_clock.hpp"
#include "node/core/failure.hpp"
#include "node/core/tape_place.hpp"
#include "node/strategies/strategy_slot.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds look_every{1'000};
constexpr std::chrono::milliseconds offer_again{50};   // what the account's inlet refused
constexpr std::size_t waiting_advice_max = 10'000;

std::int64_t steady_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

}  // namespace

StrategyRunner::Slot::Slot(const StrategySetting& setting, StrategyRunner& runner)
    : member(setting, runner.models_.book(), runner.ports_.live),
      entry_expiry_bars(setting.entry_expiry_bars),
      learn([this, &runner](const StrategyVersionAdopted& version) {
        WarmUpBars bars = runner.warm_up_bars(*this, warm_up_request(version, std::nullopt));
        needs_full_checkpoint = true;
        return bars;
      }),
      record([this, &runner](const Message& fact) {
        throw_if_not_recorded(runner.recorded({fact}, strategy_producer(member.name())));
      }),
      history(runner.ports_.has_history ? runner.ports_.bars : nullptr, setting.history) {}

StrategyRunner::StrategyRunner(const std::vector<StrategySetting>& settings, Ports ports)
    : ports_(std::move(ports)), started_at_(ports_.now()), models_(ports_.models, ports_.bundled_models) {
  for (const StrategySetting& setting : settings) {
    auto slot = std::make_unique<Slot>(setting, *this);
    if (const Slot* other = slot_of(slot->member.name()))
      throw std::invalid_argument(setting.file + ": strategy '" + std::string(slot->member.name().text()) +
                                  "' is already loaded from " + other->member.file() +
                                  ". To run it on several products, bind its role to a list, as in bind: {main: [SPY, QQQ]}");
    slots_.push_back(std::move(slot));
  }
  open_desk(settings);
  publish_progress();
  ports_.bars->listen([this] {
    {
      std::lock_guard lock(wake_mutex_);
      woken_ = true;
    }
    wake_.notify_all();
  });
  thread_ = std::thread([this] { run(); });
}

StrategyRunner::~StrategyRunner() {
  ports_.bars->listen(nullptr);
  {
    std::lock_guard lock(wake_mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  ports_.bars->stop();
  thread_.join();
  std::lock_guard lock(mutex_);
  keep_place();
}

StrategyRunner::Slot* StrategyRunner::slot_of(SignalSourceId strategy) {
  const auto found = std::ranges::find(slots_, strategy, [](const auto& slot) { return slot->member.name(); });
  return found == slots_.end() ? nullptr : found->get();
}

void StrategyRunner::start_over(const std::string& why) {
  begun_ = false;
  settled_log_.reset();
  say_trouble(why);
}

void StrategyRunner::say_trouble(const std::string& why) {
  if (why == trouble_) return;
  if (!why.empty()) spdlog::warn("strategies: bar evaluation is paused: {}", why);
  else spdlog::info("strategies: evaluating bars");
  trouble_ = why;
}

void StrategyRunner::run() {
  for (std::chrono::milliseconds pause{0};;) {
    {
      std::unique_lock lock(wake_mutex_);
      wait_on_clock(wake_, lock, pause, [this] { return woken_ || stopping_; });
      woken_ = false;
      if (stopping_) return;
    }
    try {
      std::lock_guard lock(mutex_);
      if (begun_ && std::chrono::steady_clock::now() - polled_at_ >= look_every) poll_files(false);
    } catch (const std::exception& error) {   // a directory that went away: the strategies run on as they are
      spdlog::warn("strategies: cannot check the strategy files for changes: {}", error.what());
    }
    settle();
    std::lock_guard lock(mutex_);
    pause = (begun_ ? !refusal_.empty() : settled_log_.has_value()) ? offer_again : look_every;
  }
}

bool StrategyRunner::stopping() {
  std::lock_guard lock(wake_mutex_);
  return stopping_;
}

bool StrategyRunner::is_settled() const {
  return begun_ && std::ranges::all_of(slots_, [](const auto& slot) {
           return slot->stage == Slot::Stage::current && slot->intents.empty() && slot->gap.empty();
         });
}

Offset StrategyRunner::judged() const {
  std::lock_guard lock(mutex_);
  if (!is_settled() || !models_.told().empty()) return 0;
  Offset judged = tape_end_;
  for (const auto& slot : slots_) judged = std::min(judged, slot->next - 1);
  return judged;
}

void StrategyRunner::settle() {
  while (!stopping() && step()) {
  }
}

// Takes the next piece of the tape. Returns false if there is nothing more to do now.
bool StrategyRunner::step() {
  std::unique_lock lock(mutex_);
  bool has_more = false;
  try {
    const bool had_begun = begun_;
    const std::optional<Offset> from = prepare();
    if (from && *from <= tape_end_) {
      const std::uint64_t generation = generation_;
      lock.unlock();
      const BarTape::Piece piece = ports_.bars->read(*from);
      lock.lock();
      has_more = !begun_ || generation != ports_.bars->generation() || !follow_actions() || take_piece(piece, *from);
    } else {
      has_more = from ? finish_backlog() : had_begun && !begun_;
    }
    if (begun_) say_trouble(refusal_);
  } catch (const TapeUnavailable& error) {   // thrown before anything was changed, or it began anew
    if (!lock) lock.lock();
    say_trouble(error.what());
  } catch (const std::exception& error) {
    if (!lock) lock.lock();
    start_over(error.what());
  }
  publish_progress();
  return has_more;
}

// Returns the first offset that a strategy is ready to read, if any is.
std::optional<Offset> StrategyRunner::prepare() {
  if (begun_ && generation_ != ports_.bars->generation()) {
    keep_place();
    start_over("the venue's journal was replaced, so the strategies resume by bar time");
  }
  if (!begun_ && !begin()) return std::nullopt;
  const bool must_record = !ports_.live || models_.told().size() >= waiting_advice_max;
  if (!ports_.live && !record_intents()) return std::nullopt;
  if (must_record && !record_advice()) return std::nullopt;
  const auto end = ports_.bars->end();
  // Until the phase is live, the splits of an outage may be missing from the account's journal.
  if (!end || ports_.bars->progress().phase != BarPhase::live || !follow_actions()) return std::nullopt;
  tape_end_ = *end;
  std::optional<Offset> from;
  for (const auto& slot : slots_) {
    slot->is_reading = false;
    if (!load_history(*slot) || (slot->intents.size() >= Slot::intents_max && !record_intents(*slot))) continue;
    slot->is_reading = true;
    if (slot->stage == Slot::Stage::replaying && slot->next > (ports_.live ? tape_end_ : known_end_) && slot->gap.empty()) {
      slot->member.caught_up(ports_.files_at_start, slot->learn, slot->record);
      slot->stage = Slot::Stage::current;
    }
    from = std::min(from.value_or(slot->next), slot->next);
  }
  if (!ports_.live) trade_contracts();
  return begun_ ? from : std::nullopt;
}

// Another thread may have taken a part of the piece meanwhile. Returns false if the account refused an intent.
bool StrategyRunner::take_piece(const BarTape::Piece& piece, Offset from) {
  if (ports_.bars->progress().phase != BarPhase::live) return false;
  const auto reads = [&](const Slot& slot, Offset offset) { return slot.is_reading && from <= slot.next && slot.next <= offset; };
  tape_end_ = std::max(tape_end_, piece.through);
  for (const EntryPtr& entry : piece.entries) {
    const std::optional place = place_of(*entry);
    for (const auto& slot : slots_) {
      if (!reads(*slot, entry->offset)) continue;
      for (const Event& event : entry->events)
        if (const auto* bar = std::get_if<BarObserved>(&event.body)) {
          take_gap(*slot, bar->closed_at);
          take(*slot, *bar, place);
        }
      slot->last = entry;
      slot->next = entry->offset + 1;
    }
    if (!ports_.live && !record_intents()) return false;
  }
  for (const auto& slot : slots_)
    if (reads(*slot, piece.through)) slot->next = piece.through + 1;
  if (piece.through >= kept_at_ + keep_every) keep_place();
  return piece.through >= from;
}

std::optional<BarObserved> StrategyRunner::as_read_by(const Slot& slot, BarObserved bar) const {
  const auto product = desk_ ? desk_->read_as(slot.member.name(), bar) : bar.product;
  if (!product) return std::nullopt;
  bar.product = *product;
  return bar;
}

void StrategyRunner::take(Slot& slot, const BarObserved& bar, const std::optional<TapePlace>& place) {
  models_.see(bar.closed_at);
  const auto read = slot.member.has_passed(bar) ? std::nullopt : as_read_by(slot, bar);
  if (!read) return;
  try {
    advise(slot, *read);
    for (StrategyIntent& intent : slot.member.take(*read, slot.learn, slot.record)) {
      intent.tape = place;
      slot.intents.push_back({intent, slot.member.completed_at(intent)});
    }
  } catch (...) {
    begun_ = false;  // half taken is of no use
    throw;
  }
}

// Called at the end of the tape. Returns true if there is more to do at once.
bool StrategyRunner::finish_backlog() {
  const bool is_complete = !ports_.live || ports_.bars->is_caught_up(tape_end_);
  if (!is_complete && ports_.bars->end() > tape_end_) return true;
  awaits_backlog_ = !is_complete;
  if (awaits_backlog_) return false;
  bool has_more = false;
  std::vector<Slot*> current;
  for (const auto& slot : slots_) {
    if (!slot->is_reading) continue;
    has_more = has_more || !slot->gap.empty();
    take_gap(*slot, Time{INT64_MAX});
    if (slot->stage == Slot::Stage::current) current.push_back(slot.get());
  }
  refusal_.clear();
  for (Slot* slot : current) {
    close_steps(*slot);
    for (const StrategyIntent& intent : slot->member.supervise(ports_.live ? ports_.now().ns / ns_per_ms : steady_ms()))
      slot->intents.push_back({intent, intent.anchor_closed_at});
    record_intents(*slot);
    if (ports_.live) send_missing_exits(*slot);
  }
  const bool has_all_advice = record_advice();
  for (Slot* slot : current) {  // after the signals of all strategies, which are more urgent
    if (slot->intents.empty() && has_all_advice) {
      if (update_version(*slot)) has_more = true;
      else if (ports_.live) record_checkpoint(*slot);
    }
    record_alerts(*slot);
  }
  trade_contracts();
  return has_more;
}

// Evaluates a time step without the bars for which the venue has stopped waiting.
void StrategyRunner::close_steps(Slot& slot) {
  Time closed{INT64_MAX};
  for (const auto& one : slot.member.products()) closed = std::min(closed, ports_.bars->closed_through(one.product, slot.next - 1));
  if (const auto end = slot.member.period_end(); end && closed < *end && has_all_bars(slot, *end)) closed = *end;
  for (StrategyIntent& intent : slot.member.close_steps(closed)) {
    if (slot.last) intent.tape = place_of(*slot.last);
    slot.intents.push_back({intent, intent.anchor_closed_at});
  }
}

// A week or month that ends in a closed market does not wait for the next bar, which would delay its orders by a day.
bool StrategyRunner::has_all_bars(const Slot& slot, Time period_end) const {
  constexpr std::int64_t quiet_ns = ns_per_day / 24;  // a closed market may still trade after hours
  if (!ports_.live) return period_end <= periods_closed_;
  const Time now = ports_.now();
  if (now < period_end || !ports_.closures || !ports_.last_bar) return false;
  return std::ranges::all_of(slot.member.products(), [&](const StrategyProgress::Product& one) {
    const LastBar last = ports_.last_bar(one.product);
    return last.length_ns > 0 && last.closed_at <= slot.member.last_bar() && now - last.closed_at >= quiet_ns &&
           !is_bar_due(last, period_end + last.length_ns / 2, ports_.closures(one.product));
  });
}

std::optional<Time> StrategyRunner::next_period_end() const {
  std::lock_guard lock(mutex_);
  std::optional<Time> next;
  for (const auto& slot : slots_)
    if (const auto end = slot->member.period_end(); end && *end > periods_closed_) next = std::min(next.value_or(*end), *end);
  return next;
}

void StrategyRunner::close_periods(Time end) {
  {
    std::lock_guard lock(mutex_);
    periods_closed_ = end;
  }
  settle();
}

TapePlace StrategyRunner::place_of(const Entry& entry) const {
  return tape_place_of(entry.producer).value_or(TapePlace{std::string(ports_.bars->shard().text()), entry.offset});
}

// Called after bars were read and before they are taken. False if an action concerns bars that were already taken.
bool StrategyRunner::follow_actions() {
  bool in_time = true;
  for (const auto& [action, withdrawn] : actions_.follow(*ports_.journal, ports_.account))
    for (const auto& slot : slots_) {
      if (!slot->member.schedule(action, withdrawn)) in_time = false;
      if (slot->member.was_adjusted_for(action)) in_time = false;
    }
  if (!in_time) start_over("a split or dividend was recorded after its bars, so the bars are evaluated again");
  return in_time;
}

}  // namespace tally
