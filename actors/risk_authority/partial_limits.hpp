// Merging of a partial ChangeLimits into the limits in force, so that a sender never has to know the limits that it leaves alone.
#pragma once

#include <string>

#include "messages/risk.hpp"

namespace tally {

inline constexpr std::string_view picker_key_field = "picker_key";

// Returns the first name in `change.only` that is not a limit field, if any.
std::optional<std::string> unknown_limit_field(const ChangeLimits& change);

// The limits after `change`.
RiskLimits merged_limits(RiskLimits in_force, const ChangeLimits& change);
EquityLimits merged_equity_limits(EquityLimits in_force, const ChangeLimits& change);

}  // namespace tally
