// Groups bars into time steps. A step holds the bars of all products that close at the same time.
#include "market/market_data/step_assembler.hpp"

#include <algorithm>
#include <set>

namespace tally::bars {

std::int64_t default_step_wait_ns(std::int64_t bar_length_ns) {
  return std::min(bar_length_ns, std::clamp(bar_length_ns / 12, 2 * ns_per_s, 60 * ns_per_s));
}

StepAssembler::StepAssembler(std::span<const ProductId> products, std::int64_t wait_ns) : wait_ns_(wait_ns) {
  for (const ProductId product : products) series_.try_emplace(product, Series{.rank = series_.size()});
}

void StepAssembler::add(const BarObserved& bar, Time now) {
  Series& series = series_.at(bar.product);
  if (bar.closed_at <= series.newest) return;
  series.newest = bar.closed_at;
  Waiting& step = steps_[bar.closed_at];
  step.bars.push_back(bar);
  step.last_arrival = now;
  ++waiting_bars_;
}

// Steps up to `time` no longer wait for this product.
void StepAssembler::pass(ProductId product, Time time) {
  Time& passed = series_.at(product).passed;
  passed = std::max(passed, time);
}

std::optional<StepAssembler::OpenStep> StepAssembler::oldest() const {
  if (steps_.empty()) return std::nullopt;
  const auto& [closed_at, step] = *steps_.begin();
  return OpenStep{closed_at, std::max(closed_at + wait_ns_, step.last_arrival + std::min(wait_ns_, grace_ns))};
}

bool StepAssembler::awaits(ProductId product) const {
  const Series& series = series_.at(product);
  return !steps_.empty() && std::max({series.newest, series.passed, closed_through_}) < steps_.begin()->first;
}

bool StepAssembler::is_complete() const {
  if (waiting_bars_ > waiting_bars_max) return true;
  return !steps_.empty() && std::ranges::none_of(series_, [this](const auto& series) { return awaits(series.first); });
}

TimeStep StepAssembler::pop() {
  if (steps_.empty()) return {};
  closed_through_ = std::max(closed_through_, steps_.begin()->first);
  TimeStep step = std::move(steps_.begin()->second.bars);
  steps_.erase(steps_.begin());
  waiting_bars_ -= step.size();
  std::ranges::sort(step, {}, [this](const BarObserved& bar) { return series_.at(bar.product).rank; });
  return step;
}

std::vector<TimeStep> time_steps_of(std::vector<BarObserved> bars) {
  std::vector<ProductId> products;
  std::set<ProductId> seen;
  for (const BarObserved& bar : bars)
    if (seen.insert(bar.product).second) products.push_back(bar.product);
  std::ranges::stable_sort(bars, {}, &BarObserved::closed_at);
  StepAssembler assembler(products, 0);
  std::vector<TimeStep> steps;
  for (const BarObserved& bar : bars) {
    if (const auto step = assembler.oldest(); step && step->closed_at < bar.closed_at) steps.push_back(assembler.pop());
    assembler.add(bar, bar.closed_at);
  }
  if (assembler.oldest()) steps.push_back(assembler.pop());
  return steps;
}

}  // namespace tally::bars
