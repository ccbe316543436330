// Warms up a backtest's strategies on the bars before the run, and warns if there were too few. A role is a strategy's
// placeholder for a product, and the anchor is its base timeframe.
#include "app/backtest/inputs/warm_up.hpp"

#include <utility>

#include "app/noun_count.hpp"
#include "files/time_text.hpp"
#include "node/strategies/anchor_builder.hpp"

namespace tally::backtest {

std::vector<std::uint32_t> series_of_roles(const Config& config, const StrategyChoice& choice) {
  std::vector<std::uint32_t> series;
  for (const std::string& role : choice.program->definition.roles)
    if (const auto bound = std::ranges::find(choice.bind, role, &StrategyBinding::role); bound != choice.bind.end())
      series.push_back(static_cast<std::uint32_t>(config.bars_of(bound->product) - config.bars.data()));
  return series;
}

BarCombiner bar_combiner(const Config& config, const StrategyVersionAdopted& version) {
  if (bars::bar_length_of(version.definition.anchor) <= config.timeframe_ns) return {};
  AnchorBuilder builder;
  builder.adopt(version);
  for (const ScheduledFact& scheduled : config.facts)
    if (const auto action = strategy::corporate_action_of(scheduled.fact)) builder.schedule(*action);
  return [builder](const MarketChunk& chunk, std::vector<AnchorBar>& complete) mutable {
    for (const BarObserved& bar : chunk.bars) builder.add_bar(bar, complete);
    if (!chunk.bars.empty()) builder.advance_to(chunk.bars.back().closed_at, complete);
    std::ranges::stable_sort(complete, {}, &AnchorBar::closed_at);
  };
}

void combine_until(const BarCombiner& combine, std::span<const MarketChunk> chunks, Time start, std::vector<AnchorBar>& bars) {
  MarketChunk earlier;
  for (const MarketChunk& chunk : chunks)
    std::ranges::copy_if(chunk.bars, std::back_inserter(earlier.bars),
                         [start](const BarObserved& bar) { return bar.closed_at <= start; });
  combine(earlier, bars);
}

void warm_up_strategy(Strategy& strategy, const std::vector<std::uint32_t>& series_of_role, std::span<const MarketChunk> chunks,
                      Time start) {
  strategy::MarketColumns market;
  for (const MarketChunk& chunk : chunks) {
    const auto end = std::ranges::upper_bound(chunk.bars, start, {}, &BarObserved::closed_at);
    const auto count = static_cast<std::size_t>(end - chunk.bars.begin());
    if (count == 0) return;
    market.read(std::span(chunk.bars).first(count), std::span(chunk.series).first(count),
                end == chunk.bars.end() ? chunk.closes.get() : nullptr);
    strategy.warm_up(market, series_of_role);
  }
}

WarmUpCheck::WarmUpCheck(strategy::ProgramPtr program, std::vector<std::uint32_t> series_of_role, BarCombiner combine)
    : program_(std::move(program)), series_of_role_(std::move(series_of_role)), combine_(std::move(combine)) {
  if (!program_->extensions.program) memory_.emplace(program_);
}

void WarmUpCheck::take(const MarketChunk& chunk, bool in_run) {
  if (ready_at_) return;
  std::vector<AnchorBar> bars;
  bars.reserve(chunk.bars.size());
  if (combine_)
    combine_(chunk, bars);
  else
    read_bars(chunk, series_of_role_, bars);
  for (std::size_t i = 0; i < bars.size() && !ready_at_; ++i) {
    if (memory_) memory_->take(bars[i].role, bars[i].closed_at, bars[i].bar);
    if (i + 1 < bars.size() && bars[i + 1].closed_at == bars[i].closed_at) continue;
    if (evaluate_rules())
      ready_at_ = Time{bars[i].closed_at};
    else
      ++(in_run ? cold_bars_ : bars_before_);
  }
}

// Evaluates every rule, because a crossing has a value only after it has seen two bars.
bool WarmUpCheck::evaluate_rules() {
  if (!memory_) return bars_before_ + cold_bars_ + 1 >= program_->extensions.program->lookback;
  bool all_have_values = true;
  for (const strategy::RoleProgram& role : program_->roles)
    for (const strategy::Routine* rule :
         {&role.long_when, &role.short_when, &role.exit_when, &role.flat_when, &role.stop_loss_ratio})
      if (*rule && !memory_->evaluate(*rule).known) all_have_values = false;
  return all_have_values;
}

std::optional<std::string> WarmUpCheck::warning(bool expects_history) const {
  if (cold_bars_ == 0 || (ready_at_ && !expects_history)) return std::nullopt;
  const std::string name(program_->definition.strategy.text());
  if (!ready_at_ && !memory_)
    return "Strategy '" + name + "' never ran, because its lookback of " +
           noun_count(program_->extensions.program->lookback, "bar") + " is longer than the data, which has " +
           std::to_string(bars_before_ + cold_bars_) + ". Use more bars or a shorter lookback.";
  if (!ready_at_)
    return "The indicators of strategy '" + name + "' never finished their warm-up in " +
           noun_count(bars_before_ + cold_bars_, "bar") + ". Use more bars or shorter indicator periods.";
  return "Too few bars for warm-up: strategy '" + name + "' needs " + noun_count(bars_before_ + cold_bars_, "bar") +
         " before --from, but the data has " + std::to_string(bars_before_) + ". It could not trade before " +
         iso_time(*ready_at_) + ". Add earlier data, or use a later --from.";
}

}  // namespace tally::backtest
