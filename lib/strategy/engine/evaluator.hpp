// The interface between a Strategy and a strategy program, which evaluates time steps in place of rules. A role is the strategy's
// placeholder for one product.
//
// An evaluator receives every time step once and in order, including those of the warm-up. It builds the window of `lookback`
// steps itself, and returns no signals until that is full. How the steps are cut into batches must not change the signals.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <stdexcept>

#include "strategy/engine/corporate_action.hpp"
#include "strategy/engine/program.hpp"

namespace tally::strategy {

struct RoleAction {
  std::uint32_t role = 0;
  CorporateAction action;
};

struct TimeStep {
  std::int64_t at = 0;                               // the close of its bars, in ns UTC
  std::vector<std::optional<indicators::Bar>> bars;  // one per role; each number is the double nearest to its decimal
  std::vector<RoleAction> actions;                   // since the previous step; the bars of this step already reflect them
};

// The target direction of one role. A role without a signal keeps its direction.
struct ProgramSignal {
  std::size_t step = 0;  // its index in the batch
  std::uint32_t role = 0;
  int direction = 0;  // -1, 0 or 1
  std::optional<double> stop_loss_ratio{};
  std::optional<double> confidence{};
  std::vector<StrategyReading> evidence{};
};

// An error message, with the traceback if there is one, or nullopt on success. An evaluator that fails is destroyed without
// another call.
using EvaluatorFailure = std::optional<std::string>;

class Evaluator {
 public:
  static constexpr std::size_t batch_max = 1'024;
  static constexpr std::size_t evidence_max = 16;  // values per signal

  virtual ~Evaluator() = default;

  // The first call. `state` is empty, or the result of save() in an evaluator of the same version.
  virtual EvaluatorFailure start(std::string_view state) = 0;
  // The interpreter and packages, such as "python 3.11.2, pandas 1.5.3". It is known after start().
  virtual std::string runtime() const = 0;
  // Appends the signals in the order of the steps, at most one per step and role.
  virtual EvaluatorFailure evaluate(std::span<const TimeStep> steps, std::vector<ProgramSignal>& signals) = 0;
  // Everything that start() needs to continue after the last step: the program's own state and the window.
  virtual EvaluatorFailure save(std::string& state) = 0;
  // Whether the steps since the last save() took so long that a restart should not have to repeat them.
  virtual bool is_slow_to_replay() const { return false; }
};

// Creates an evaluator for `program.extensions.program` without starting it. It returns null for a version whose code no longer
// exists. The time steps of such a version are skipped, and the journal remains the record of its signals.
using EvaluatorFactory = std::function<std::unique_ptr<Evaluator>(const Program& program)>;

struct ProgramFailed : std::runtime_error {
  using std::runtime_error::runtime_error;
};

}  // namespace tally::strategy
