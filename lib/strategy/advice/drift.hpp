// Feature drift detection. It computes each feature's population stability index (PSI) over the last five complete days, against
// its deciles ("tenths") in the training data. A single day of minute bars would be too few, and raise false alarms.
#pragma once

#include <array>
#include <deque>
#include <optional>
#include <span>
#include <vector>

#include "strategy/indicators/state.hpp"

namespace tally::advice {

class Drift {
 public:
  static constexpr std::size_t days_min = 5;
  static constexpr std::uint64_t rows_min = 1'000;  // with longer bars, the window spans more days to reach this
  static constexpr double psi_max = 0.25;

  // The arguments come from Model::tenths() and Model::drift_limits(). Without limits, every feature's limit is psi_max.
  explicit Drift(std::vector<std::array<float, 9>> deciles, std::vector<float> limits = {});

  // Adds a row from Features, with the close time of its bar. Call in time order.
  void take(std::int64_t closed_at, std::span<const double> row);

  // The PSI of each feature. Empty until there are enough complete days. It is 0 for a feature without ten distinct deciles.
  const std::vector<double>& psi() const { return psi_; }
  double limit(std::size_t feature) const { return limits_.empty() ? psi_max : limits_[feature]; }
  // The feature that exceeds its limit by the largest factor, if any does.
  std::optional<std::size_t> drifted() const;

  // Returns the value's decile in the feature's training data, from 0 to 9.
  std::size_t tenth_of(std::size_t feature, double value) const;
  // The PSI of a feature that has this many values in each decile.
  using Totals = std::array<std::uint64_t, 10>;
  double psi_of(std::size_t feature, const Totals& counts) const;

  template <class Self, class Visitor>
  static void fields(Self& self, Visitor& visit) {
    std::uint64_t days = self.days_.size(), values = self.psi_.size();
    visit(days, values);
    if constexpr (Visitor::reads) {
      if (days > days_max || (values != 0 && values != self.deciles_.size()))
        throw indicators::StateError("the saved drift state does not match these features");
      self.days_.assign(days, Day{0, 0, std::vector<Counts>(self.deciles_.size())});
      self.psi_.resize(values);
    }
    for (auto& day : self.days_) {
      visit(day.number, day.rows);
      for (auto& counts : day.counts)
        for (auto& count : counts) visit(count);
    }
    for (auto& psi : self.psi_) visit(psi);
  }

 private:
  using Counts = std::array<std::uint32_t, 10>;
  static constexpr std::size_t days_max = rows_min + 1;  // every day has at least one row
  struct Day {
    std::int64_t number = 0;  // since 1970, UTC
    std::uint64_t rows = 0;
    std::vector<Counts> counts;  // by feature
  };
  void update_psi();

  std::vector<std::array<float, 9>> deciles_;
  std::vector<float> limits_;
  std::deque<Day> days_;  // the last day is still incomplete
  std::vector<double> psi_;
};

}  // namespace tally::advice
