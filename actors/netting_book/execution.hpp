// The execution of a batch of intents. Opposite intents are crossed at the mid price, and the rest is ordered. Exits never exceed
// the position at the broker. Internal to the netting book.
#pragma once

#include "actors/netting_book/returns.hpp"
#include "messages/codes.hpp"

namespace tally::netting {

inline const RuleId drift_open{Code::DRIFT_OPEN};
inline const RuleId below_min_lot{Code::BELOW_MIN_LOT};

// Crosses opposite intents and orders the rest. A batch with both sides needs a usable mid.
void cross_and_order(const NettingBook::State& state, const Batch& batch, const Moment& moment, Returns& return_intents,
                     Output& out);

// The code and reason for an order that was smaller than its batch's net quantity.
std::pair<RuleId, std::string> why_held_back(const NettingBook::State& state);

// Whether no member needs the rest of the order any more. A cancel request normally leaves the exit part of an intent in place.
bool all_want_it_cancelled(const Batch& ordered);
// Whether further fills could open a position for a subscription whose entries were halted. Fills go to an intent's exit first.
bool opens_for_stopped(const Batch& ordered);

}  // namespace tally::netting
