// Split ratios as two integers, parsed from text such as "3-for-2" or recovered from a decimal factor.
#include "files/facts/share_ratio.hpp"

#include <charconv>
#include <cmath>

namespace tally {

std::optional<SplitRatio> parse_share_ratio(std::string_view text) {
  SplitRatio ratio;
  const char* const end = text.data() + text.size();
  const auto first = std::from_chars(text.data(), end, ratio.new_shares);
  if (first.ec != std::errc() || ratio.new_shares <= 0) return std::nullopt;
  const std::string_view rest(first.ptr, end);
  if (rest.empty()) return ratio;
  for (const std::string_view separator : {":", "/", "-for-", " for "}) {
    if (!rest.starts_with(separator)) continue;
    const auto second = std::from_chars(first.ptr + separator.size(), end, ratio.old_shares);
    if (second.ec == std::errc() && second.ptr == end && ratio.old_shares > 0) return ratio;
  }
  return std::nullopt;
}

std::optional<SplitRatio> share_ratio_near(double factor, double tolerance, std::int64_t smaller_max) {
  if (!(factor > 1e-6 && factor < 1e6)) return std::nullopt;
  const double above_one = factor < 1 ? 1 / factor : factor;
  for (std::int64_t smaller = 1; smaller <= smaller_max; ++smaller) {
    const double exact = above_one * static_cast<double>(smaller);
    const std::int64_t larger = std::llround(exact);
    if (larger != smaller && std::abs(static_cast<double>(larger) / exact - 1) <= tolerance)
      return factor < 1 ? SplitRatio{smaller, larger} : SplitRatio{larger, smaller};
  }
  return std::nullopt;
}

}  // namespace tally
