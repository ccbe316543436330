// The proposed owners of a fill that a restored journal has lost (messages/restores.hpp).
//
// The broker does not know the owners of a netted order. An order that opens or closes a source's position goes to its followers.
// Any other goes to the lost payments, or else by equity. The order is a fact, so a different size never prevents a proposal.
#pragma once

#include "actors/reconciliation/restore_state.hpp"
#include "node/account/admission/admit.hpp"

namespace tally {

// An operator's answer, which limits the owners of a fill. At most one of the optional fields is set.
struct OwnerChoice {
  std::uint64_t fill = 0;
  std::optional<InvestorId> investor{};
  std::optional<PlanId> plan{};  // an entry or an exit may also include the source's followers outside the plan
  std::optional<SignalSourceId> source{};
  std::optional<std::vector<DriftShare>> shares{};
  std::optional<bool> later{};  // this fill and the newer ones stay unassigned
};
BOOST_DESCRIBE_STRUCT(OwnerChoice, (), (fill, investor, plan, source, shares, later))

enum class OwnerBasis : std::uint8_t { none, payments, equity, entry, exit, edited };
BOOST_DESCRIBE_ENUM(OwnerBasis, none, payments, equity, entry, exit, edited)

struct ProposedOwners {
  OwnerBasis basis = OwnerBasis::none;
  std::vector<DriftShare> shares{};  // they add up to the fill, unless there is a problem
  bool is_estimate = false;          // the owners would have traded another size, so the original shares may have differed
  std::string problem{};             // why nobody, or nobody of the choice, can own the fill
  std::string doubt{};               // set if a missing payment may have given the fill other owners
};

// Whether a trade since the last reconciliation hides a missing payment.
bool has_uncompared_trade(ShardReading& reading, Symbol account);

// The fill must be the oldest open one of its product.
ProposedOwners propose_owners(const LostFill& fill, const OwnerChoice& choice, AdmissionContext& context);

}  // namespace tally
