// Whether what a model reads still looks as it did in training: the population stability index (PSI) of each feature, over its
// tenths in training, of the last five whole days. One day of minutes is too few: it says "drift" where there is none.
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
  static constexpr std::uint64_t rows_min = 1'000;  // of slower bars there are more days in it
  static constexpr double psi_max = 0.25;

  // From Model::tenths() and Model::drift_limits(). Without limits, every feature's is psi_max.
  explicit Drift(std::vector<std::array<float, 9>> tenths, std::vector<float> limits = {});

  // A row as Features gives it, and the close of its bar; in order of time.
  void take(std::int64_t closed_at, std::span<const double> row);

  // By feature, of the last whole days; empty until there are enough. 0 of a feature that has not ten different tenths.
  const std::vector<double>& psi() const { return psi_; }
  double limit(std::size_t feature) const { return limits_.empty() ? psi_max : limits_[feature]; }
  // The feature that exceeds its limit by the largest factor, if any does.
  std::optional<std::size_t> drifted() const;

  // In which tenth of the feature's values in training that value lies: 0 to 9.
  std::size_t tenth_of(std::size_t feature, double value) const;
  // The PSI of a feature that has this many values in each tenth.
  using Totals = std::array<std::uint64_t, 10>;
  double psi_of(std::size_t feature, const Totals& counts) const;

  template <class Self, class Visitor>
  static void fields(Self& self, Visitor& visit) {
    std::uint64_t days = self.days_.size(), values = self.psi_.size();
    visit(days, values);
    if constexpr (Visitor::reads) {
      if (days > days_max || (values != 0 && values != self.tenths_.size()))
        throw indicators::StateError("the saved drift state does not match these features");
      self.days_.assign(days, Day{0, 0, std::vector<Counts>(self.tenths_.size())});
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
  static constexpr std::size_t days_max = rows_min + 1;  // each has a row
  struct Day {
    std::int64_t number = 0;  // since 1970, UTC
    std::uint64_t rows = 0;
    std::vector<Counts> counts;  // by feature
  };
  void judge();

  std::vector<std::array<float, 9>> tenths_;
  std::vector<float> limits_;
  std::deque<Day> days_;  // the last one goes on
  std::vector<double> psi_;
};

}  // namespace tally::advice
