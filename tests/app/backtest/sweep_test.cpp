// The indicators that the runs of a sweep share, the statistics that they keep, and the progress display.
#include <random>

#include "app/backtest/sweeps/ranges.hpp"
#include "app/backtest/run_progress.hpp"
#include "app/backtest/sweeps/trials.hpp"
#include "tests/app/backtest/daily_run.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

std::vector<std::string> random_walk_rows() {
  std::mt19937 random(3);
  std::vector<std::string> rows;
  for (int price = 500; rows.size() < 300;) {
    const int open = std::exchange(price, price + static_cast<int>(random() % 11) - 5);
    rows.push_back(std::to_string(open) + ',' + std::to_string(open + 9) + ',' + std::to_string(open - 9) + ',' +
                   std::to_string(price));
  }
  return rows;
}

// Six runs of a strategy that is long if `fast` is above `slow`.
struct SixRuns {
  SixRuns(const std::string& fast, const std::string& slow) {
    const DailyRun place("long: close > 0", random_walk_rows());
    place.write("s.yaml",
                "strategy: s\nuniverse: [main]\ntimeframes: {anchor: 1d, coarser: [1w]}\n"
                "parameters: {a: {default: 2, min: 2, max: 9}, b: {default: 2, min: 2, max: 9}}\n"
                "indicators: {fast: '" +
                    fast + "', slow: '" + slow + "'}\nrules: {main: {long: fast > slow, exit: fast < slow}}\n");
    config = place.config("run.yaml");
    market = market_of(config, 128);
  }

  std::vector<std::string> final_equities(IndicatorCache& cache, const Crew& crew = {}) const {
    std::vector<std::string> all;
    for (const auto& values : combinations_of(axes))
      all.push_back(try_out(config, axes, values, market, crew, cache).final_equity);
    return all;
  }
  std::vector<std::string> uncached() const {
    IndicatorCache no_cache(0, 0);
    return final_equities(no_cache);
  }

  Config config;
  Market market;
  std::vector<SweepAxis> axes{axis_of("a=2:4:2"), axis_of("b=4:8:2")};
};

// Simulates a run of 100 steps that take `step_ms` each. Returns the progress output, and how often the total was computed.
std::pair<std::string, int> progress_output(RunProgress::Options options, std::size_t steps, int step_ms) {
  const TemporaryDirectory directory;
  const std::filesystem::path file = directory.path() / "progress";
  options.out = std::fopen(file.c_str(), "w");
  RunProgress::Clock::time_point now{};
  int counted = 0;
  RunProgress progress(
      options, [&] { return ++counted, std::size_t{100}; }, "runs", now);
  for (std::size_t done = 1; done <= steps; ++done) progress.reached(done, now += std::chrono::milliseconds(step_ms));
  progress.finish();
  std::fclose(options.out);
  return {content_of(file), counted};
}

}  // namespace

TEST_CASE("A sweep computes each distinct indicator once, and gets the results of separate runs") {
  struct Row {
    const char *fast, *slow;
    std::size_t recordings, replays;
  };
  for (const Row& row : {Row{"ema(close, $a)", "ema(open, $b)", 5, 7}, Row{"rsi($a)", "rsi($b)", 4, 7},
                         Row{"bb($a, 1).upper", "bb($b, 1).middle", 4, 7}, Row{"ema(close, $a)", "ema(close, $b)@1w", 5, 7},
                         Row{"ema(close + $b, $a)", "ema(high, $b)", 3, 3}}) {
    INFO(row.fast << " > " << row.slow);
    const SixRuns runs(row.fast, row.slow);
    const std::vector<std::string> expected = runs.uncached();
    REQUIRE(std::set(expected.begin(), expected.end()).size() > 4);
    IndicatorCache cache(runs.market.time_steps());
    CHECK(runs.final_equities(cache) == expected);
    CHECK(cache.recordings() == row.recordings);
    CHECK(cache.replays() == row.replays);
  }
}

TEST_CASE("The indicator cache keeps nothing of a stopped run, and nothing beyond its limit") {
  const SixRuns runs("ema(close, $a)", "ema(open, $b)");
  REQUIRE(runs.market.time_steps() == 300);
  IndicatorCache cache(300, 6'000);
  Crew stopped;
  stopped.stop = [] { return true; };
  runs.final_equities(cache, stopped);
  CHECK(cache.recordings() == 0);
  CHECK(runs.final_equities(cache) == runs.uncached());
  CHECK(cache.recordings() == 2);
}

TEST_CASE("A sweep keeps only the statistics that it reports, and they equal those of a fully measured run") {
  const SixRuns runs("ema(close, $a)", "ema(open, $b)");
  Crew crew;
  const std::vector<Trial> brief = sweep(runs.config, runs.axes, runs.market, crew);
  crew.threads = 3;
  crew.statistic = "mean_exposure";
  const std::vector<Trial> full = sweep(runs.config, runs.axes, runs.market, crew);
  for (std::size_t i = 0; i < brief.size(); ++i) {
    CHECK(brief[i].figures.size() == 13);
    CHECK(figure_named(full[i].figures, "mean_exposure") > 0);
    for (const Figure& figure : brief[i].figures)
      CHECK(figure_named(brief[i].figures, figure.name) == figure_named(full[i].figures, figure.name));
  }
}

TEST_CASE("Only a long run shows its progress, unless it is requested") {
  using Output = std::pair<std::string, int>;
  CHECK(progress_output({}, 9, 1'000) == Output("", 0));
  CHECK(progress_output({}, 25, 1'000) == Output(" 10 %  10 of 100 runs\n 20 %  20 of 100 runs\n", 1));
  CHECK(progress_output({.json = true}, 25, 1'000) == Output("", 0));
  CHECK(progress_output({.requested = true, .json = true}, 1, 1) == Output("  1 %  1 of 100 runs\n", 1));
  CHECK(progress_output({.terminal = true}, 100, 9) == Output("", 0));
  CHECK(progress_output({.terminal = true}, 120, 9).first.find("] 100 %  100 of 100 runs") != std::string::npos);
}
