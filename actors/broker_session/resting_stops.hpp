// The broker session's rules for protective stops, which are the orders of batches of the kind `stop`.
//
// Invariants
//  - A stop that a broker has accepted ends only by the broker's report. If it is merely absent, it is in doubt.
//  - An orphan is a stop of this account that the broker lists, but that is not open here. Each reconciliation cancels it.
//  - During a restore's hold, orphans are the only protection of the lost purchases. They then rest until an exit is due, the
//    netting book cancels a stop in their product, or they exceed the broker's position.
//  - No order is sent while its product may have an orphan, because both could sell the same position.
#pragma once

#include "actors/broker_session/draft.hpp"

namespace tally::resting_stops {

// Checks an order request of any kind against these rules. If it fails, emits OrderRejected and returns false.
bool admit(const BrokerSessionState& state, const ClientOrderId& id, const NetOrderRequested& request, const Moment& moment,
           Out<BrokerSession::Events>& out);

// `listed` is one of the report's open orders.
bool is_orphan(const BrokerSessionState& state, Symbol account, const ExecutionReported& listed,
               const VenueStateReported& report);

// Cancels an orphan of the report, unless it is kept during a restore.
void cancel_unless_kept(const BrokerSessionState& state, const ExecutionReported& orphan, const VenueStateReported& report,
                        const Moment& moment, Out<BrokerSession::Events>& out);

bool keeps_lost_stop(const BrokerSessionState& state, ProductId product);
void cancel_orphans(const BrokerSessionState& state, ProductId product, const Moment& moment, Out<BrokerSession::Events>& out);

// Cancels a stop that the broker lists and that is over 60 days old, so that the netting book places a new one. An exchange may
// not find an order that is older than 90 days, even if it has just filled. This applies only to coins, whose markets never
// close.
void renew_if_old(const ClientOrderId& id, const VenueStateReported& report, Draft& draft);

// Marks an accepted stop as in doubt and raises an alert. Called if the broker's complete state report omits the stop.
void put_in_doubt(const ClientOrderId& id, const Order& stop, Draft& draft);

}  // namespace tally::resting_stops
