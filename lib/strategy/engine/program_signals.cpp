// The part of Strategy that turns the signals of an external strategy program into intents, and compares a replay with the
// journal. Each signal applies to one role (product placeholder).
#include "strategy/engine/intent.hpp"
#include "strategy/engine/strategy.hpp"

namespace tally {
namespace {

std::optional<Ratio> stop_of_signal(const strategy::ProgramSignal& signal) {
  return signal.stop_loss_ratio ? strategy::stop_loss_ratio_of(*signal.stop_loss_ratio) : std::nullopt;
}

bool has_valid_stop(const strategy::ProgramSignal& signal) { return !signal.stop_loss_ratio || stop_of_signal(signal); }

}  // namespace

void Strategy::evaluate_with(strategy::EvaluatorFactory factory, std::string directory) {
  evaluators_ = [factory = std::move(factory), directory = std::move(directory)](strategy::Program program) {
    program.directory = directory;
    return factory(program);
  };
}

void Strategy::resume_program() {
  forget_words();  // clears the intents of the previous call
  if (run_) {
    run_->clear_failure();
    take_signals();
  }
  drop_spare_words();  // trims the intent buffer to those just emitted
}

void Strategy::throw_if_failed() const {
  if (!run_ || run_->is_running()) return;
  throw strategy::ProgramFailed("the program of strategy '" + std::string(name_.text()) +
                                "' failed: " + run_->failure().value_or("its files changed during the run. Start the run again"));
}

// Runs the program on the queued time steps, and emits the intents for its signals.
void Strategy::take_signals() {
  const std::vector<strategy::EvaluatedStep> steps = run_->evaluate();
  if (const auto difference = run_->take_difference(); difference && !diverged_at()) diverged_at_ = *difference;
  const std::int64_t current_step = moment_;
  for (const strategy::EvaluatedStep& step : steps) take_signals(step);
  moment_ = current_step;
}

// Emits one step's intents, exits before entries. A step that the journal already covers is only compared with it. The last
// journaled step is both compared and emitted, because a crash may have lost some of its intents.
void Strategy::take_signals(const strategy::EvaluatedStep& step) {
  moment_ = step.at;
  if (step.at <= quiet_until_) return;
  if (step.at <= recorded_until_) {
    auto signal = step.signals.begin();
    for (std::uint32_t role = 0; role < roles_.size(); ++role)
      compare_with_record(role, step.at, signal != step.signals.end() && signal->role == role ? &*signal++ : nullptr);
    if (step.at < recorded_until_) return;
  }
  for (const bool is_entry_pass : {false, true})
    for (const strategy::ProgramSignal& signal : step.signals) {
      const Role& role = roles_[signal.role];
      if ((signal.direction != 0) == is_entry_pass && signal.direction != role.direction && step.at > role.said_at) say(signal);
    }
}

// Flags a divergence if the replayed signal differs from the journal. With a rate limit, a missing entry is never flagged. The
// limiter has already counted later entries, so it cannot show whether it suppressed this one.
void Strategy::compare_with_record(std::uint32_t role, std::int64_t at, const strategy::ProgramSignal* signal) {
  strategy::Position& position = positions_[role];
  while (const auto earlier = position.pop_recorded_change(at - 1)) position.change(*earlier);
  const auto previous_direction = position.direction;
  const auto recorded = position.pop_recorded_change(at);
  if (recorded) position.change(*recorded);
  if (!run_->is_running() || has_other_bars_ || diverged_at() || (!recorded && at == recorded_until_)) return;
  const int replayed_direction = signal ? signal->direction : previous_direction;
  const bool may_be_suppressed = signal && replayed_direction != previous_direction && position.direction == 0 &&
                                 (!running_ || !has_valid_stop(*signal) || program_->definition.rate_limit.openings > 0);
  if (replayed_direction != position.direction && !may_be_suppressed) diverged_at_ = at;
}

// Emits the intent for a signal. If its entry is not permitted, it only closes the open position.
void Strategy::say(const strategy::ProgramSignal& signal) {
  const bool enters = signal.direction != 0 && permits_entry(signal.role, has_valid_stop(signal));
  if ((!enters && roles_[signal.role].direction == 0) || moment_ <= complete_until_) return;
  StrategyIntent& intent = begin_intent(signal.role, enters ? signal.direction : 0, "program");
  positions_[signal.role].change({moment_, intent.direction.value, false});
  if (enters) intent.stop_loss_ratio = stop_of_signal(signal);
  if (enters && signal.confidence) intent.confidence = strategy::confidence_of(*signal.confidence);
  intent.evidence.clear();
  if (explains_) intent.evidence = signal.evidence;
  ++said_;
}

}  // namespace tally
