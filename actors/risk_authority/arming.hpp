// The startup gate. After a start, the account is disarmed, which blocks new positions until it is reconciled with the broker.
//
// A clean reconciliation arms it. So does a reconciliation that finds only the breaks with which the account traded before the
// start, or a little more missing cash, such as a fee. The restrictions caused by those breaks still apply. A journal restored
// from a backup needs a clean reconciliation, because it may lack trades.
#pragma once

#include "actors/risk_authority/risk_authority.hpp"

namespace tally {

void disarm_at_start(RiskState& state, const ShardStarted& started);
void arm_if_reconciled(RiskState& state, const ReconciliationCompleted& completed);

}  // namespace tally
