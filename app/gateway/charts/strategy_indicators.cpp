// Computes a strategy's indicator values for a price chart, with one small compiled program (a probe) per indicator. A role is
// the strategy's name for one of its products. An anchor bar is a bar of the strategy's base timeframe.
#include "app/gateway/charts/strategy_indicators.hpp"

#include <algorithm>

#include "node/core/failure.hpp"
#include "strategy/engine/compile.hpp"

namespace tally {
namespace {

// The rule engine computes only expressions that a rule uses. The indicator is therefore compiled as the size hint of a dummy
// rule.
strategy::ProgramPtr indicator_program(const StrategyVersionAdopted& version, const std::string& role, const std::string& name) {
  StrategyDefinition definition = version.definition;
  definition.rules = {{role, "close > 0", "", "", "", "", name, ""}};
  StrategyExtensions extensions;
  if (version.extensions) extensions.calendar = version.extensions->calendar;
  try {
    const strategy::ProgramPtr program = strategy::compile(definition, extensions);
    return program->reads_positions ? nullptr : program;
  } catch (const strategy::Mistakes&) {  // the indicator is a boolean condition, not a number
    return nullptr;
  }
}

}  // namespace

StrategyIndicators::StrategyIndicators(const StrategyVersionAdopted& version, ProductId product,
                                       const std::map<ProductId, SplitHistory>& splits)
    : last_bars_(version.definition.roles.size(), INT64_MIN) {
  const std::vector<std::string>& roles = version.definition.roles;
  const std::int64_t half_bar = std::min(bars::bar_length_of(version.definition.anchor), ns_per_day) / 2;
  std::optional<std::uint32_t> product_role;
  for (const StrategyBinding& bound : version.bindings) {
    const auto role = static_cast<std::uint32_t>(std::ranges::find(roles, bound.role) - roles.begin());
    if (role == roles.size()) continue;
    if (!product_role && bound.product == product) product_role = role;
    if (const auto history = splits.find(bound.product); history != splits.end())
      for (const BookedSplit& split : history->second)
        splits_.emplace(split.effective_at.ns + half_bar, std::pair(role, indicators::Scale{split.old_shares, split.new_shares}));
  }
  if (!product_role)
    throw BadRequest("strategy '" + std::string(version.strategy.text()) + "' does not read " + std::string(product.text()) +
                     ". Choose one of its products, or remove the parameter 'strategy'");
  role_ = *product_role;
  builder_.adopt(version);
  for (const StrategyIndicator& indicator : version.definition.indicators) {
    if (names_.size() == count_max) break;
    if (const strategy::ProgramPtr program = indicator_program(version, roles[role_], indicator.name)) {
      names_.push_back(indicator.name);
      probes_.push_back({program, strategy::Memory(program)});
    }
  }
}

void StrategyIndicators::take(const BarObserved& bar, const Visit& visit) {
  std::vector<AnchorBar> anchors;
  builder_.take(bar, anchors);
  for (const AnchorBar& anchor : anchors) take(anchor, visit);
}

void StrategyIndicators::end_history(Time until, const Visit& visit) {
  std::vector<AnchorBar> anchors;
  builder_.pass(until, anchors);
  builder_.end_history();
  for (const AnchorBar& anchor : anchors) take(anchor, visit);
}

void StrategyIndicators::take(const AnchorBar& bar, const Visit& visit) {
  const bool late = bar.closed_at < step_ || bar.closed_at <= last_bars_[bar.role];
  if (late) return;
  if (bar.closed_at > step_ && bars_in_step_ > 0) end_step(visit);
  for (; !splits_.empty() && splits_.begin()->first < bar.closed_at; splits_.erase(splits_.begin()))
    for (Probe& probe : probes_) probe.memory.split(splits_.begin()->second.first, splits_.begin()->second.second);
  step_ = last_bars_[bar.role] = bar.closed_at;
  for (Probe& probe : probes_) probe.memory.take(bar.role, bar.closed_at, bar.bar);
  if (++bars_in_step_ == last_bars_.size()) end_step(visit);
}

void StrategyIndicators::end_step(const Visit& visit) {
  bars_in_step_ = 0;
  if (last_bars_[role_] != step_) return;
  std::vector<double> values;
  for (Probe& probe : probes_) {
    const strategy::Evaluated result = probe.memory.evaluate(probe.program->roles[role_].size_hint);
    values.push_back(result.known ? result.value : strategy::unknown);
  }
  visit(Time{step_}, values);
}

}  // namespace tally
