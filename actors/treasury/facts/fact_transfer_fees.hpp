// Broker fees for a deposit or a withdrawal, as a broker adapter reports them. Each is charged to one investor and never shared.
// If that investor cannot be identified, the fee becomes a drift (reconciliation break).
#pragma once

#include "actors/treasury/state.hpp"
#include "market/lots/transfer_fee.hpp"

namespace tally {

bool is_transfer_fee(const AccountFact& fact);

// Throws DecimalError if the fact's `symbol` does not contain the transferred amount.
TransferFeeOwner reported_fee_owner(const TreasuryState& state, const AccountFact& fact);

}  // namespace tally
