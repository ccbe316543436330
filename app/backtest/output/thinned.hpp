// A series of any length for a picture of some width: each point stands for a run of equal length, by its lowest, highest and
// last value. Memory is bounded: when all points are taken, pairs become one.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

namespace tally::backtest {

struct ThinPoint {
  std::int64_t at = 0;  // of the last value
  double low = 0;
  double high = 0;
  double last = 0;
};

class Thinned {
 public:
  static constexpr std::size_t points_max = 2'000;  // even

  void add(std::int64_t at, double value) { add({at, value, value, value}, 1); }

  // Adds `count` values by their summary. The count is at most room().
  void add(const ThinPoint& values, std::uint64_t count) {
    if (filled_ == 0) {
      if (points_.empty()) points_.reserve(points_max);
      if (points_.size() == points_max) halve();
      points_.push_back(values);
    }
    ThinPoint& point = points_.back();
    point = {values.at, std::min(point.low, values.low), std::max(point.high, values.high), values.last};
    filled_ += count;
    if (filled_ == length_) filled_ = 0;
  }
  std::uint64_t room() const { return length_ - filled_; }

  const std::vector<ThinPoint>& points() const { return points_; }

 private:
  void halve() {
    for (std::size_t i = 0; i < points_max / 2; ++i) {
      const ThinPoint &a = points_[2 * i], &b = points_[2 * i + 1];
      points_[i] = {b.at, std::min(a.low, b.low), std::max(a.high, b.high), b.last};
    }
    points_.resize(points_max / 2);
    length_ *= 2;
  }

  std::vector<ThinPoint> points_;
  std::uint64_t length_ = 1;  // values a point
  std::uint64_t filled_ = 0;  // of the last point
};

}  // namespace tally::backtest
