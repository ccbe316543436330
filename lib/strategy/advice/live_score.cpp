// Rolling log loss of a model's live predictions, compared with always predicting its training base rate.
#include "strategy/advice/live_score.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace tally::advice {
namespace {

// The log loss of a predicted probability for a positive and for a negative outcome. The probability is clamped, because a wrong
// prediction of 0 or 1 would have infinite loss.
struct Losses {
  double yes, no;

  static Losses of(Ratio predicted) {
    const double share = std::clamp(static_cast<double>(predicted.units()) / 1e9, 0.005, 0.995);
    return {-std::log(share), -std::log(1 - share)};
  }
};

// Uses a lookup table, because confidences are multiples of 0.01 and the whole window is scored again at every bar.
const Losses& losses_of_hundredth(Ratio predicted) {
  constexpr std::int64_t hundredth = 10'000'000;
  static const auto all = [] {
    std::array<Losses, 101> losses;
    for (std::size_t k = 0; k < losses.size(); ++k)
      losses[k] = Losses::of(Ratio::from_units(static_cast<std::int64_t>(k) * hundredth));
    return losses;
  }();
  return all[static_cast<std::size_t>(std::clamp<std::int64_t>(predicted.units() / hundredth, 0, 100))];
}

}  // namespace

void LiveScore::take(std::int64_t closed_at, const indicators::Bar& bar, std::optional<Ratio> predicted) {
  resolved_.clear();
  watch_.take(closed_at, bar, resolved_);
  if (has_pending_ && !resolved_.empty()) {
    pending_.yes = resolved_.front().yes;
    if (legacy_ || !resolved_.front().unchanged) samples_.push_back(pending_);
    if (samples_.size() > answers_max) samples_.pop_front();
    has_pending_ = false;
  }
  if (has_pending_ || !predicted) return;
  pending_.predicted = *predicted;
  has_pending_ = watch_.start_sample();
}

double LiveScore::loss_of(std::optional<Ratio> constant) const {
  const Losses constant_losses = Losses::of(constant.value_or(Ratio{}));
  double sum = 0;
  for (const Sample& sample : samples_) {
    const Losses& losses = constant ? constant_losses : losses_of_hundredth(sample.predicted);
    sum += sample.yes ? losses.yes : losses.no;
  }
  return samples_.empty() ? 0 : sum / static_cast<double>(samples_.size());
}

bool LiveScore::worse_than_base_rate() const {
  if (samples_.size() < answers_max) return false;
  const double mean_excess = loss() - loss_of_base_rate();
  if (legacy_ || mean_excess <= 0) return mean_excess > 0;
  const Losses base = Losses::of(base_rate_);
  double squares = 0;
  for (const Sample& sample : samples_) {
    const Losses& model_losses = losses_of_hundredth(sample.predicted);
    const double deviation = (sample.yes ? model_losses.yes - base.yes : model_losses.no - base.no) - mean_excess;
    squares += deviation * deviation;
  }
  const auto count = static_cast<double>(samples_.size());
  return mean_excess > standard_errors_max * std::sqrt(squares / (count - 1) / count);
}

// Ten calibration bins, each with the mean prediction (`said`) and the observed rate of positive outcomes (`came`).
std::vector<Reliability> LiveScore::reliability() const {
  std::vector<Reliability> bins(10);
  for (const Sample& sample : samples_) {
    const auto bin = static_cast<std::size_t>(std::clamp<std::int64_t>(sample.predicted.units() / 100'000'000, 0, 9));
    ++bins[bin].rows;
    bins[bin].said += sample.predicted;
    if (sample.yes) bins[bin].came += Ratio::whole(1);
  }
  for (Reliability& bin : bins) {
    if (bin.rows == 0) continue;
    const auto rows = static_cast<std::int64_t>(bin.rows);
    bin.said = Ratio::from_units(bin.said.units() / rows);
    bin.came = Ratio::from_units(bin.came.units() / rows);
  }
  return bins;
}

}  // namespace tally::advice
