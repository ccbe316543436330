// Supervisor of a strategy program. It holds the last saved state, the time steps since then, and the running evaluator.
//
// After a failure or a restore, a new evaluator starts from the saved state and replays the steps that were already evaluated.
// Their signals are compared with the earlier ones and not returned again. A batch that fails returns no signal at all.
#pragma once

#include "strategy/engine/evaluator.hpp"
#include "strategy/indicators/state.hpp"

namespace tally::strategy {

struct EvaluatedStep {
  std::int64_t at = 0;
  std::vector<ProgramSignal> signals;  // by role
};

class ProgramRun {
 public:
  static constexpr std::size_t save_every = 256;            // time steps
  static constexpr std::size_t waiting_bars_max = 500'000;  // beyond this, the oldest waiting steps are dropped

  ProgramRun(ProgramPtr program, EvaluatorFactory factory);

  // add() collects the current time step, and end_step() queues it for evaluation.
  void add(std::uint32_t role, const indicators::Bar& bar) { current_step_.bars[role] = bar; }
  void add(const RoleAction& action) { current_step_.actions.push_back(action); }
  void end_step(std::int64_t at);

  std::size_t waiting() const { return steps_.size() - digests_.size(); }
  // The total number of time steps, or nullopt once the program has saved its state.
  std::optional<std::size_t> steps() const { return saved_state_.empty() ? std::optional(steps_.size()) : std::nullopt; }
  bool has_full_batch() const { return waiting() >= batch_size_; }
  // Evaluates the waiting steps, unless there is a failure. Starts the program if necessary.
  std::vector<EvaluatedStep> evaluate();
  void clear_failure() { failure_.reset(); }

  const EvaluatorFailure& failure() const { return failure_; }
  bool is_running() const { return evaluator_ != nullptr; }
  std::string runtime() const { return evaluator_ ? evaluator_->runtime() : std::string(); }
  // Returns and clears the time of the first step whose replay produced different signals.
  std::optional<std::int64_t> take_difference() { return std::exchange(diverged_at_, std::nullopt); }

  void write_state(indicators::StateWriter& out) const;
  void read_state(indicators::StateReader& in);

 private:
  bool start();
  bool save();
  bool record_outcome(EvaluatorFailure failure);
  bool run_batch(std::size_t from, std::size_t until, std::vector<EvaluatedStep>& evaluated);

  ProgramPtr program_;
  EvaluatorFactory factory_;
  std::size_t batch_size_;
  std::unique_ptr<Evaluator> evaluator_;
  std::string saved_state_;
  std::vector<TimeStep> steps_;         // since the saved state
  std::vector<std::uint64_t> digests_;  // a hash of the signals of each evaluated step in steps_
  TimeStep current_step_;
  EvaluatorFailure failure_;
  std::optional<std::int64_t> diverged_at_;
};

}  // namespace tally::strategy
