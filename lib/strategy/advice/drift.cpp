// Feature drift detection. It compares each feature's recent values with its deciles ("tenths") in the training data, using the
// population stability index (PSI).
#include "strategy/advice/drift.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "messages/ids.hpp"

namespace tally::advice {

Drift::Drift(std::vector<std::array<float, 9>> deciles, std::vector<float> limits)
    : deciles_(std::move(deciles)), limits_(std::move(limits)) {}

std::size_t Drift::tenth_of(std::size_t feature, double value) const {
  const auto& edges = deciles_[feature];
  return static_cast<std::size_t>(std::upper_bound(edges.begin(), edges.end(), static_cast<float>(value)) - edges.begin());
}

void Drift::take(std::int64_t closed_at, std::span<const double> row) {
  const std::int64_t number = (closed_at - 1) / ns_per_day;  // a close at midnight belongs to the previous day
  if (days_.empty() || days_.back().number != number) {
    update_psi();
    days_.push_back({number, 0, std::vector<Counts>(deciles_.size())});
  }
  Day& day = days_.back();
  ++day.rows;
  for (std::size_t feature = 0; feature < row.size(); ++feature) ++day.counts[feature][tenth_of(feature, row[feature])];
}

// Called when a day is complete. Drops the days that have left the window, and recomputes the PSI.
void Drift::update_psi() {
  std::uint64_t rows = 0;
  for (const Day& day : days_) rows += day.rows;
  while (days_.size() > days_min && rows - days_.front().rows >= rows_min) {
    rows -= days_.front().rows;
    days_.pop_front();
  }
  if (days_.size() < days_min || rows < rows_min) return;
  psi_.resize(deciles_.size());
  for (std::size_t feature = 0; feature < psi_.size(); ++feature) {
    Totals counts{};
    for (const Day& day : days_)
      for (std::size_t decile = 0; decile < counts.size(); ++decile) counts[decile] += day.counts[feature][decile];
    psi_[feature] = psi_of(feature, counts);
  }
}

// An empty decile counts as half a row, because the logarithm of zero is infinite.
double Drift::psi_of(std::size_t feature, const Totals& counts) const {
  const auto& edges = deciles_[feature];
  if (std::adjacent_find(edges.begin(), edges.end()) != edges.end()) return 0;
  const std::uint64_t rows = std::accumulate(counts.begin(), counts.end(), std::uint64_t{0});
  double psi = 0;
  for (const std::uint64_t count : counts) {
    const double share = std::max(static_cast<double>(count), 0.5) / static_cast<double>(rows);
    psi += (share - 0.1) * std::log(share / 0.1);
  }
  return psi;
}

std::optional<std::size_t> Drift::drifted() const {
  std::optional<std::size_t> worst;
  for (std::size_t feature = 0; feature < psi_.size(); ++feature)
    if (psi_[feature] > limit(feature) && (!worst || psi_[feature] / limit(feature) > psi_[*worst] / limit(*worst)))
      worst = feature;
  return worst;
}

}  // namespace tally::advice
