// Stops that the broker has refused as too far from the price. Such a stop is deferred: the node watches its level, and does not
// expect it to rest. It is sent again when the price moves towards it, or after a pause. Other stops are not affected.
//
// After a restore, a stop is also deferred while the lost node's stop protects fills that have no owner yet.
//
// These functions require `state.protection`.
#pragma once

#include "actors/netting_book/netting_book.hpp"

namespace tally::netting {

// The price at which a deferred stop is sent again before its pause ends.
Price retry_price(const NettingBook::State& state, const SourceStop& stop);

void defer_stop(const NettingBook::State& state, const SourceStop& stop, const Moment& moment, Out<NettingBook::Events>& out);

// Handles a stop order that was refused because the lost node's stop rests. Returns false if that stop is to be replaced now.
bool defer_to_lost_stop(const NettingBook::State& state, const SourceStop& stop, const Moment& moment,
                        Out<NettingBook::Events>& out);
void retry_deferred_stops(const NettingBook::State& state, const Moment& moment, Out<NettingBook::Events>& out);

// Returns false if the deadline is not that of a deferral.
bool record_deferral(NettingBook::State& state, const DeadlineSet& set);
void end_deferrals(NettingBook::State& state, const DeadlineReached& reached);
// Call it before `price` becomes the book's mark.
void end_deferrals(NettingBook::State& state, Price price);

}  // namespace tally::netting
