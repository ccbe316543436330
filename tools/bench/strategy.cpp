// Strategies over the benchmark's year of minutes: bars a second through compiled rules, beside the same two sums in a bare loop
// (tools/bench/indicators.cpp has that of indicators alone).
#include "strategy/engine/compile.hpp"
#include "strategy/engine/strategy.hpp"
#include "tools/bench/year.hpp"

namespace {

using namespace tally;
using bench::bare_crossing;
using bench::count_bars;
using bench::year;

const std::vector<AnchorBar>& feed() {
  static const auto all = [] {
    std::vector<AnchorBar> bars;
    const auto price = [](std::int64_t units) { return static_cast<double>(units) / 1e4; };
    for (const auto& bar : year())
      bars.push_back({(bar.at + 60) * ns_per_s,
                      0,
                      {price(bar.open), price(bar.high), price(bar.low), price(bar.close), static_cast<double>(bar.volume)}});
    return bars;
  }();
  return all;
}

StrategyDefinition definition_of(StrategyRules rules, std::vector<StrategyIndicator> indicators) {
  StrategyDefinition definition;
  definition.strategy = SignalSourceId("bench");
  definition.roles = {"main"};
  definition.anchor = "1m";
  definition.timeframes = {"5m", "1h"};
  definition.indicators = std::move(indicators);
  definition.rules = {std::move(rules)};
  return definition;
}

BENCHMARK(bare_crossing)->Unit(benchmark::kMillisecond);

void run(benchmark::State& state, const StrategyDefinition& definition, const StrategyExtensions& extensions = {}) {
  const auto program = strategy::compile(definition, extensions);
  std::size_t intents = 0;
  for (auto _ : state) {
    Strategy strategy(definition.strategy);
    strategy.adopt(strategy.adoption_of(*program, {{"main", ProductId("X")}}));
    for (std::span<const AnchorBar> rest(feed()); !rest.empty();) {
      rest = rest.subspan(strategy.advance(rest));
      intents += strategy.intents().size();
    }
  }
  state.counters["intents"] = static_cast<double>(intents) / static_cast<double>(state.iterations());
  count_bars(state);
}

// As backtests do it, which know the bars to come: 4,096 at once, in columns.
void run_ahead(benchmark::State& state, const StrategyDefinition& definition, const StrategyExtensions& extensions = {}) {
  static const auto bars = [] {
    std::vector<BarObserved> all;
    const auto price = [](std::int64_t units) { return Price::from_units(units * 100'000); };
    for (const auto& bar : year())
      all.push_back({ProductId("X"), price(bar.open), price(bar.high), price(bar.low), price(bar.close),
                     Quantity::whole(bar.volume), Time{bar.at * ns_per_s}, Time{(bar.at + 60) * ns_per_s}});
    return all;
  }();
  constexpr std::size_t at_once = 4'096;
  const auto program = strategy::compile(definition, extensions);
  const std::vector<std::uint32_t> series(at_once), series_of_role(1);
  std::vector<StrategyIntent> said;
  std::size_t intents = 0;
  for (auto _ : state) {
    Strategy strategy(definition.strategy);
    strategy.adopt(strategy.adoption_of(*program, {{"main", ProductId("X")}}));
    strategy::MarketColumns market;
    for (std::span<const BarObserved> rest(bars); !rest.empty(); rest = rest.subspan(std::min(at_once, rest.size()))) {
      const auto chunk = rest.first(std::min(at_once, rest.size()));
      market.read(chunk, std::span(series).first(chunk.size()));
      intents += strategy.foresee(market, series_of_role, said);
    }
  }
  state.counters["intents"] = static_cast<double>(intents) / static_cast<double>(state.iterations());
  count_bars(state);
}

StrategyDefinition crossing() {
  return definition_of({"main", "crosses_above(fast, slow)", "", "crosses_below(fast, slow)", "", "", "", ""},
                       {{"fast", "sma(close, 10)"}, {"slow", "sma(close, 30)"}});
}
StrategyDefinition rsi() { return definition_of({"main", "rsi(14) < 30", "", "rsi(14) > 70", "", "", "", ""}, {}); }
StrategyDefinition pullback() {
  return definition_of({"main", "close > trend and trend > trend[1] and crosses_above(momentum, 30)", "",
                        "momentum > 65 or close < trend", "high - low > 10 * range", "min(0.2, 3 * range / close)", "", ""},
                       {{"trend", "ema(close, 20)@1h"}, {"momentum", "rsi(14)@5m"}, {"range", "atr(14)@5m"}});
}

// Rules with exits must run at no less than half the speed of the same rules without.
StrategyExtensions all_exits() { return {{{"", "0.005", "0.01", "0.004", "120"}}}; }

BENCHMARK_CAPTURE(run, crossing, crossing())->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(run_ahead, crossing, crossing())->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(run, crossing_with_exits, crossing(), all_exits())->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(run_ahead, crossing_with_exits, crossing(), all_exits())->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(run, rsi, rsi())->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(run_ahead, rsi, rsi())->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(run, rsi_with_exits, rsi(), all_exits())->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(run_ahead, rsi_with_exits, rsi(), all_exits())->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(run, pullback, pullback())->Unit(benchmark::kMillisecond);
BENCHMARK_CAPTURE(run_ahead, pullback, pullback())->Unit(benchmark::kMillisecond);

}  // namespace

BENCHMARK_MAIN();
