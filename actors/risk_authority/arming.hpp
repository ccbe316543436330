// The wait of entries for a reconciliation after a start.
//
// A clean reconciliation ends it. So does one that finds only the breaks with which the account traded before the start, or a
// little more missing cash, such as a fee. Those breaks keep their own effects. A restored journal needs a clean reconciliation,
// because it may lack trades.
#pragma once

#include "actors/risk_authority/risk_authority.hpp"

namespace tally {

void disarm_at_start(RiskState& state, const ShardStarted& started);
void arm_if_reconciled(RiskState& state, const ReconciliationCompleted& completed);

}  // namespace tally
