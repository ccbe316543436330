// Training samples. Each has the features that were known at a bar's close, and the later outcome as its label.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "strategy/advice/feature_set.hpp"
#include "strategy/advice/label.hpp"
#include "strategy/engine/strategy.hpp"
#include "app/training/matrix.hpp"

namespace tally::training {

struct Samples {
  Matrix rows;
  std::vector<advice::LabelOutcome> answers;  // one label per row, in time order
  std::int64_t from = 0, until = 0;           // closes of the first and last bar
  Matrix drift_samples;  // the features of evenly spaced bars, whether or not they are labelled (drift_limits.hpp)
};

// A value of an imported column, and the time at which it became known.
struct TimedValue {
  std::int64_t known_at = 0;
  double value = 0;  // NaN if missing
};
// One time series per imported column, in the feature set's order.
using Columns = std::vector<std::vector<TimedValue>>;

// Labels one bar in every `sample_stride`. A sample whose price is unchanged at the horizon has no direction and is left out.
Samples barrier_samples(const advice::FeatureSetPtr& features, const advice::Label& label, std::span<const AnchorBar> bars,
                        const Columns& columns, std::size_t sample_stride);

// Labels the entries of a strategy with one role. Each trade begins and ends at the open that follows its signal. The label is
// positive if the trade gained more than `cost`, the round-trip cost as a fraction of the price.
Samples entry_samples(const advice::FeatureSetPtr& features, const strategy::Program& program, double cost,
                      std::span<const AnchorBar> bars, const Columns& columns);

// Feeds the bars to `features`, and calls `on_bar` after every accepted bar, with its index in `bars`.
void replay_features(advice::Features& features, std::span<const AnchorBar> bars, const Columns& columns,
                     const std::function<void(std::size_t)>& on_bar);

}  // namespace tally::training
