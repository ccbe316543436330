// Many runs over the same bars, each with other parameters: a sweep, and a walk forward made of sweeps.
//
// Laws: the result does not depend on how many threads there are; trials stand in the order of their parameters, the first axis
// slowest. Memory: the bars once, at most bars_max; a running account a thread; a line of figures a trial; one IndicatorCache.
#pragma once

#include "app/backtest/sweeps/indicator_cache.hpp"
#include "app/backtest/inputs/inputs.hpp"
#include "app/backtest/prices/market_feed.hpp"
#include "app/backtest/run.hpp"

namespace tally::backtest {

inline constexpr std::size_t trials_max = 20'000;
inline constexpr std::uint64_t bars_max = 20'000'000;  // 1.8 GB

// Bars of a stretch of time, in memory.
struct Market {
  std::vector<MarketChunk> chunks;
  std::uint64_t bars = 0;
  Time first{};  // opening of the first bar
  Time last{};   // closing of the last
  std::shared_ptr<const std::vector<MarketChunk>> history;  // bars before --from, for warm-up; may be null
  const Market* whole = nullptr;  // the market that between() cut this one from

  // Bars that open no earlier than `from` and close no later than `until`.
  Market between(Time from, Time until) const;
  // The number of distinct closing times, including those of the warm-up.
  std::size_t time_steps() const;
};
// Throws CommandFailed where there are none or more than bars_max.
Market market_of(const Config& config, std::size_t chunk, const MarketFeed::Hear& generated = {});

// What the runs are made of. Bars that are all generated for their hash are kept in `market`, so that nobody has to do it again.
std::vector<Input> inputs_of(const Config& config, std::size_t chunk, std::optional<Market>& market);

// The statistics in sweep.csv.
inline constexpr const char* shown_figures[] = {"total_return", "sharpe", "sortino",        "max_drawdown_daily_close",
                                                "calmar",       "trades", "trade_win_rate", "trade_profit_factor",
                                                "expectancy"};
// Whether every trial has this statistic: it is shown, or the ranking or the deflated Sharpe ratio needs it.
bool is_in_every_trial(std::string_view statistic);

struct Trial {
  std::vector<ParameterValue> values;  // one an axis
  bool complete = true;
  std::string final_equity, fees;
  std::uint64_t fills = 0;
  std::vector<Figure> figures;  // those of is_in_every_trial(), and Crew::statistic
  std::string error{};  // of a failed run in a batch
};

// Every count-th run of a sweep, starting at `index`.
struct SweepBatch {
  std::size_t index = 0;
  std::size_t count = 1;
};

struct Crew {
  std::size_t threads = 1;
  std::function<bool()> stop;                  // asked by every thread
  std::function<void(std::size_t done)> done;  // called by one thread at a time
  std::optional<SweepBatch> batch{};           // only these runs. A failure is then recorded, and does not end the sweep
  std::string statistic{};                     // the key of a further statistic to compute; may be empty
  Omitted omitted{};
};

// Of each combination of the axes; one trial where there are none. Throws CommandFailed where no strategy has a parameter, a
// value is out of its bounds or there are too many.
std::vector<std::vector<ParameterValue>> combinations_of(const std::vector<SweepAxis>& axes);
// An incomplete trial for each combination that is not omitted.
std::vector<Trial> pending_trials(const std::vector<SweepAxis>& axes, const Omitted& omitted);
// `verb` names the action in errors: "cannot sweep fast".
void check_axes(const Config& config, const std::vector<SweepAxis>& axes, const std::string& verb = "sweep");

// One line a combination; those that were not run because of a stop are incomplete and have no figures.
std::vector<Trial> sweep(const Config& config, const std::vector<SweepAxis>& axes, const Market& market, const Crew& crew);
// Runs one combination over `market`. The strategies warm up on all earlier bars.
Trial try_out(const Config& config, const std::vector<SweepAxis>& axes, const std::vector<ParameterValue>& values,
              const Market& market, const Crew& crew, IndicatorCache& indicators);

struct WalkStep {
  Time train_from{}, test_from{}, test_until{};
  std::vector<ParameterValue> values;  // the best of the train window; empty where none had the statistic
  double train = 0;                    // the statistic there
  double test = 0;                     // and in the test window
  Trial tested;
};
// Whole windows only. Throws CommandFailed where not one fits.
std::vector<WalkStep> walk_forward(const Config& config, const std::vector<SweepAxis>& axes, const WalkForward& walk,
                                   const Market& market, const Crew& crew);
std::size_t steps_of(const WalkForward& walk, const Market& market);

}  // namespace tally::backtest
