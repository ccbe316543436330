// What the account may go beyond by itself, because prices moved: what is beyond now, and up to which prices nothing can be.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/risk_authority/exposure.hpp"

namespace tally {

struct Violation {
  std::string_view rule;
  bool halts = false;  // openings, until they are re-armed
  Money measured;
  Money allowed;
  std::string reason;           // English, for a person
  std::optional<Time> until{};  // of a halt that ends by itself
};

// Those of which nothing was said yet: losses whose halt does not stand, sizes that were not said today.
std::vector<Violation> violations_of(const RiskState& state);

}  // namespace tally
