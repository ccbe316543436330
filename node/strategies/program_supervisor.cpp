// Restarts a strategy's external program with exponential back-off, and raises alerts if it fails or is not deterministic.
#include "node/strategies/program_supervisor.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "files/time_text.hpp"
#include "messages/codes.hpp"

namespace tally {

std::vector<StrategyIntent> ProgramSupervisor::supervise(Strategy& strategy, std::int64_t now_ms) {
  if (std::exchange(version_, strategy.version()) != strategy.version()) restart_at_ms_.reset(), pause_ms_ = 0;
  const strategy::ProgramRun* const run = strategy.program_run();
  std::vector<StrategyIntent> intents;
  if (run && !run->is_running() && (restart_at_ms_ ? *restart_at_ms_ <= now_ms || now_ms < failed_at_ms_ : !run->failure())) {
    restart_at_ms_.reset();
    strategy.resume_program();
    intents = strategy.intents();
  }
  if (run && !run->is_running()) {
    if (!restart_at_ms_) note_failure(strategy, now_ms);
  } else if (!std::exchange(failure_, {}).empty()) {
    alert(strategy, Code::STRATEGY_RECOVERED, Severity::info, "the strategy is running again");
  }
  note_divergence(strategy);
  return intents;
}

// Only the first of a series of failures raises an alert.
void ProgramSupervisor::note_failure(const Strategy& strategy, std::int64_t now_ms) {
  constexpr std::size_t reason_max = 2'000;  // the end of a traceback is the useful part
  const bool is_first = failure_.empty();
  if (is_first && now_ms - failed_at_ms_ > pause_ms_ + longest_pause_ms) pause_ms_ = 0;
  pause_ms_ = std::clamp(2 * pause_ms_, first_pause_ms, longest_pause_ms);
  failed_at_ms_ = now_ms;
  restart_at_ms_ = now_ms + pause_ms_;
  std::string reason = strategy.program_run()->failure().value_or(
      "its files differ from those of the running version. Restore them, or run tally strategy reload");
  if (reason.size() > reason_max)
    reason = "..." + reason.substr(std::min(reason.size(), reason.find_first_of(" \n", reason.size() - reason_max)));
  failure_ =
      "the strategy's program is not running, so no signal will exit its positions. It is restarted automatically. To close "
      "them now, run tally flatten --source " +
      std::string(strategy.program()->definition.strategy.text()) + ". Cause: " + reason;
  if (is_first)
    alert(strategy, Code::STRATEGY_FAILED, Severity::critical, failure_);
  else
    spdlog::warn("strategy {}: {}", strategy.program()->definition.strategy.text(), failure_);
}

void ProgramSupervisor::note_divergence(const Strategy& strategy) {
  const auto at = strategy.diverged_at();
  if (!at) return divergence_.clear();
  if (!divergence_.empty()) return;
  divergence_ = "after a restart, the strategy's program gave other signals than before, first for the time step " +
                iso_time(*at) +
                ". Its entries are disabled, and its exits still work. Find the cause with tally strategy check. Then load a new "
                "version, or run tally strategy switch " +
                std::string(strategy.program()->definition.strategy.text()) + " on";
  alert(strategy, Code::STRATEGY_DIVERGED, Severity::critical, divergence_);
}

void ProgramSupervisor::alert(const Strategy& strategy, Code rule, Severity severity, const std::string& text) {
  alert(strategy.program()->definition.strategy, rule, severity, text);
}

void ProgramSupervisor::alert(SignalSourceId strategy, Code rule, Severity severity, const std::string& text) {
  const std::string name(strategy.text());
  spdlog::warn("strategy {}: {}", name, text);
  std::erase_if(alerts_, [&](const AlertTriggered& older) { return older.rule == rule; });
  alerts_.push_back({rule, severity, name, text, {}});
}

std::vector<std::string> ProgramSupervisor::problems() const {
  std::vector<std::string> all;
  for (const std::string* problem : {&failure_, &divergence_})
    if (!problem->empty()) all.push_back(*problem);
  return all;
}

}  // namespace tally
