// Checks that a strategy program is deterministic, by running it several times in ways that must not change its signals.
#include "node/strategies/programs/determinism.hpp"

#include <algorithm>
#include <cmath>
#include <random>

#include "files/time_text.hpp"
#include "node/strategies/programs/child_evaluator.hpp"

namespace tally {
namespace {

using strategy::ProgramSignal;
using strategy::TimeStep;

constexpr std::size_t synthetic_steps = 500;

std::vector<TimeStep> time_steps_of(const strategy::Program& program, std::span<const AnchorBar> bars) {
  std::vector<TimeStep> steps;
  for (const AnchorBar& bar : bars) {
    if (steps.empty() || steps.back().at < bar.closed_at) {
      if (steps.size() == program.extensions.program->lookback + determinism_steps_max) break;
      steps.push_back({bar.closed_at, std::vector<std::optional<indicators::Bar>>(program.definition.roles.size()), {}});
    }
    steps.back().bars.at(bar.role) = bar.bar;
  }
  return steps;
}

// Replaces the bars from the step `from` on with a random walk in whole cents.
void randomize_bars(std::vector<TimeStep>& steps, std::size_t from, std::uint32_t seed) {
  std::mt19937 random(seed);
  for (std::size_t role = 0; role < steps.front().bars.size(); ++role) {
    double price = 100;
    for (TimeStep& step : std::span(steps).subspan(from)) {
      const double open = price;
      price = std::max(1.0, std::round(open * (9'800 + static_cast<double>(random() % 401)) / 100) / 100);
      step.bars[role] = {open, std::max(open, price), std::min(open, price), price, static_cast<double>(1 + random() % 1'000)};
    }
  }
}

std::vector<TimeStep> synthetic_time_steps(const strategy::Program& program) {
  const Time start = time_of_iso("2024-01-01T00:00:00Z");
  std::vector<TimeStep> steps(program.extensions.program->lookback + synthetic_steps);
  // A window of monthly bars must not leave the range of Time.
  const std::int64_t interval = std::min(program.anchor_ns, 200 * 365 * ns_per_day / std::ssize(steps));
  for (std::size_t at = 0; at < steps.size(); ++at) {
    steps[at].at = start.ns + static_cast<std::int64_t>(at) * interval;
    steps[at].bars.resize(program.definition.roles.size());
  }
  randomize_bars(steps, 0, 1);
  return steps;
}

struct CheckRun {
  const char* name;
  const char* remedy;
  std::size_t batch = strategy::Evaluator::batch_max;
  std::size_t restart_at = 0;  // 0: never
  bool audit = false;
};

// Throws strategy::ProgramFailed. ProgramSignal::step counts from the first of all steps.
std::vector<ProgramSignal> signals_of_run(const strategy::Program& program, std::span<const TimeStep> steps, const CheckRun& run,
                                          std::string& runtime) {
  const auto require = [](const strategy::EvaluatorFailure& failure) {
    if (failure) throw strategy::ProgramFailed(*failure);
  };
  auto evaluator = make_checking_evaluator(program, run.audit);
  require(evaluator->start(""));
  runtime = evaluator->runtime();
  std::vector<ProgramSignal> signals;
  for (std::size_t from = 0, until = 0; from < steps.size(); from = until) {
    until = std::min(from + run.batch, from < run.restart_at ? run.restart_at : steps.size());
    const std::size_t first_new = signals.size();
    require(evaluator->evaluate(steps.subspan(from, until - from), signals));
    for (ProgramSignal& signal : std::span(signals).subspan(first_new)) signal.step += from;
    if (until != run.restart_at) continue;
    std::string state;
    require(evaluator->save(state));
    evaluator = make_checking_evaluator(program, run.audit);
    require(evaluator->start(state));
  }
  return signals;
}

bool is_same_signal(const ProgramSignal& a, const ProgramSignal& b) {
  const auto same_number = [](std::optional<double> x, std::optional<double> y) {
    return x == y || (x && y && std::isnan(*x) && std::isnan(*y));
  };
  const auto same_reading = [](const StrategyReading& x, const StrategyReading& y) {
    return x.name == y.name && x.value == y.value;
  };
  return a.step == b.step && a.role == b.role && a.direction == b.direction &&
         same_number(a.stop_loss_ratio, b.stop_loss_ratio) && same_number(a.confidence, b.confidence) &&
         std::ranges::equal(a.evidence, b.evidence, same_reading);
}

// The first step with different signals; `none` if there is no difference.
std::size_t first_differing_step(const std::vector<ProgramSignal>& a, const std::vector<ProgramSignal>& b, std::size_t none) {
  const auto [in_a, in_b] = std::ranges::mismatch(a, b, is_same_signal);
  return std::min(in_a == a.end() ? none : in_a->step, in_b == b.end() ? none : in_b->step);
}

}  // namespace

DeterminismReport check_determinism(const strategy::Program& program, std::span<const AnchorBar> bars) {
  const std::vector<TimeStep> steps = bars.empty() ? synthetic_time_steps(program) : time_steps_of(program, bars);
  const std::size_t lookback = program.extensions.program->lookback;
  DeterminismReport report{steps.size(), 0, "", ""};
  if (steps.size() < lookback + 2) {
    report.problem = "the bars have " + std::to_string(steps.size()) + " time steps, and the check needs at least " +
                     std::to_string(lookback + 2) + ". Use a longer file";
    return report;
  }
  const std::size_t middle = (lookback + steps.size()) / 2;
  std::vector<TimeStep> other_future = steps;
  randomize_bars(other_future, middle, 2);
  constexpr std::size_t all = strategy::Evaluator::batch_max;
  const std::array<CheckRun, 5> runs{{
      {"a second run", "Do not use the clock, unseeded random numbers or files that change", all, 0, true},
      {"a run with one time step per request", "Use only the window and the state", 1},
      {"a run with seven time steps per request", "Use only the window and the state", 7},
      {"a run with a restart", "Keep everything that the program remembers in `state`, as plain JSON values", all, middle},
      {"a run with different later bars", "The program must not look ahead"},
  }};
  try {
    const std::vector<ProgramSignal> expected = signals_of_run(program, steps, {"", ""}, report.runtime);
    report.signals = expected.size();
    for (const CheckRun& run : runs) {
      const bool changes_future = &run == &runs.back();
      const std::size_t compared = changes_future ? middle : steps.size();
      const auto signals = signals_of_run(program, changes_future ? other_future : steps, run, report.runtime);
      const std::size_t step = first_differing_step(expected, signals, compared);
      if (step >= compared) continue;
      report.problem = "the program is not deterministic: " + std::string(run.name) + " gave different signals at " +
                       iso_time(Time{steps[step].at}) + ". " + run.remedy;
      break;
    }
  } catch (const strategy::ProgramFailed& failed) {
    report.problem = failed.what();
  }
  return report;
}

}  // namespace tally
