// Feeds time steps in batches to an external strategy program. After a failure, it restarts the program from its saved state,
// replays the steps since then, and compares digests of their signals to detect nondeterminism.
#include "strategy/engine/program_run.hpp"

#include <algorithm>
#include <bit>

namespace tally::strategy {
namespace {

std::uint64_t digest_of(const EvaluatedStep& step) {
  std::uint64_t digest = 0xCBF29CE484222325ULL;
  const auto add = [&](std::uint64_t value) { digest = std::rotl((digest ^ value) * 0x100000001B3ULL, 29); };
  for (const ProgramSignal& signal : step.signals) {
    add(signal.role);
    add(static_cast<std::uint64_t>(signal.direction));
    add(std::bit_cast<std::uint64_t>(signal.stop_loss_ratio.value_or(0)));
  }
  return digest;
}

// Sorts the signals into their steps, by role.
EvaluatorFailure sort_signals(std::vector<ProgramSignal> signals, std::size_t roles, std::span<EvaluatedStep> steps) {
  for (ProgramSignal& signal : signals) {
    if (signal.step >= steps.size()) return "it returned a signal for a time step that it did not receive";
    if (signal.role >= roles) return "it returned a signal for an unknown role";
    if (signal.direction < -1 || signal.direction > 1) return "it returned a direction other than -1, 0 and 1";
    if (signal.evidence.size() > Evaluator::evidence_max)
      return "it returned more than " + std::to_string(Evaluator::evidence_max) + " values of evidence for one signal";
    steps[signal.step].signals.push_back(std::move(signal));
  }
  for (EvaluatedStep& step : steps) {
    std::ranges::sort(step.signals, {}, &ProgramSignal::role);
    if (std::ranges::adjacent_find(step.signals, {}, &ProgramSignal::role) != step.signals.end())
      return "it returned two signals for one role in one time step";
  }
  return std::nullopt;
}

template <class Step, class Visitor>
void visit_step(Step& step, Visitor& visit, const Program& program) {
  visit(step.at);
  if constexpr (Visitor::reads) step.bars.assign(program.roles.size(), std::nullopt);
  for (auto& bar : step.bars) {
    bool present = bar.has_value();
    visit(present);
    if (!present) continue;
    if constexpr (Visitor::reads) bar.emplace();
    visit(bar->open, bar->high, bar->low, bar->close, bar->volume);
  }
  indicators::visit_list(step.actions, visit, [&](auto& one) {
    std::string product(one.action.product.text());
    visit(one.role, product, one.action.at.ns, one.action.new_shares, one.action.old_shares, one.action.dividend);
    if constexpr (Visitor::reads) one.action.product = ProductId(product);
  });
}

}  // namespace

ProgramRun::ProgramRun(ProgramPtr program, EvaluatorFactory factory)
    : program_(std::move(program)),
      factory_(std::move(factory)),
      batch_size_(std::clamp<std::size_t>(65'536 / program_->roles.size(), 1, Evaluator::batch_max)) {
  current_step_.bars.resize(program_->roles.size());
}

void ProgramRun::end_step(std::int64_t at) {
  current_step_.at = at;
  steps_.push_back(std::exchange(current_step_, {}));
  current_step_.bars.resize(program_->roles.size());
  if (waiting() * current_step_.bars.size() <= waiting_bars_max) return;
  const auto oldest = steps_.begin() + static_cast<std::ptrdiff_t>(digests_.size());
  steps_.erase(oldest, oldest + static_cast<std::ptrdiff_t>(waiting() / 2));
}

bool ProgramRun::record_outcome(EvaluatorFailure failure) {
  if (failure) evaluator_.reset();
  failure_ = std::move(failure);
  return !failure_;
}

bool ProgramRun::run_batch(std::size_t from, std::size_t until, std::vector<EvaluatedStep>& evaluated) {
  std::vector<ProgramSignal> signals;
  if (!record_outcome(evaluator_->evaluate(std::span(steps_).subspan(from, until - from), signals))) return false;
  const std::size_t before = evaluated.size();
  for (std::size_t i = from; i < until; ++i) evaluated.push_back({steps_[i].at, {}});
  if (record_outcome(sort_signals(std::move(signals), program_->roles.size(), std::span(evaluated).subspan(before)))) return true;
  evaluated.resize(before);
  return false;
}

bool ProgramRun::start() {
  evaluator_ = factory_(*program_);
  if (!evaluator_ || !record_outcome(evaluator_->start(saved_state_))) return false;
  std::vector<EvaluatedStep> replayed;
  for (std::size_t from = 0; from < digests_.size(); from += batch_size_)
    if (!run_batch(from, std::min(from + batch_size_, digests_.size()), replayed)) return false;
  for (std::size_t i = 0; i < replayed.size(); ++i) {
    const std::uint64_t digest = digest_of(replayed[i]);
    if (std::exchange(digests_[i], digest) != digest && !diverged_at_) diverged_at_ = replayed[i].at;
  }
  return true;
}

bool ProgramRun::save() {
  std::string state;
  if (!record_outcome(evaluator_->save(state))) return false;
  saved_state_ = std::move(state);
  steps_.erase(steps_.begin(), steps_.begin() + static_cast<std::ptrdiff_t>(digests_.size()));
  digests_.clear();
  return true;
}

// The state is saved before a batch and not after it, so that a restart always has steps to compare.
std::vector<EvaluatedStep> ProgramRun::evaluate() {
  std::vector<EvaluatedStep> evaluated;
  if (failure_) return evaluated;
  if (!evaluator_ && !start()) {
    if (failure_) return evaluated;
    // The version's code no longer exists, so its steps have no signals.
    for (std::size_t i = digests_.size(); i < steps_.size(); ++i) evaluated.push_back({steps_[i].at, {}});
    steps_.resize(digests_.size());
  }
  while (waiting() > 0) {
    if ((digests_.size() >= save_every || evaluator_->is_slow_to_replay()) && !save()) break;
    const std::size_t before = evaluated.size();
    if (!run_batch(digests_.size(), digests_.size() + std::min(batch_size_, waiting()), evaluated)) break;
    for (std::size_t i = before; i < evaluated.size(); ++i) digests_.push_back(digest_of(evaluated[i]));
  }
  return evaluated;
}

void ProgramRun::write_state(indicators::StateWriter& out) const {
  out(saved_state_);
  indicators::visit_list(steps_, out, [&](const TimeStep& step) { visit_step(step, out, *program_); });
  indicators::visit_list(digests_, out, [&](std::uint64_t digest) { out(digest); });
  visit_step(current_step_, out, *program_);
}

void ProgramRun::read_state(indicators::StateReader& in) {
  evaluator_.reset();
  in(saved_state_);
  indicators::visit_list(steps_, in, [&](TimeStep& step) { visit_step(step, in, *program_); });
  indicators::visit_list(digests_, in, [&](std::uint64_t& digest) { in(digest); });
  visit_step(current_step_, in, *program_);
  if (digests_.size() > steps_.size()) throw indicators::StateError("the saved state of the strategy program is damaged");
}

}  // namespace tally::strategy
