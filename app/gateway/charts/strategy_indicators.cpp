// Computes a strategy's indicator values for a price chart, with one small compiled program per indicator. Strategies refer to
// their products by role, and are evaluated on bars of their base timeframe (AnchorBar).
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
    : last_close_by_role_(version.definition.roles.size(), INT64_MIN) {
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
      evaluators_.push_back({program, strategy::Memory(program)});
    }
  }
}

void StrategyIndicators::add_bar(const BarObserved& bar, const Visit& visit) {
  std::vector<AnchorBar> base_bars;
  builder_.add_bar(bar, base_bars);
  for (const AnchorBar& anchor : base_bars) add_bar(anchor, visit);
}

void StrategyIndicators::end_history(Time until, const Visit& visit) {
  std::vector<AnchorBar> base_bars;
  builder_.advance_to(until, base_bars);
  builder_.end_history();
  for (const AnchorBar& anchor : base_bars) add_bar(anchor, visit);
}

void StrategyIndicators::add_bar(const AnchorBar& bar, const Visit& visit) {
  const bool late = bar.closed_at < step_close_ns_ || bar.closed_at <= last_close_by_role_[bar.role];
  if (late) return;
  if (bar.closed_at > step_close_ns_ && bars_in_step_ > 0) end_step(visit);
  for (; !splits_.empty() && splits_.begin()->first < bar.closed_at; splits_.erase(splits_.begin()))
    for (Evaluator& evaluator : evaluators_)
      evaluator.memory.split(splits_.begin()->second.first, splits_.begin()->second.second);
  step_close_ns_ = last_close_by_role_[bar.role] = bar.closed_at;
  for (Evaluator& evaluator : evaluators_) evaluator.memory.take(bar.role, bar.closed_at, bar.bar);
  if (++bars_in_step_ == last_close_by_role_.size()) end_step(visit);
}

void StrategyIndicators::end_step(const Visit& visit) {
  bars_in_step_ = 0;
  if (last_close_by_role_[role_] != step_close_ns_) return;
  std::vector<double> values;
  for (Evaluator& evaluator : evaluators_) {
    const strategy::Evaluated result = evaluator.memory.evaluate(evaluator.program->roles[role_].size_hint);
    values.push_back(result.known ? result.value : strategy::unknown);
  }
  visit(Time{step_close_ns_}, values);
}

}  // namespace tally
