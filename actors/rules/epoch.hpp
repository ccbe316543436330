// Helpers for times before 1970, which occur in backtests. A time of zero means "unset", and must count as earlier than these.
#pragma once

#include <algorithm>

#include "messages/ids.hpp"

namespace tally {

// Days since 1970, rounded down.
constexpr std::int64_t utc_day_number(Time at) { return at.ns / ns_per_day - (at.ns % ns_per_day < 0 ? 1 : 0); }

// Returns the later time, or `at` if `known` is unset.
constexpr Time newest_of(Time known, Time at) { return known == Time{} ? at : std::max(known, at); }

// Moves a time of exactly zero, such as the last bar close of 1969, one nanosecond back so that it does not read as unset.
constexpr Time distinct_from_none(Time at) { return at == Time{} ? Time{-1} : at; }

}  // namespace tally
