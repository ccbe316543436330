// Fees for a deposit or a withdrawal, as an adapter reports them. They are never shared. Without an owner, they become a drift.
#pragma once

#include "actors/treasury/state.hpp"
#include "market/lots/transfer_fee.hpp"

namespace tally {

bool is_transfer_fee(const AccountFact& fact, std::uint16_t rules);

// Throws DecimalError if the fact does not have its transfer's amount.
TransferFeeOwner reported_fee_owner(const TreasuryState& state, const AccountFact& fact);

}  // namespace tally
