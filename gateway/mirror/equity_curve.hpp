// What each investor was worth over time, in at most points_max points: where there are more, every other one goes, and the next
// ones lie twice as far apart.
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

  // Whether a point at `at` is wanted.
  bool wants(Time at) const { return at.ns >= next_; }
  void begin(Time at);
  void add(InvestorId investor, Money worth, Money paid_in);

  // Oldest first; of everybody together where none is named.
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
