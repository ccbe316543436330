// Computes how much history a strategy needs for its warm-up, and whether it got enough. `needed` is the minimum number of bars,
// and `wanted` the preferred number. The anchor is the strategy's base timeframe, and a `coarser` stream is a higher one.
#include "node/strategies/warm_up_bars.hpp"

#include <algorithm>

#include "strategy/engine/compile.hpp"

namespace tally {
namespace {

std::int64_t bounded_span(double span_ns, const strategy::Program& program) {
  constexpr double longest_ns = 40.0 * 365 * ns_per_day;
  const double bars_per_role = static_cast<double>(warm_up_bars_max) / static_cast<double>(program.roles.size());
  return static_cast<std::int64_t>(std::min({span_ns, bars_per_role * static_cast<double>(program.anchor_ns), longest_ns}));
}

}  // namespace

std::int64_t warm_up_span(const strategy::Program& program, WarmUpDepth depth) {
  constexpr double optional_bars_max = 100'000;  // in the base timeframe. A long download delays the first signal
  double span = 0;
  for (const strategy::HistoryNeed& need : strategy::history_needs(program)) {
    const strategy::Stream& stream = program.streams[need.stream];
    if (need.wanted <= 1 && !stream.coarser) continue;
    const auto length = static_cast<double>(bars::bar_length_of(stream.timeframe));
    const auto span_of_bars = [&](std::uint64_t count) { return static_cast<double>(count + 2) * length; };  // two are partial
    span = std::max(span, span_of_bars(need.needed));
    if (depth == WarmUpDepth::wanted)
      span = std::max(span, std::min(span_of_bars(need.wanted), optional_bars_max * static_cast<double>(program.anchor_ns)));
  }
  return bounded_span(span, program);
}

WarmUpRequest warm_up_request(const StrategyVersionAdopted& version, std::optional<Time> oldest_entry) {
  const strategy::ProgramPtr program = strategy::compile(version);
  WarmUpRequest request{.anchor = version.definition.anchor, .until = version.after, .span_ns = warm_up_span(*program)};
  request.key = std::to_string(version.version) + ' ' + request.anchor + ' ' + std::to_string(request.span_ns);
  for (const StrategyBinding& bound : version.bindings)
    if (std::ranges::count(version.definition.roles, bound.role) > 0) request.products.insert(bound.product);
  for (const ProductId product : request.products) request.key.append(" ").append(product.text());
  if (oldest_entry && *oldest_entry <= version.after && program->tracks_positions)
    request.span_ns =
        bounded_span(static_cast<double>(request.span_ns + (version.after - *oldest_entry) + program->anchor_ns), *program);
  return request;
}

std::vector<AnchorBar> WarmUpBars::anchors(const StrategyVersionAdopted& version, AnchorBuilder& builder) const {
  std::vector<AnchorBar> complete = combined;
  builder.adopt(version);
  for (const BarObserved& bar : bars) builder.add_bar(bar, complete);
  builder.advance_to(version.after, complete);
  builder.end_history();
  std::ranges::stable_sort(complete, {}, &AnchorBar::closed_at);
  return complete;
}

std::uint64_t count_time_steps(std::span<const AnchorBar> bars) {
  std::uint64_t steps = 0;
  for (std::size_t i = 0; i < bars.size(); ++i) steps += i == 0 || bars[i].closed_at != bars[i - 1].closed_at ? 1 : 0;
  return steps;
}

std::optional<WarmUpShortfall> warm_up_shortfall(const Strategy& strategy, std::span<const strategy::HistoryNeed> needs,
                                                 std::uint64_t steps) {
  const strategy::Program& program = *strategy.program();
  std::optional<WarmUpShortfall> worst;
  for (const strategy::HistoryNeed& need : needs) {
    const strategy::Stream& stream = program.streams[need.stream];
    const std::uint64_t bars = strategy.program_run() ? steps : strategy.bars_in(need.stream);
    const bool next_bar_suffices = bars + (stream.coarser ? 0 : 1) >= need.needed;
    if (next_bar_suffices || (worst && bars * worst->needed >= worst->bars * need.needed)) continue;
    worst = WarmUpShortfall{bars, need.needed, std::to_string(bars) + " of " + std::to_string(need.needed) + " bars"};
    if (stream.coarser) worst->text += " of " + stream.timeframe;
    if (program.roles.size() > 1 && !strategy.program_run())
      worst->text.append(" in ").append(strategy.product(stream.role).text());
  }
  return worst;
}

}  // namespace tally
