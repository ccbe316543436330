#include "strategy/advice/drift.hpp"

#include <algorithm>
#include <cmath>

#include "messages/ids.hpp"

namespace tally::advice {

Drift::Drift(std::vector<std::array<float, 9>> tenths) : tenths_(std::move(tenths)) {}

std::size_t Drift::tenth_of(std::size_t feature, double value) const {
  const auto& between = tenths_[feature];
  return static_cast<std::size_t>(std::upper_bound(between.begin(), between.end(), static_cast<float>(value)) - between.begin());
}

void Drift::take(std::int64_t closed_at, std::span<const double> row) {
  const std::int64_t number = (closed_at - 1) / ns_per_day;  // midnight ends a day
  if (days_.empty() || days_.back().number != number) {
    judge();
    days_.push_back({number, 0, std::vector<Counts>(tenths_.size())});
  }
  Day& day = days_.back();
  ++day.rows;
  for (std::size_t feature = 0; feature < row.size(); ++feature) ++day.counts[feature][tenth_of(feature, row[feature])];
}

// The last day is whole now. Days that are not needed any more go.
void Drift::judge() {
  std::uint64_t rows = 0;
  for (const Day& day : days_) rows += day.rows;
  while (days_.size() > days_min && rows - days_.front().rows >= rows_min) {
    rows -= days_.front().rows;
    days_.pop_front();
  }
  if (days_.size() < days_min || rows < rows_min) return;
  psi_.resize(tenths_.size());
  for (std::size_t feature = 0; feature < psi_.size(); ++feature) psi_[feature] = psi_of(feature, rows);
}

// A tenth without a row counts as half a row: its logarithm would be without end.
double Drift::psi_of(std::size_t feature, std::uint64_t rows) const {
  const auto& between = tenths_[feature];
  if (std::adjacent_find(between.begin(), between.end()) != between.end()) return 0;
  double psi = 0;
  for (std::size_t tenth = 0; tenth < 10; ++tenth) {
    std::uint64_t count = 0;
    for (const Day& day : days_) count += day.counts[feature][tenth];
    const double share = std::max(static_cast<double>(count), 0.5) / static_cast<double>(rows);
    psi += (share - 0.1) * std::log(share / 0.1);
  }
  return psi;
}

std::optional<std::size_t> Drift::drifted() const {
  const auto most = std::max_element(psi_.begin(), psi_.end());
  if (most == psi_.end() || !(*most > psi_max)) return std::nullopt;
  return static_cast<std::size_t>(most - psi_.begin());
}

}  // namespace tally::advice
