// The facts that make up an open drift, each with the subscriptions that held the product at its effective time
// (position_trail.hpp).
#pragma once

#include "node/account/pro_rata.hpp"

namespace tally {

struct DriftPart {
  Quantity quantity;
  Money amount;
  std::string cause;
  std::vector<DriftHolder> holders;  // ascending. For a trade's fee, the subscriptions in that trade, with their parts of it
};

// The parts add up to the drift. Neighbouring facts with the same cause and holders are one part. `holders` are today's, from
// which the journal is read backwards.
std::vector<DriftPart> drift_history(const Journal& journal, Symbol account, std::uint64_t drift, ProductId product,
                                     const std::vector<DriftHolder>& holders);

}  // namespace tally
