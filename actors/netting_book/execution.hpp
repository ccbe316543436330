// The execution of a batch of intents. Opposite intents are crossed at the mid price, and the rest is ordered. Exits never exceed
// the position at the broker. Internal to the netting book.
#pragma once

#include "actors/netting_book/returns.hpp"
#include "messages/codes.hpp"

namespace tally::netting {

inline const RuleId drift_open{Code::DRIFT_OPEN};
inline const RuleId below_min_lot{Code::BELOW_MIN_LOT};

// Whether the product has a valid and recent mid price for an internal cross.
bool mid_usable(const NettingBook::State& state, Time now);

// Whether a batch that waits for a mid price now has one, or no longer needs one.
bool can_go_on(const NettingBook::State& state, const Batch& batch, Time now);
void ask_for_mid(const Batch& batch, Time at, const Moment& moment, Output& out);

// Crosses opposite intents and orders the rest. Returns true if no order was sent, so that the batch is finished.
bool cross_and_order(const NettingBook::State& state, const Batch& batch, const Moment& moment, Returns& return_intents,
                     Output& out);

// Handles the timeout of the wait for a mid price. Entries are returned, and only the larger side of the exits is ordered.
void execute_without_mid(const NettingBook::State& state, const Batch& batch, const Moment& moment, Output& out);

// The code and reason for an order that was smaller than its batch's net quantity.
std::pair<RuleId, std::string> why_held_back(const NettingBook::State& state);

// Whether no member needs the rest of the order any more. A cancel request normally leaves the exit part of an intent in place.
bool all_want_it_cancelled(const Batch& ordered);
// Whether further fills could open a position for a subscription whose entries were halted. Fills go to an intent's exit first.
bool opens_for_stopped(const Batch& ordered);

}  // namespace tally::netting
