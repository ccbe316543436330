// The broker session's rules for protective stops, which are the orders of batches of the kind `stop`.
//
// Invariants
//  - A stop that a broker has accepted ends only by the broker's report. If it is merely absent, it is in doubt.
//  - An orphan is a stop of this account that the broker lists, but that is not open here. Each reconciliation cancels it.
//  - No order is sent while its product may have an orphan, because both could sell the same position.
#pragma once

#include "actors/broker_session/draft.hpp"

namespace tally::resting_stops {

// Checks the request for any order, and returns false if it has rejected it.
bool admit(const BrokerSessionState& state, const ClientOrderId& id, const NetOrderRequested& request, const Moment& moment,
           Out<BrokerSession::Events>& out);

// Takes one open order of the state with this request number. Returns whether it is an orphan.
bool cancel_if_orphan(const BrokerSessionState& state, const ExecutionReported& listed, std::uint64_t request,
                      const Moment& moment, Out<BrokerSession::Events>& out);

// Cancels an old stop that the state lists, so that the netting book places a new one. An exchange may not find an order that is
// older than 90 days, even if it has just filled. This applies only to coins, whose markets never close.
void renew_if_old(const ClientOrderId& id, const VenueStateReported& report, Draft& draft);

// A broker's complete state omits an accepted stop.
void put_in_doubt(const ClientOrderId& id, const Order& stop, Draft& draft);

}  // namespace tally::resting_stops
