// The parts of the netting book's `evolve` that concern protective stops. They require `state.protection`.
#pragma once

#include "actors/netting_book/netting_book.hpp"
#include "messages/codes.hpp"

namespace tally::netting {

// The name of the deadline at which stops are checked. With the suffix ":SOURCE", the deadline ends that source's back-off.
inline constexpr std::string_view stop_deadline = "stops";
inline const RuleId stop_refused{Code::STOP_REFUSED};
// The code for returning the part of an intent that a stop still covers, because the stop's cancel is unconfirmed.
inline const RuleId stop_cancel_pending{Code::STOP_CANCEL_PENDING};

// Returns the batch of a stop order, or null if the order is no longer retained. Works without `state.protection`.
Batch* stop_batch(NettingBook::State& state, const BatchId& id);
// Pass `cause` only if the order was rejected.
void end_stop_order(NettingBook::State& state, const BatchId& id, OrderCause cause = {});

// Changes a holder's position. Call refresh_stops() after an event's last change.
void move_holder(NettingBook::State& state, SubscriptionId subscription, Quantity change);
void refresh_stops(NettingBook::State& state);

void record_stop_rows(NettingBook::State& state, const BatchId& batch, const std::vector<SplitRow>& rows);
void record_stop_returns(NettingBook::State& state, const IntentsReturned& returned);
void record_stop_crossings(NettingBook::State& state);
void record_stop_deadline(NettingBook::State& state, const DeadlineSet& set);
void record_stop_check(NettingBook::State& state, const DeadlineReached& reached);
void record_refused_exit(NettingBook::State& state, const Batch& rejected, OrderCause cause);
void convert_stops(NettingBook::State& state, const PositionsConverted& converted);

// A lost entry must not get the level of its source's previous position. Its owner reports the right one.
void forget_ended_level(NettingBook::State& state, SubscriptionId owner);

}  // namespace tally::netting
