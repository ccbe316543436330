#include "app/backtest/sweeps/ranges.hpp"

#include <charconv>
#include <sstream>

namespace tally::backtest {
namespace {

constexpr std::size_t axis_values_max = 10'000;

std::uint64_t whole_number(const std::string& text, std::string_view what) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (text.empty() || error != std::errc() || end != text.data() + text.size())
    throw std::invalid_argument("'" + text + "' is not a " + std::string(what));
  return number;
}

}  // namespace

SweepAxis axis_of(const std::string& text) {
  const auto refuse = [&](const std::string& why) -> SweepAxis {
    throw std::invalid_argument("'" + text + "' " + why + ". Expected [STRATEGY.]NAME=LOW:HIGH:STEP, or a list such as NAME=5,20,50.");
  };
  const std::size_t equals = text.find('=');
  if (equals == std::string::npos || equals == 0) return refuse("has no parameter name");
  SweepAxis axis;
  axis.parameter = text.substr(0, equals);
  if (const std::size_t point = axis.parameter.rfind('.'); point != std::string::npos) {
    axis.strategy = axis.parameter.substr(0, point);
    axis.parameter = axis.parameter.substr(point + 1);
  }
  const bool is_list = text.find(',') != std::string::npos && text.find(':') == std::string::npos;
  std::vector<ParameterValue> parts;
  std::stringstream range(text.substr(equals + 1));
  try {
    for (std::string part; std::getline(range, part, is_list ? ',' : ':');) parts.push_back(ParameterValue::parse(part));
  } catch (const DecimalError& error) {
    return refuse(std::string("has an invalid number: ") + error.what());
  }
  if (is_list && !parts.empty()) {
    const std::set<ParameterValue> distinct(parts.begin(), parts.end());
    axis.values.assign(distinct.begin(), distinct.end());
    return axis;
  }
  if (parts.size() != 3) return refuse("has no valid range");
  const ParameterValue low = parts[0], high = parts[1], step = parts[2];
  if (step <= ParameterValue{}) return refuse("has a step that is not positive");
  if (high < low) return refuse("has HIGH below LOW");
  for (ParameterValue value = low; value <= high; value += step) {
    if (axis.values.size() == axis_values_max) return refuse("has more than " + std::to_string(axis_values_max) + " values");
    axis.values.push_back(value);
  }
  return axis;
}

Omitted omitted_of(const std::string& text) {
  Omitted omitted;
  std::stringstream list(text);
  for (std::string part; std::getline(list, part, ',');) omitted.insert(whole_number(part, "combination's number"));
  return omitted;
}

std::int64_t window_of(const std::string& text) {
  if (text.empty()) throw std::invalid_argument("is empty. Expected a duration such as 90d, 12h or 30m.");
  const std::uint64_t count = whole_number(text.substr(0, text.size() - 1), "duration such as 90d, 12h or 30m");
  const char unit = text.back();
  const std::int64_t seconds = unit == 's' ? 1 : unit == 'm' ? 60 : unit == 'h' ? 3'600 : unit == 'd' ? 86'400 : 0;
  if (seconds == 0) throw std::invalid_argument("'" + text + "' is not a duration such as 90d, 12h or 30m");
  if (count < 1 || count > 36'500)
    throw std::invalid_argument("'" + text + "' is out of range. The number must be from 1 to 36500.");
  return static_cast<std::int64_t>(count) * seconds * ns_per_s;
}

}  // namespace tally::backtest
