// Risk limits by the names that profiles use, as text both ways.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "messages/risk.hpp"

namespace tally {

// {"positionMax", "10"}, ... in the order of the struct, and last {"tradepickerKey", "account"}; "none" where a limit is not set.
std::vector<std::pair<std::string, std::string>> limits_as_text(const RiskLimits& limits, PickerKey key);
// The same, followed by those of the equity limits that are set. With `all`, the others are listed too.
std::vector<std::pair<std::string, std::string>> limits_as_text(const RiskLimits& limits, const EquityLimits& equity_limits,
                                                                PickerKey key, bool all = false);

// Why a person cannot mean this drawdown; nothing where he can. Entities take it: an account on paper has no cap.
const char* doubt_about_drawdown(const RiskLimits& limits);

// Sets one by "name=value" and lists it in `change.only`. Throws std::invalid_argument with what is wrong, and the known names
// where the name is.
void set_limit(ChangeLimits& change, const std::string& assignment);

// "crossing=0.4", or "crossing=none": it has no budget any more. Throws std::invalid_argument with what is wrong.
BudgetChange budget_change(const std::string& assignment);

}  // namespace tally
