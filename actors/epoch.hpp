// Times before 1970, which occur in backtests. Elsewhere a time of zero means "none", and so counts as the earliest.
#pragma once

#include <algorithm>

#include "actors/rule_changes.hpp"
#include "messages/ids.hpp"

namespace tally {

// Days since 1970, rounded down.
constexpr std::int64_t utc_day_number(Time at) { return at.ns / ns_per_day - (at.ns % ns_per_day < 0 ? 1 : 0); }

// `known` may be none.
constexpr Time newest_of(Time known, Time at) { return known == Time{} ? at : std::max(known, at); }

// The last close of 1969 is taken to be a nanosecond early.
constexpr Time distinct_from_none(Time at) { return at == Time{} ? Time{-1} : at; }

}  // namespace tally
