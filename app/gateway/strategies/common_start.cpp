// Finds a common start time for backtests that compare versions of a strategy: the first time at which every version has enough
// bars for its warm-up. A strategy's `anchor` is its base timeframe.
#include "app/gateway/strategies/common_start.hpp"

#include "actors/host/live/time_authority.hpp"
#include "app/gateway/runs/bar_export.hpp"
#include "app/gateway/strategies/price_files.hpp"
#include "node/strategies/warm_up_bars.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds common_start_timeout{25};

WarmUpNeeds warm_up_needs(const strategy::Program& program) {
  WarmUpNeeds needs{{program.definition.anchor, 0}};
  for (const strategy::HistoryNeed& need : strategy::history_needs(program)) {
    const strategy::Stream& stream = program.streams[need.stream];
    const bool counts_own_bar = !stream.coarser && need.needed > 0;
    needs[stream.timeframe] = std::max(needs[stream.timeframe], need.needed - (counts_own_bar ? 1 : 0));
  }
  return needs;
}

BarExport bars_of_version(const ConfigSnapshot& config, const CompiledDraft& version, const BacktestScope& scope) {
  const StrategyDefinition& definition = version.program->definition;
  BarExport plan{config.account(), definition.anchor, definition.zone, scope.from, scope.until.value_or(Time{INT64_MAX})};
  if (scope.recorded) {
    plan.until = std::min(plan.until, scope.recorded->until);
    plan.warm_up_ns = warm_up_span(*version.program);
  }
  const auto& files = config.profile().price_files;
  for (const StrategyBinding& bound : version.setting.bind) {
    ExportedSeries series{bound.product};
    if (!scope.recorded) {
      if (!files.contains(bound.product)) continue;  // the backtest reports the missing file later
      series.source = config.path_of(files.at(bound.product)).string();
      series.source_bar_ns = bars::bar_length_of(price_file_summary(config, bound.product).timeframe);
    } else if (version.setting.history.contains(bound.product)) {
      series.history = config.path_of(version.setting.history.at(bound.product)).string();
    }
    plan.series.push_back(std::move(series));
  }
  return plan;
}

}  // namespace

std::optional<Time> common_start(const ConfigSnapshot& config, const DataDirectory& data, const BacktestScope& scope,
                                 std::initializer_list<const CompiledDraft*> versions) {
  static std::mutex running;  // one request at a time, so that signals always find a free worker
  const std::unique_lock lock(running, std::try_to_lock);
  if (!lock) throw TryAgain("another comparison is being prepared. Try again in a moment");
  const auto deadline = std::chrono::steady_clock::now() + common_start_timeout;
  const auto is_late = [deadline] { return std::chrono::steady_clock::now() > deadline; };
  std::optional<Time> start = scope.from;
  for (const CompiledDraft* version : versions)
    if (const BarExport plan = bars_of_version(config, *version, scope); !plan.series.empty())
      start = std::max(start, warm_up_end(plan, warm_up_needs(*version->program), data.path, is_late));
  if (is_late())
    throw TryAgain("the bars for the warm-up took too long to load. Check the broker's connection, or use price files");
  return start;
}

}  // namespace tally
