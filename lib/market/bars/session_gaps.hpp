// Detection of bars that are missing during a product's usual trading hours. No calendar is used. The trading hours are inferred
// from the product's own bars at the same time in neighbouring weeks.
//
// - A stretch without bars is a gap if the product usually trades throughout it.
// - It is not a gap if it includes or adjoins a regular closure: a night, a session break or a weekend, with any adjacent
//   holidays and half days. For a product that closes at weekends, a day or two without bars counts as a holiday, as does a
//   shorter stretch at Christmas or New Year.
// - A stretch of more than eleven days is never a holiday.
// - A product with more than one gap per fifty bars is thinly traded. Only gaps of more than ten times its average size are
//   reported.
//
// Times are nanoseconds since 1970, in UTC. Memory use is two integers per stretch, for at most stretches_max stretches.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace tally::bars {

struct SessionGap {
  std::int64_t from_ns = 0;   // close time of the previous bar
  std::int64_t until_ns = 0;  // open time of the next bar
  std::uint64_t missing = 0;  // number of missing bars
};

struct SessionGapsFound {
  std::uint64_t places = 0;         // number of gaps
  std::uint64_t missing = 0;        // missing bars in all gaps
  std::vector<SessionGap> longest;  // at most longest_max, the longest first
};

class SessionGaps {
 public:
  static constexpr std::size_t stretches_max = 1'000'000;  // later stretches are ignored
  static constexpr std::size_t longest_max = 10;

  explicit SessionGaps(std::int64_t bar_length_ns) : bar_length_ns_(bar_length_ns) {}

  // Adds the next bar in time order, or a run of `bars` contiguous bars.
  void see(std::int64_t opened_ns, std::int64_t closed_ns, std::uint64_t bars = 1) {
    if (bars_ == 0)
      first_ = opened_ns;
    else if (opened_ns - last_ >= bar_length_ns_ && empty_periods_.size() < stretches_max)
      empty_periods_.push_back({last_, opened_ns});
    last_ = closed_ns;
    bars_ += bars;
  }

  SessionGapsFound found() const;
  bool operator==(const SessionGaps&) const = default;

 private:
  struct EmptyPeriod {
    std::int64_t from, until;
    bool operator==(const EmptyPeriod&) const = default;
  };
  struct NearbyBarCount {
    int samples = 0, present = 0;  // comparable times within the data, and how many of them have a bar
  };

  std::optional<bool> has_bar(std::int64_t at) const;  // nullopt outside the range of the data
  NearbyBarCount count_nearby_bars(const EmptyPeriod& period, std::int64_t at, std::int64_t cycle_ns) const;
  bool usually_trades_at(const EmptyPeriod& period, std::int64_t at) const;
  bool closes_at_weekends(const EmptyPeriod& period) const;
  std::uint64_t missing_in(const EmptyPeriod& period) const;

  std::int64_t bar_length_ns_;
  std::uint64_t bars_ = 0;
  std::int64_t first_ = 0, last_ = 0;
  std::vector<EmptyPeriod> empty_periods_;
};

}  // namespace tally::bars
