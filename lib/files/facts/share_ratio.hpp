// The ratio of a split as two integers, recovered from the text or the decimal factor that data vendors publish.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace tally {

struct SplitRatio {
  std::int64_t new_shares = 1;
  std::int64_t old_shares = 1;

  double factor() const { return static_cast<double>(new_shares) / static_cast<double>(old_shares); }
  std::string text() const { return std::to_string(new_shares) + "-for-" + std::to_string(old_shares); }
  bool operator==(const SplitRatio&) const = default;
};

// Reads "7:1", "3/2", "1-for-10" or "7". Returns nothing unless both numbers are positive integers.
std::optional<SplitRatio> parse_share_ratio(std::string_view text);

// The simplest ratio within a relative `tolerance` of `factor` whose smaller number is at most `smaller_max`.
std::optional<SplitRatio> share_ratio_near(double factor, double tolerance, std::int64_t smaller_max);

}  // namespace tally
