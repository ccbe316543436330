// Parses training labels and computes triple-barrier outcomes. An outcome is positive if the price touches the upper barrier
// first. If a bar touches both barriers, or the horizon expires, the close decides.
#include "strategy/advice/label.hpp"

#include <algorithm>
#include <charconv>
#include <stdexcept>

#include "strategy/indicators/number_text.hpp"

namespace tally::advice {
namespace {

constexpr std::uint64_t pending_samples_max = 1'000'000;

[[noreturn]] void throw_invalid_label(std::string_view text) {
  throw std::invalid_argument("'" + std::string(text) +
                              "' is not a valid label. Use trade or barrier(HORIZON,WIDTH), e.g. barrier(60m,1.25). " +
                              "The horizon is at most 365d and the width is 0.01 to 100 average true ranges");
}

std::string length_text(std::int64_t ns) {
  const std::int64_t seconds = ns / ns_per_s;
  if (ns > ns_per_day && ns % ns_per_day == 0) return std::to_string(ns / ns_per_day) + 'd';
  if (seconds % 3'600 == 0) return std::to_string(seconds / 3'600) + 'h';
  if (seconds % 60 == 0) return std::to_string(seconds / 60) + 'm';
  return std::to_string(seconds) + 's';
}

}  // namespace

std::int64_t horizon_of(std::string_view text) {
  std::int64_t count = 0;
  const char* const end = text.data() + text.size();
  const auto [unit, code] = std::from_chars(text.data(), end, count);
  if (code == std::errc() && end - unit == 1)
    for (const auto& [letter, seconds] : {std::pair{'s', 1}, {'m', 60}, {'h', 3'600}, {'d', 86'400}})
      if (*unit == letter && count >= 1 && count <= 365 * 86'400 / seconds) return count * seconds * ns_per_s;
  throw std::invalid_argument("'" + std::string(text) +
                              "' is not a valid duration. Use a value such as 90m, 4h or 5d, up to 365d");
}

Label Label::parse(std::string_view text) {
  std::string without_spaces(text);
  std::erase(without_spaces, ' ');
  if (without_spaces == "trade") return {Kind::trade, 0, 0};
  constexpr std::string_view head = "barrier(";
  const std::size_t comma = without_spaces.find(',');
  if (!without_spaces.starts_with(head) || !without_spaces.ends_with(')') || comma == std::string::npos)
    throw_invalid_label(text);
  Label label;
  try {
    label.horizon_ns = horizon_of(without_spaces.substr(head.size(), comma - head.size()));
  } catch (const std::invalid_argument&) {
    throw_invalid_label(text);
  }
  const char* const end = without_spaces.data() + without_spaces.size() - 1;
  const auto [read_to, code] = std::from_chars(without_spaces.data() + comma + 1, end, label.width, std::chars_format::fixed);
  if (code != std::errc() || read_to != end || !(label.width >= 0.01 && label.width <= 100)) throw_invalid_label(text);
  return label;
}

std::string Label::text() const {
  if (kind == Kind::trade) return "trade";
  return "barrier(" + length_text(horizon_ns) + ',' + indicators::number_text(width) + ')';
}

void BarrierWatch::take(std::int64_t closed_at, const indicators::Bar& bar, std::vector<LabelOutcome>& outcomes) {
  std::erase_if(pending_, [&](const PendingSample& sample) {
    const bool touches_upper = bar.high >= sample.above, touches_lower = bar.low <= sample.below;
    if (!touches_upper && !touches_lower && closed_at - sample.at < label_.horizon_ns) return false;
    const bool close_decides = touches_upper == touches_lower;
    outcomes.push_back({sample.at, closed_at, close_decides ? bar.close > sample.close : touches_upper,
                        close_decides && bar.close == sample.close});
    return true;
  });
  atr_.update(bar);
  close_ = bar.close;
  closed_at_ = closed_at;
}

// Starts a sample at the last bar. Returns false if the average true range is still warming up or is zero.
bool BarrierWatch::start_sample() {
  const double width = atr_.ready() ? label_.width * atr_.value() : 0;
  if (!(width > 0)) return false;
  pending_.push_back({closed_at_, close_, close_ + width, close_ - width});
  return true;
}

std::size_t BarrierWatch::checked_sample_count(std::uint64_t count) {
  if (count > pending_samples_max) throw indicators::StateError("the saved state has too many pending samples");
  return static_cast<std::size_t>(count);
}

}  // namespace tally::advice
