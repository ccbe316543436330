// Indicators over the benchmark's year of minutes: bars a second of each kind behind its virtual call, of the same over columns, and
// of the concrete classes without one, beside two bare sums in the same run.
#include "strategy/indicators/moving_average.hpp"
#include "strategy/indicators/spec.hpp"
#include "tools/bench/year.hpp"

namespace {

using namespace tally::indicators;
using tally::bench::bare_crossing;
using tally::bench::count_bars;
using tally::bench::year;

const std::vector<Bar>& year_in_doubles() {
  static const auto all = [] {
    std::vector<Bar> bars;
    const auto price = [](std::int64_t units) { return static_cast<double>(units) / 1e4; };
    for (const auto& bar : year())
      bars.push_back({price(bar.open), price(bar.high), price(bar.low), price(bar.close), static_cast<double>(bar.volume)});
    return bars;
  }();
  return all;
}

BENCHMARK(bare_crossing)->Unit(benchmark::kMillisecond);

void exact_crossing(benchmark::State& state) {
  for (auto _ : state) {
    ExactSma fast(10), slow(30);
    int crossings = 0;
    bool above = false;
    for (const auto& bar : year()) {
      fast.update(bar.close);
      slow.update(bar.close);
      const bool now = fast.compare(slow) > 0;
      crossings += above != now;
      above = now;
    }
    benchmark::DoNotOptimize(crossings);
  }
  count_bars(state);
}
BENCHMARK(exact_crossing)->Unit(benchmark::kMillisecond);

void ema_without_virtual_call(benchmark::State& state) {
  for (auto _ : state) {
    Ema ema(30);
    for (const Bar& bar : year_in_doubles()) ema.update(bar.close);
    benchmark::DoNotOptimize(ema.value());
  }
  count_bars(state);
}
BENCHMARK(ema_without_virtual_call)->Unit(benchmark::kMillisecond);

void by_spec(benchmark::State& state, const Spec& spec) {
  for (auto _ : state) {
    const auto indicator = spec.make();
    double last = 0;
    for (const Bar& bar : year_in_doubles()) {
      indicator->update(bar);
      if (!indicator->values().empty()) last = indicator->values().front();
    }
    benchmark::DoNotOptimize(last);
  }
  count_bars(state);
}

// The same, many bars at once.
void by_column(benchmark::State& state, const Spec& spec) {
  static const auto columns = [] {
    std::array<std::vector<double>, 5> all;
    for (const Bar& bar : year_in_doubles()) {
      const std::array values{bar.open, bar.high, bar.low, bar.close, bar.volume};
      for (std::size_t i = 0; i < all.size(); ++i) all[i].push_back(values[i]);
    }
    return all;
  }();
  const BarColumns bars{columns[0].data(), columns[1].data(), columns[2].data(), columns[3].data(), columns[4].data()};
  constexpr std::size_t at_once = 128;
  std::array<std::array<double, at_once>, Indicator::values_max> out;
  for (auto _ : state) {
    const auto indicator = spec.make();
    for (std::size_t from = 0; from < year().size(); from += at_once)
      indicator->update(bars.from(from), std::min(at_once, year().size() - from), {out[0].data(), out[1].data(), out[2].data()});
    benchmark::DoNotOptimize(out);
  }
  count_bars(state);
}

}  // namespace

int main(int argc, char** argv) {
  for (const Kind& kind : kinds()) {
    const Spec spec = Spec::parse(kind.name);
    benchmark::RegisterBenchmark(spec.text().c_str(), by_spec, spec)->Unit(benchmark::kMillisecond);
    benchmark::RegisterBenchmark((spec.text() + " by column").c_str(), by_column, spec)->Unit(benchmark::kMillisecond);
  }
  benchmark::Initialize(&argc, argv);
  benchmark::RunSpecifiedBenchmarks();
}
