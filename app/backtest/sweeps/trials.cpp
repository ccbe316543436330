#include "app/backtest/sweeps/trials.hpp"

#include <algorithm>
#include <atomic>
#include <cmath>
#include <exception>
#include <mutex>
#include <thread>

#include "app/exit_code.hpp"

namespace tally::backtest {
namespace {

bool has_parameter(const StrategyChoice& choice, const SweepAxis& axis) {
  if (!axis.strategy.empty() && axis.strategy != choice.source().text()) return false;
  for (const StrategyParameter& parameter : choice.program->definition.parameters)
    if (parameter.name == axis.parameter) return true;
  return false;
}

std::string valid_parameters_text(const Config& config) {
  std::string names;
  for (const StrategyChoice& choice : config.strategies) {
    const std::string prefix = std::string(choice.source().text()) + '.';
    for (const StrategyParameter& parameter : choice.program->definition.parameters)
      names += (names.empty() ? "" : ", ") + prefix + parameter.name;
  }
  return names.empty() ? "Declare it under 'parameters' in the strategy file." : "Choose one of: " + names;
}

std::vector<strategy::ProgramPtr> programs_of(const Config& config, const std::vector<SweepAxis>& axes,
                                              const std::vector<ParameterValue>& values) {
  std::vector<strategy::ProgramPtr> programs;
  for (const StrategyChoice& choice : config.strategies) {
    ParameterChoices instead;
    for (std::size_t i = 0; i < axes.size(); ++i)
      if (has_parameter(choice, axes[i])) instead[axes[i].parameter] = values[i];
    programs.push_back(instead.empty() ? choice.program : with_parameters(*choice.program, instead));
  }
  return programs;
}

}  // namespace

Market Market::between(Time from, Time until) const {
  Market part;
  part.whole = whole ? whole : this;
  for (const MarketChunk& chunk : chunks) {
    MarketChunk kept;
    for (std::size_t i = 0; i < chunk.bars.size(); ++i) {
      const BarObserved& bar = chunk.bars[i];
      if (bar.opened_at < from || bar.closed_at > until) continue;
      if (part.bars++ == 0) part.first = bar.opened_at;
      part.last = bar.closed_at;
      kept.append(chunk, i);
    }
    if (kept.bars.empty()) continue;
    kept.find_closes();
    part.chunks.push_back(std::move(kept));
  }
  return part;
}

std::size_t Market::time_steps() const {
  std::size_t steps = 0;
  Time newest{INT64_MIN};
  const auto count = [&](const std::vector<MarketChunk>& some) {
    for (const MarketChunk& chunk : some)
      for (const BarObserved& bar : chunk.bars) {
        if (bar.closed_at > last) return;
        steps += std::exchange(newest, bar.closed_at) != bar.closed_at;
      }
  };
  const Market& all = whole ? *whole : *this;
  if (all.history) count(*all.history);
  count(all.chunks);
  return steps;
}

bool is_in_every_trial(std::string_view statistic) {
  static constexpr std::string_view needed[] = {"days", "skewness", "excess_kurtosis", "max_drawdown_all_observations"};
  return std::ranges::count(shown_figures, statistic) + std::ranges::count(needed, statistic) > 0;
}

Market market_of(const Config& config, std::size_t chunk, const MarketFeed::Hear& generated) {
  MarketFeed feed(config, generated);
  Market market;
  market.history = feed.history();
  for (MarketChunk next; feed.next(next, chunk);) {
    if (market.bars == 0) market.first = next.bars.front().opened_at;
    market.bars += next.bars.size();
    market.last = next.bars.back().closed_at;
    if (market.bars > bars_max)
      throw CommandFailed(
          exit_failed, "a sweep can hold at most " + std::to_string(bars_max) + " bars in memory. Narrow --from and --until.");
    next.find_closes();
    market.chunks.push_back(std::exchange(next, {}));
    next.bars.reserve(market.chunks.back().bars.size());
  }
  if (market.bars == 0) throw CommandFailed(exit_failed, "no bars in the selected period. Check --from and --until.");
  return market;
}

std::vector<Input> inputs_of(const Config& config, std::size_t chunk, std::optional<Market>& market) {
  const auto is_generated = [](const BarSource& source) { return source.file.empty() && !source.made; };
  if (config.until || !std::ranges::all_of(config.bars, is_generated)) return inputs_of(config);
  std::vector<HashOfMessages> hashes(config.bars.size());
  market = market_of(config, chunk, [&](std::size_t source, const BarObserved& bar) { hashes[source].add(bar); });
  std::map<std::size_t, std::string> of_bars;
  for (std::size_t source = 0; source < hashes.size(); ++source) of_bars[source] = hashes[source].finish();
  return inputs_of(config, of_bars);
}

void check_axes(const Config& config, const std::vector<SweepAxis>& axes, const std::string& verb) {
  std::size_t trials = 1;
  for (const SweepAxis& axis : axes) {
    bool found = false;
    for (const StrategyChoice& choice : config.strategies) {
      if (!has_parameter(choice, axis)) continue;
      found = true;
      for (const ParameterValue& value : {axis.values.front(), axis.values.back()}) try {
          strategy::bind(choice.program->definition, {{axis.parameter, value}});
        } catch (const strategy::Mistakes& mistakes) {
          throw CommandFailed(exit_usage, "cannot " + verb + ' ' + axis.parameter + ": " + mistakes.found.front().text());
        }
    }
    if (!found)
      throw CommandFailed(exit_usage, "cannot " + verb + ' ' + axis.parameter + ": no strategy" +
                                          (axis.strategy.empty() ? "" : " '" + axis.strategy + "'") + " has this parameter. " +
                                          valid_parameters_text(config));
    for (const SweepAxis& other : axes)
      if (&other != &axis && other.parameter == axis.parameter && other.strategy == axis.strategy)
        throw CommandFailed(exit_usage, "cannot sweep " + axis.parameter + ": it is listed twice. Give each parameter one "
                            "range.");
    trials = axis.values.size() > trials_max / trials ? trials_max + 1 : trials * axis.values.size();
    if (trials > trials_max)
      throw CommandFailed(exit_usage, "the sweep has more than " + std::to_string(trials_max) +
                                          " combinations. Use narrower ranges or larger steps.");
  }
}

std::vector<std::vector<ParameterValue>> combinations_of(const std::vector<SweepAxis>& axes) {
  std::vector<std::vector<ParameterValue>> all{{}};
  for (const SweepAxis& axis : axes) {
    std::vector<std::vector<ParameterValue>> longer;
    for (const auto& before : all)
      for (const ParameterValue& value : axis.values) {
        longer.push_back(before);
        longer.back().push_back(value);
      }
    all = std::move(longer);
  }
  return all;
}

std::vector<Trial> pending_trials(const std::vector<SweepAxis>& axes, const Omitted& omitted) {
  std::size_t number = 0;
  std::vector<Trial> trials;
  for (std::vector<ParameterValue>& values : combinations_of(axes)) {
    if (omitted.contains(++number)) continue;
    trials.emplace_back().values = std::move(values);
    trials.back().complete = false;
  }
  return trials;
}

Trial try_out(const Config& config, const std::vector<SweepAxis>& axes, const std::vector<ParameterValue>& values,
              const Market& market, const Crew& crew, IndicatorCache& indicators) {
  Trial trial;
  trial.values = values;
  IndicatorCache::Lease lease(indicators);
  Run::Listeners listeners;
  listeners.indicators = [&](std::size_t index) { return std::bind_front(&IndicatorCache::Lease::indicator, &lease, index); };
  listeners.record.detail = crew.statistic.empty() || is_in_every_trial(crew.statistic) ? Detail::sweep_row : Detail::statistics;
  listeners.stop = crew.stop;
  listeners.gaps = false;
  std::vector<strategy::ProgramPtr> programs;
  try {
    programs = programs_of(config, axes, values);
  } catch (const strategy::Mistakes& mistakes) {  // two parameters that do not go together, such as macd's
    throw CommandFailed(exit_usage, std::string("invalid parameter combination in the sweep: ") + mistakes.what());
  }
  Run run(config, std::move(programs), "trial", std::move(listeners));
  const Market& whole = market.whole ? *market.whole : market;
  if (whole.history) run.warm_up(*whole.history);
  if (market.whole) run.warm_up(whole.chunks);  // the run reads only the bars before its own first
  for (const MarketChunk& chunk : market.chunks)
    if (trial.complete) trial.complete = run.take(chunk);
  if (!trial.complete) return trial;
  run.finish();
  lease.publish();
  for (Figure& figure : run.figures(run.record().equity_report()))
    if (is_in_every_trial(figure.name) || figure.name == crew.statistic) trial.figures.push_back(std::move(figure));
  trial.fills = run.record().happened().fills;
  trial.fees = run.record().fees().text();
  trial.final_equity = run.record().equity([&](ProductId product) { return run.mark(product); }).text();
  return trial;
}

std::vector<Trial> sweep(const Config& config, const std::vector<SweepAxis>& axes, const Market& market, const Crew& crew) {
  std::vector<Trial> trials = pending_trials(axes, crew.omitted);
  const SweepBatch batch = crew.batch.value_or(SweepBatch{});
  std::atomic<std::size_t> next = batch.index;
  std::mutex mutex;
  std::size_t done = 0;
  std::exception_ptr failure;
  std::atomic<bool> failed = false;
  const auto stop = [&] { return failed || (crew.stop && crew.stop()); };
  Crew until_failure = crew;
  until_failure.stop = stop;
  IndicatorCache indicators(market.time_steps());
  const auto work = [&] {
    for (std::size_t i = next.fetch_add(batch.count); i < trials.size() && !stop(); i = next.fetch_add(batch.count)) {
      try {
        trials[i] = try_out(config, axes, trials[i].values, market, until_failure, indicators);
      } catch (const std::exception& error) {
        trials[i].error = error.what();
        std::lock_guard lock(mutex);
        if (!crew.batch && !failed.exchange(true)) failure = std::current_exception();
        continue;
      }
      std::lock_guard lock(mutex);
      ++done;
      if (crew.done) crew.done(done);
    }
  };
  std::vector<std::thread> threads;
  for (std::size_t i = 1; i < std::min(crew.threads, trials.size()); ++i) threads.emplace_back(work);
  work();
  for (std::thread& thread : threads) thread.join();
  if (failure) std::rethrow_exception(failure);
  return trials;
}

std::size_t steps_of(const WalkForward& walk, const Market& market) {
  const std::int64_t room = market.last - market.first - walk.train_ns - walk.test_ns;
  return room < 0 ? 0 : static_cast<std::size_t>(room / walk.step_ns) + 1;
}

std::vector<WalkStep> walk_forward(const Config& config, const std::vector<SweepAxis>& axes, const WalkForward& walk,
                                   const Market& market, const Crew& crew) {
  const std::size_t count = steps_of(walk, market);
  if (count == 0)
    throw CommandFailed(exit_usage, "the data is shorter than one training window plus one test window. Use shorter windows.");
  std::vector<WalkStep> steps;
  std::size_t before = 0;
  for (std::size_t k = 0; k < count && !(crew.stop && crew.stop()); ++k) {
    WalkStep step;
    step.train_from = market.first + static_cast<std::int64_t>(k) * walk.step_ns;
    step.test_from = step.train_from + walk.train_ns;
    step.test_until = step.test_from + walk.test_ns;
    const Market train = market.between(step.train_from, step.test_from),
                 test = market.between(step.test_from, step.test_until);
    Crew counted = crew;
    counted.statistic = walk.statistic;
    if (crew.done) counted.done = [&](std::size_t done) { crew.done(before + done); };
    const std::vector<Trial> trials = sweep(config, axes, train, counted);
    before += trials.size();
    const Trial* best = nullptr;
    for (const Trial& trial : trials) {
      const double value = ranking_value(trial.figures, walk.statistic);
      if (!trial.complete || std::isnan(value) || (best && !is_better(walk.statistic, value, step.train))) continue;
      best = &trial;
      step.train = value;
    }
    step.test = std::numeric_limits<double>::quiet_NaN();
    if (!best) step.train = step.test;
    if (best && test.bars > 0) {
      step.values = best->values;
      IndicatorCache no_cache(0, 0);
      step.tested = try_out(config, axes, best->values, test, counted, no_cache);
      step.test = figure_named(step.tested.figures, walk.statistic);
    } else {
      step.tested.complete = false;
    }
    steps.push_back(std::move(step));
  }
  return steps;
}

}  // namespace tally::backtest
