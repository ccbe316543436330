// The questions of `tally init` on protective stops and on who covers a shortfall. Each protection is off by default.
#pragma once

#include "app/setup/account_plan.hpp"

namespace tally {

struct ProtectionAnswers {
  std::string stop_multiple{}, close_out{}, guarantor{}, share_shortfall{};
};

// Returns the profile with the chosen protection settings. `by` is recorded as the operator who gave the instructions.
std::string with_protection(std::string profile, const AccountPlan& plan, const ProtectionAnswers& answers, const std::string& by,
                            bool interactive);

}  // namespace tally
