// Rolling score of a model's live predictions, compared with always predicting the base rate of its training data.
//
// Only one prediction awaits its outcome at a time. The samples therefore never overlap, and no price move is counted twice.
#pragma once

#include <deque>
#include <vector>

#include "strategy/advice/model.hpp"

namespace tally::advice {

class LiveScore {
 public:
  static constexpr std::size_t answers_max = 500;   // outcomes in the rolling window
  static constexpr double standard_errors_max = 3;  // tolerance for a loss above the base rate's

  // `legacy`: see Model::has_legacy_monitoring().
  LiveScore(const Label& label, Ratio base_rate, bool legacy) : base_rate_(base_rate), legacy_(legacy), watch_(label) {}

  // Consumes an anchor (base timeframe) bar and the model's prediction for it. A bar without a prediction starts no sample.
  void take(std::int64_t closed_at, const indicators::Bar& bar, std::optional<Ratio> predicted);

  std::size_t answers() const { return samples_.size(); }
  // Mean log loss over the window, or 0 if it is empty. Lower is better.
  double loss() const { return loss_of({}); }
  double loss_of_base_rate() const { return loss_of(base_rate_); }
  // Whether answers_max outcomes show a loss that is significantly above the base rate's.
  bool worse_than_base_rate() const;
  std::vector<Reliability> reliability() const;  // ten calibration bins, as in ModelFacts

  template <class Self, class Visitor>
  static void fields(Self& self, Visitor& visit) {
    visit(self.watch_, self.has_pending_, self.pending_);
    std::uint64_t count = self.samples_.size();
    visit(count);
    if constexpr (Visitor::reads) {
      if (count > answers_max) throw indicators::StateError("the saved state has more outcomes than the scoring window allows");
      self.samples_.resize(count);
    }
    for (auto& sample : self.samples_) visit(sample);
  }

 private:
  struct Sample {
    Ratio predicted;
    bool yes = false;

    template <class Self, class Visitor>
    static void fields(Self& self, Visitor& visit) {
      std::int64_t units = self.predicted.units();
      visit(units, self.yes);
      if constexpr (Visitor::reads) self.predicted = Ratio::from_units(units);
    }
  };
  double loss_of(std::optional<Ratio> constant) const;  // scores `constant` if given, otherwise the model's predictions

  Ratio base_rate_;
  bool legacy_;
  BarrierWatch watch_;
  bool has_pending_ = false;
  Sample pending_;  // the prediction that awaits its outcome
  std::deque<Sample> samples_;
  std::vector<LabelOutcome> resolved_;  // scratch
};

}  // namespace tally::advice
