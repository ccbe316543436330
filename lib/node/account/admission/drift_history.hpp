// The facts that make up an open drift, each with the subscriptions that held the product at its effective time
// (position_trail.hpp).
#pragma once

#include "node/account/admission/admit.hpp"
#include "node/account/admission/pro_rata.hpp"

namespace tally {

struct DriftPart {
  Quantity quantity;
  Money amount;
  std::string cause;
  std::vector<DriftHolder> holders;  // ascending. For a trade's fee, the subscriptions in that trade, with their parts of it
};

// The parts add up to the drift. Neighbouring facts with the same cause and holders are one part.
std::vector<DriftPart> drift_history(AdmissionContext& context, std::uint64_t drift, ProductId product);

// The released form. `holders` is not used, because the journal has today's too.
std::vector<DriftPart> drift_history(const Journal& journal, Symbol account, std::uint64_t drift, ProductId product,
                                     const std::vector<DriftHolder>& holders);

}  // namespace tally
