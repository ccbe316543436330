// The wording of a broken invariant, for alerts, the status and a backtest's error.
#include "messages/invariants.hpp"

namespace tally {

std::string text_of(const InvariantBroken& broken) {
  std::string entities = broken.entities.empty() ? "an entity" : text_of(broken.entities.front());
  if (broken.entities.size() > 1) entities += " and " + std::to_string(broken.entities.size() - 1) + " more";
  return "The invariant '" + broken.invariant + "' is broken in " + entities + ", so the books may be wrong.";
}

}  // namespace tally
