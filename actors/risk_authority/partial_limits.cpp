#include "actors/risk_authority/partial_limits.hpp"

#include <algorithm>

#include "messages/shape.hpp"

namespace tally {

std::optional<std::string> unknown_limit_field(const ChangeLimits& change) {
  for (const std::string& name : change.only) {
    bool known = name == picker_key_field;
    shape::for_each_member<RiskLimits>([&](auto member) { known = known || name == member.name; });
    if (!known) return name;
  }
  return std::nullopt;
}

RiskLimits merged_limits(RiskLimits in_force, const ChangeLimits& change) {
  if (change.only.empty()) return change.limits;
  shape::for_each_member<RiskLimits>([&](auto member) {
    if (std::find(change.only.begin(), change.only.end(), member.name) != change.only.end())
      in_force.*member.pointer = change.limits.*member.pointer;
  });
  return in_force;
}

}  // namespace tally
