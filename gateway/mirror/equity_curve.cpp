#include "gateway/mirror/equity_curve.hpp"

namespace tally {

void EquityCurve::begin(Time at) {
  if (points_.size() >= points_max) {
    std::vector<Point> half;
    for (std::size_t i = 0; i < points_.size(); i += 2) half.push_back(std::move(points_[i]));
    points_ = std::move(half);
    step_ *= 2;
  }
  points_.push_back({at, {}});
  next_ = at.ns + step_;
}

void EquityCurve::add(InvestorId investor, Money worth, Money paid_in) { points_.back().worth[investor] = {worth, paid_in}; }

std::vector<WorthRow> EquityCurve::points(const std::optional<std::string>& investor) const {
  std::vector<WorthRow> rows;
  for (const Point& point : points_) {
    WorthRow row{point.at, {}, {}};
    bool there = false;
    for (const auto& [id, worth] : point.worth) {
      if (investor && *investor != id.text()) continue;
      row.worth += worth.first;
      row.paid_in += worth.second;
      there = true;
    }
    if (there) rows.push_back(row);
  }
  return rows;
}

}  // namespace tally
