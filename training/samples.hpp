// The rows that a model is trained on: each is a question about a bar, what was known when it closed, and what came.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "strategy/advice/feature_set.hpp"
#include "strategy/advice/label.hpp"
#include "strategy/engine/strategy.hpp"
#include "training/matrix.hpp"

namespace tally::training {

struct Questions {
  Matrix rows;
  std::vector<advice::Answer> answers;  // one a row, in order of asking
  std::int64_t from = 0, until = 0;     // closes of the first and last bar
  Matrix drift_samples;                 // the features of evenly spaced bars, whether or not they are labelled (drift_limits.hpp)
};

// Of an imported column: what it is worth, and from when on that was known.
struct Known {
  std::int64_t known_at = 0;
  double value = 0;  // not a number: it has none
};
// One a column of the feature set, in its order; each in order of time.
using Columns = std::vector<std::vector<Known>>;

// Labels every `every`-th bar. A sample whose price is unchanged at the horizon has no direction and is left out.
Questions ask_barriers(const advice::FeatureSetPtr& features, const advice::Label& label, std::span<const AnchorBar> bars,
                       const Columns& columns, std::size_t every);

// The openings of a strategy of one role: entered and left at the open of the bar after the one that decided. Yes where the price
// moved its way by more than `cost`, a share of the price, of both trades together.
Questions ask_openings(const advice::FeatureSetPtr& features, const strategy::Program& program, double cost,
                       std::span<const AnchorBar> bars, const Columns& columns);

// Calls `each` after every bar that was taken, with its place in `bars`.
void play(advice::Features& features, std::span<const AnchorBar> bars, const Columns& columns,
          const std::function<void(std::size_t)>& each);

}  // namespace tally::training
