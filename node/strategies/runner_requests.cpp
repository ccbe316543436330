// The part of StrategyRunner that serves operators: the kill switch, models, reloads and the status.
#include <algorithm>

#include "node/core/failure.hpp"
#include "node/strategies/model_rows.hpp"
#include "node/strategies/strategy_slot.hpp"

namespace tally {

bool StrategyRunner::switch_strategy(SignalSourceId strategy, bool running, const IdempotencyKey& key, OperatorId by) {
  std::lock_guard lock(mutex_);
  Slot* const slot = slot_of(strategy);
  if (!slot) return false;
  if (slot->member.was_switched(key)) return true;
  const StrategySwitched fact = slot->member.switching(key, by, running);
  try {
    slot->record(fact);
  } catch (const OutcomeUnknown&) {
    start_over("a strategy switch may or may not have been recorded");
    throw;
  }
  if (begun_ && slot->stage == Slot::Stage::current)
    slot->member.switched(fact);
  else if (begun_)
    slot->member.take_fact(fact);  // after the facts that were recorded before it
  publish_progress();
  return true;
}

void StrategyRunner::change_model(ModelChange change, const ModelRequest& wish) {
  std::lock_guard lock(mutex_);
  if (!begun_ || std::ranges::any_of(slots_, [](const auto& slot) { return slot->stage != Slot::Stage::current; }))
    throw TryAgain("the model history is still loading. Try again in a moment");
  if (models_.was_done(wish.key)) return;
  const Message fact = change == ModelChange::adopt         ? Message(models_.adoption(wish))
                       : change == ModelChange::switch_over ? Message(models_.switching(wish))
                                                            : Message(models_.rollback(wish));
  const Outcome outcome = recorded({fact}, models_producer);
  if (outcome.unknown) start_over("a model change may or may not have been recorded");
  throw_if_not_recorded(outcome);
  models_.take_fact(fact);
}

boost::json::array StrategyRunner::models() const {
  std::lock_guard lock(mutex_);
  std::vector<const StrategyMember*> members;
  for (const auto& slot : slots_) members.push_back(&slot->member);
  return model_rows(models_, members);
}

void StrategyRunner::reload() {
  std::unique_lock lock(mutex_);
  poll_files(true);
  for (const auto& slot : slots_) slot->warm_up_due = Time{INT64_MIN};
  if (ports_.live) {  // waits briefly for the history, so that the response usually shows the new version
    lock.unlock();
    settle();
    lock.lock();
    stepped_.wait_for(lock, std::chrono::seconds(3),
                      [this] { return std::ranges::none_of(slots_, [](const auto& slot) { return slot->is_updating; }); });
  } else if (is_settled()) {
    try {
      for (const auto& slot : slots_) slot->member.between_bars(slot->learn, slot->record);
    } catch (...) {
      begun_ = false;
      throw;
    }
  }
}

void StrategyRunner::poll_files(bool as_filed) {
  polled_at_ = std::chrono::steady_clock::now();
  for (const auto& slot : slots_) slot->member.poll(as_filed);
  models_.look_for_files();
  if (desk_) desk_->reload();
}

// ---- status

StrategyProgress StrategyRunner::progress_of(const Slot& slot) const {
  using State = StrategyProgress::State;
  const StrategyMember& member = slot.member;
  StrategyProgress progress{member.name(), State::running};
  const auto in_state = [&](State state, std::string text, std::uint64_t done = 0, std::uint64_t total = 0) {
    progress.state = state;
    progress.text = std::move(text);
    progress.done = done;
    progress.total = total;
    return progress;
  };
  progress.on = member.strategy().running();
  progress.has_position = member.oldest_entry().has_value();
  progress.evaluated_through = Time{member.strategy().moment()};
  if (member.strategy().version() > 0) progress.anchor_ns = member.anchor_ns();
  progress.program = member.strategy().program();
  progress.products = member.products();
  for (auto& product : progress.products) product.last_bar = std::max(product.last_bar, started_at_);

  if (!begun_ && !ports_.bars->end()) return in_state(State::catching_up, "waiting for the venue's bars");
  if (!trouble_.empty()) return in_state(State::paused, trouble_);
  if (!begun_) return in_state(State::catching_up, "loading its state");
  if (!member.program_failure().empty()) return in_state(State::paused, member.program_failure());
  if (const BarProgress venue = ports_.bars->progress(); venue.phase != BarPhase::live)
    return in_state(State::catching_up, "waiting for missed bars", venue.products_done, venue.products);
  if (!slot.is_reading) return in_state(State::catching_up, "fetching history");
  if (slot.stage != Slot::Stage::current || slot.next <= tape_end_ || awaits_backlog_)
    return in_state(State::catching_up, "evaluating missed bars", slot.next - 1, tape_end_);
  if (std::string cause = member.unusable_bars(); !cause.empty()) return in_state(State::stalled, std::move(cause));
  if (const auto shortfall = member.shortfall())
    return in_state(State::warming_up,
                    "warming up, " + shortfall->text + (slot.warm_up_failed ? " (" + slot.warm_up_problem + ')' : ""),
                    shortfall->bars, shortfall->needed);
  if (!member.mistakes().empty()) progress.text = "the previous version keeps running: " + member.mistakes().front();
  return progress;
}

void StrategyRunner::publish_progress() {
  std::vector<StrategyProgress> all;
  for (const auto& slot : slots_) all.push_back(progress_of(*slot));
  stepped_.notify_all();
  std::lock_guard lock(progress_mutex_);
  progress_ = std::move(all);
  published_at_ = std::chrono::steady_clock::now();
}

std::vector<StrategyProgress> StrategyRunner::progress() const {
  constexpr std::chrono::seconds silence_max{30};
  std::lock_guard lock(progress_mutex_);
  std::vector<StrategyProgress> all = progress_;
  if (std::chrono::steady_clock::now() - published_at_ > silence_max)
    for (StrategyProgress& one : all) {
      one.state = StrategyProgress::State::stalled;
      one.text = "the evaluation has made no progress for 30 s. Check the node's log, its disk and its strategy programs";
    }
  return all;
}

std::vector<StrategyStatus> StrategyRunner::status() const {
  std::lock_guard lock(mutex_);
  std::vector<StrategyStatus> all;
  for (const auto& slot : slots_) {
    StrategyMember& member = slot->member;
    const Strategy& strategy = member.strategy();
    all.push_back({member.name(), strategy.version(), strategy.running(), member.file(), member.roles(), Time{strategy.moment()},
                   strategy.counts(), member.late_openings, member.other_bars,
                   strategy.damping() ? strategy.damping()->counts().withheld : 0, member.mistakes(), member.missed_trades(),
                   progress_of(*slot)});
    std::ranges::move(member.supervisor().problems(), std::back_inserter(all.back().mistakes));
  }
  return all;
}

std::vector<SignalSourceId> StrategyRunner::names() const {
  std::vector<SignalSourceId> all;
  for (const auto& slot : slots_) all.push_back(slot->member.name());
  return all;
}

std::string StrategyRunner::trouble() const {
  std::lock_guard lock(mutex_);
  return trouble_;
}

}  // namespace tally
