// Merges a partial change of risk limits into those in force. `only` names the fields to change. If it is empty, all change.
#include "actors/risk_authority/partial_limits.hpp"

#include <algorithm>

#include "messages/shape.hpp"

namespace tally {
namespace {

template <class Limits>
Limits merged_fields(Limits in_force, const Limits& changed, const std::vector<std::string>& only) {
  if (only.empty()) return changed;
  shape::for_each_member<Limits>([&](auto member) {
    if (std::find(only.begin(), only.end(), member.name) != only.end()) in_force.*member.pointer = changed.*member.pointer;
  });
  return in_force;
}

}  // namespace

std::optional<std::string> unknown_limit_field(const ChangeLimits& change) {
  for (const std::string& name : change.only) {
    bool known = name == picker_key_field;
    const auto compare = [&](auto member) { known = known || name == member.name; };
    shape::for_each_member<RiskLimits>(compare);
    shape::for_each_member<EquityLimits>(compare);
    if (!known) return name;
  }
  return std::nullopt;
}

RiskLimits merged_limits(RiskLimits in_force, const ChangeLimits& change) {
  return merged_fields(in_force, change.limits, change.only);
}

EquityLimits merged_equity_limits(EquityLimits in_force, const ChangeLimits& change) {
  return merged_fields(in_force, change.equity_limits, change.only);
}

}  // namespace tally
