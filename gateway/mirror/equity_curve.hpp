// Equity curve of each investor, downsampled to at most points_max points. When it is full, every second point is dropped and the
// sampling interval doubles.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "gateway/mirror/rows.hpp"

namespace tally {

class EquityCurve {
 public:
  static constexpr std::size_t points_max = 600;

  // Whether the next sample is due at `at`.
  bool wants(Time at) const { return at.ns >= next_; }
  void begin(Time at);
  void add(InvestorId investor, Money worth, Money paid_in);

  // The points, oldest first. Without an investor, the total of all investors.
  std::vector<WorthRow> points(const std::optional<std::string>& investor) const;

 private:
  struct Point {
    Time at;
    std::map<InvestorId, std::pair<Money, Money>> worth;
  };

  std::vector<Point> points_;
  std::int64_t step_ = 60'000'000'000;  // ns
  std::int64_t next_ = INT64_MIN;
};

}  // namespace tally
