// Detection of risk limits that price moves breach without a trade. limit_watch.cpp also computes the price bounds within which
// no limit can be breached.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/risk_authority/exposure.hpp"

namespace tally {

struct Violation {
  std::string_view rule;
  bool halts = false;  // the breach halts entries until trading is resumed
  Money measured;
  Money allowed;
  std::string reason;           // human-readable
  std::optional<Time> until{};  // the end time, if the halt ends automatically
};

// Returns the breaches that are not reported yet: loss limits without an active halt, and exposure limits without an alert today.
std::vector<Violation> violations_of(const RiskState& state);

}  // namespace tally
