// Builds labelled training samples from bars. Labels come either from price barriers or from the P&L of a strategy's trades.
#include "app/training/samples.hpp"

#include <algorithm>
#include <map>

#include "app/training/drift_limits.hpp"

namespace tally::training {

using advice::BarrierWatch;
using advice::Features;
using advice::LabelOutcome;

// Feeds the bars and imported columns to `features` in time order, and calls `on_bar` for each accepted bar.
void replay_features(Features& features, std::span<const AnchorBar> bars, const Columns& columns,
                     const std::function<void(std::size_t)>& on_bar) {
  std::vector<std::size_t> next(columns.size());
  for (std::size_t i = 0; i < bars.size(); ++i) {
    for (std::size_t c = 0; c < columns.size(); ++c)
      for (; next[c] < columns[c].size() && columns[c][next[c]].known_at <= bars[i].closed_at; ++next[c])
        features.learn(c, columns[c][next[c]].value);
    if (features.take(bars[i].closed_at, bars[i].bar)) on_bar(i);
  }
}

namespace {

Samples empty_samples(const advice::FeatureSetPtr& features, std::span<const AnchorBar> bars) {
  Samples out;
  out.rows.columns = out.drift_samples.columns = features->names().size();
  if (!bars.empty()) out.from = bars.front().closed_at, out.until = bars.back().closed_at;
  return out;
}

// replay_features(), which also collects the drift samples.
void replay_with_drift_samples(Features& features, std::span<const AnchorBar> bars, const Columns& columns, Matrix& drift_samples,
                               const std::function<void(std::size_t)>& on_bar) {
  const std::size_t stride = drift_sample_stride(bars);
  replay_features(features, bars, columns, [&](std::size_t i) {
    if (i % stride == 0 && !features.row().empty()) drift_samples.add(features.row());
    on_bar(i);
  });
}

// A strategy's signal, which is executed at the next open.
struct SampledSignal {
  std::int8_t direction;
  std::int64_t at;
  std::vector<double> row;  // the features at the signal; empty if any was unavailable
};
struct Position {
  SampledSignal opened;
  double entry;
};

}  // namespace

Samples barrier_samples(const advice::FeatureSetPtr& set, const advice::Label& label, std::span<const AnchorBar> bars,
                        const Columns& columns, std::size_t sample_stride) {
  Samples out = empty_samples(set, bars);
  Features features(set);
  BarrierWatch watch(label);
  Matrix candidates{out.rows.columns, {}};
  std::vector<std::int64_t> candidate_times;
  std::vector<LabelOutcome> answers;
  std::size_t bar_count = 0;
  replay_with_drift_samples(features, bars, columns, out.drift_samples, [&](std::size_t i) {
    watch.take(bars[i].closed_at, bars[i].bar, answers);
    if (bar_count++ % sample_stride != 0 || features.row().empty() || !watch.start_sample()) return;
    candidates.add(features.row());
    candidate_times.push_back(bars[i].closed_at);
  });
  std::erase_if(answers, [](const LabelOutcome& answer) { return answer.unchanged; });
  // Match the labels to their candidates. A candidate whose outcome is still unknown at the last bar is dropped.
  std::sort(answers.begin(), answers.end(), [](const LabelOutcome& a, const LabelOutcome& b) { return a.asked_at < b.asked_at; });
  for (std::size_t row = 0, answer = 0; row < candidate_times.size() && answer < answers.size(); ++row) {
    if (candidate_times[row] != answers[answer].asked_at) continue;
    const std::span<const float> values = candidates.row(row);
    out.rows.values.insert(out.rows.values.end(), values.begin(), values.end());
    out.answers.push_back(answers[answer++]);
  }
  return out;
}

Samples entry_samples(const advice::FeatureSetPtr& set, const strategy::Program& program, double cost,
                      std::span<const AnchorBar> bars, const Columns& columns) {
  Samples out = empty_samples(set, bars);
  Strategy strategy(program.definition.strategy);
  std::vector<StrategyBinding> bindings;
  for (const std::string& role : program.definition.roles) bindings.push_back({role, ProductId("product")});
  strategy.adopt(strategy.adoption_of(program, std::move(bindings)));
  std::vector<StrategyIntent> intents;
  strategy.foresee(bars, intents);
  std::map<std::int64_t, std::int8_t> directions;  // the target direction, by the close time of the signal's bar
  for (const StrategyIntent& intent : intents) directions[intent.anchor_closed_at.ns] = intent.direction.value;

  Features features(set);
  std::optional<SampledSignal> pending;
  std::optional<Position> open_trade;
  replay_with_drift_samples(features, bars, columns, out.drift_samples, [&](std::size_t i) {
    const double open = bars[i].bar.open;
    if (pending) {
      if (open_trade) {
        out.rows.add(open_trade->opened.row);
        out.answers.push_back(
            {open_trade->opened.at, bars[i].closed_at, open_trade->opened.direction * (open / open_trade->entry - 1) > cost});
        open_trade.reset();
      }
      if (pending->direction != 0 && !pending->row.empty() && open > 0) open_trade = Position{std::move(*pending), open};
      pending.reset();
    }
    if (const auto intent = directions.find(bars[i].closed_at); intent != directions.end())
      pending = SampledSignal{intent->second, intent->first, {features.row().begin(), features.row().end()}};
  });
  return out;
}

}  // namespace tally::training
