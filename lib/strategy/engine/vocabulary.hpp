// The words that every strategy knows: the series of a bar, functions, and the outputs of indicators that have several.
#pragma once

#include <array>
#include <optional>
#include <span>
#include <string_view>

#include "strategy/indicators/bar.hpp"

namespace tally::strategy {

enum class Field : unsigned char { open, high, low, close, volume };
inline constexpr std::array<std::string_view, 5> field_names = {"open", "high", "low", "close", "volume"};
std::optional<Field> field_of(std::string_view name);

inline double value_of(const indicators::Bar& bar, Field field) {
  const double* const values[] = {&bar.open, &bar.high, &bar.low, &bar.close, &bar.volume};
  return *values[static_cast<unsigned char>(field)];
}

inline constexpr std::array<std::string_view, 6> function_names = {"crosses_above", "crosses_below", "abs",
                                                                   "min",           "max",           "advice"};
inline constexpr std::array<std::string_view, 3> reserved_words = {"and", "or", "not"};

// The words below are not reserved. A role or an indicator of the same name takes precedence.
inline constexpr std::array<std::string_view, 4> unreserved_functions = {"log", "sqrt", "if", "rank"};
inline constexpr std::string_view session_vwap_name = "session_vwap";

enum class PositionField : unsigned char { entry, bars_held, highest, lowest, direction };
inline constexpr std::array<std::string_view, 5> position_names = {"entry", "bars_held", "highest", "lowest", "direction"};

// Numbers come first, then conditions.
enum class ClockField : unsigned char {
  minute_of_day, weekday, day_of_month, month, minutes_since_open, minutes_to_close,
  first_of_week, first_of_month, last_of_week, last_of_month,
};
inline constexpr std::array<std::string_view, 10> clock_names = {
    "minute_of_day",    "weekday",       "day_of_month",   "month",        "minutes_since_open",
    "minutes_to_close", "first_of_week", "first_of_month", "last_of_week", "last_of_month"};
constexpr bool is_condition(ClockField field) { return field >= ClockField::first_of_week; }
constexpr bool needs_calendar(ClockField field) {
  return field == ClockField::minutes_since_open || field == ClockField::minutes_to_close || field >= ClockField::last_of_week;
}

enum class Exit : unsigned char { stop, take, trail, bars };
inline constexpr std::array<std::string_view, 4> exit_names = {"stop", "take", "trail", "bars"};

// The index of `name` in one of these lists, as its enumerator.
template <class Enum, std::size_t Size>
std::optional<Enum> word_among(const std::array<std::string_view, Size>& names, std::string_view name) {
  for (std::size_t i = 0; i < Size; ++i)
    if (names[i] == name) return static_cast<Enum>(i);
  return std::nullopt;
}

bool is_function(std::string_view name);

// What the outputs of an indicator are called in expressions, in the order of its columns; empty where it has one only.
std::span<const std::string_view> outputs_of(std::string_view kind);

// Whether the indicator reads the closes alone, so that another series may stand in their place: ema(high, 20).
bool reads_one_series(std::string_view kind);

// How a split changes an output of the indicator: like its input (1), not at all (0), or like a volume (-1).
int degree_of(std::string_view kind, std::size_t output);

}  // namespace tally::strategy
