// The operator's tasks for transfers and for differences in the broker's cash.
//
// Each task has a remedy, which is advice for the operator. Its first command is the next step, and the text states what the
// broker's statement must show before that is run. No remedy books an amount that a pending transfer may explain.
#pragma once

#include "actors/treasury/state.hpp"
#include "node/operations/task_list.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

void add_cash_tasks(ShardReading& reading, Symbol account, Time now, TaskList& tasks);

// When the oldest drift was found. None unless every drift is a difference that only the broker's cash balance shows.
std::optional<Time> start_of_balance_difference(const TreasuryState& treasury);

// Turns the warnings about that difference into notes, because the broker may still report the payment that explains it.
void await_late_payments(std::vector<HealthProblem>& tasks);

// The part of add_cash_tasks() that reports overdrawn investors (overdraft_tasks.cpp).
void add_overdraft_tasks(ShardReading& reading, Symbol account, Time now, TaskList& tasks);

}  // namespace tally
