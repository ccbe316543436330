// Operator tasks for fees that no cash covers, and for income that is not invested.
#pragma once

#include "actors/treasury/plans/plans.hpp"
#include "node/operations/task_list.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

// True if the investor's cash is about to change, or if a more urgent task, such as insolvency, applies.
bool is_cash_unsettled(const TreasuryState& treasury, InvestorId investor);

// The investors for whom `tally fee collect` would sell, and the fees that their cash and their announced income do not cover.
InvestorAmounts uncovered_fees(const TreasuryState& treasury);

// The arguments with which `tally fee collect` covers those investors, such as " ann". Empty for everybody.
std::string fee_collection_scope(const InvestorAmounts& uncovered);

void add_unpaid_fee_tasks(const TreasuryState& treasury, TaskList& tasks);
void add_idle_income_tasks(ShardReading& reading, Symbol account, TaskList& tasks);

}  // namespace tally
