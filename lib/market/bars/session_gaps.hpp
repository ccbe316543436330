// Bars that are missing where the product usually trades. No calendar is asked: when it trades is told by its own bars at the
// same time of the weeks around.
//
//   a gap   a stretch without a bar in which every moment is one at which the product usually trades
//   no gap  what holds, or borders on, a time at which it rests: nights, breaks, weekends, and the holidays and short days
//           beside them; a day or two of a product that rests at weekends, and less at Christmas and New Year. Up to eleven days:
//           no holiday is longer
//   thin    where more than one bar in fifty is missing by itself the product does not trade in every bar: then only what is
//           ten times as long as usual is a gap
//
// Times are nanoseconds UTC since 1970. Memory: two numbers a stretch without a bar, of at most stretches_max.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace tally::bars {

struct SessionGap {
  std::int64_t from_ns = 0;   // when the bar before it closed
  std::int64_t until_ns = 0;  // when the next one opened
  std::uint64_t missing = 0;  // bars
};

struct SessionGapsFound {
  std::uint64_t places = 0;
  std::uint64_t missing = 0;        // bars, in all of them
  std::vector<SessionGap> longest;  // at most longest_max, the longest first
};

class SessionGaps {
 public:
  static constexpr std::size_t stretches_max = 1'000'000;  // what comes later is not looked at
  static constexpr std::size_t longest_max = 10;

  explicit SessionGaps(std::int64_t bar_length_ns) : length_(bar_length_ns) {}

  // The next bar, in order of time; or so many, of which each opens when the one before it closes.
  void see(std::int64_t opened_ns, std::int64_t closed_ns, std::uint64_t bars = 1) {
    if (bars_ == 0)
      first_ = opened_ns;
    else if (opened_ns - last_ >= length_ && stretches_.size() < stretches_max)
      stretches_.push_back({last_, opened_ns});
    last_ = closed_ns;
    bars_ += bars;
  }

  SessionGapsFound found() const;
  bool operator==(const SessionGaps&) const = default;

 private:
  struct Stretch {
    std::int64_t from, until;
    bool operator==(const Stretch&) const = default;
  };
  struct Votes {
    int seen = 0, present = 0;
  };

  std::optional<bool> has_bar(std::int64_t at) const;  // none before the first and after the last
  Votes around(const Stretch& stretch, std::int64_t at, std::int64_t rhythm) const;
  bool trades_usually(const Stretch& stretch, std::int64_t at) const;
  bool rests_at_weekends(const Stretch& stretch) const;
  std::uint64_t missing_in(const Stretch& stretch) const;

  std::int64_t length_;
  std::uint64_t bars_ = 0;
  std::int64_t first_ = 0, last_ = 0;
  std::vector<Stretch> stretches_;
};

}  // namespace tally::bars
