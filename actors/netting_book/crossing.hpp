// When opposite intents may be crossed. Internal to the netting book.
//
// A cross needs a price at which each side could trade alone: a recent mid of the open market, from after its open. Opposite
// intents wait briefly for one before their batch forms. If none comes, the two sides trade at the broker, one after the other,
// so no intent is dropped. In a closed market, only entries wait for the open. An exit is sent, because the node may be off then.
#pragma once

#include "actors/netting_book/returns.hpp"

namespace tally::netting {

bool mid_usable(const NettingBook::State& state, Time now);

// Reduces `members` to those that form the next shared batch: all, one side, or none while they wait for a mid.
void select_for_cross(const NettingBook::State& state, std::vector<Member>& members, const Moment& moment, Output& out);

// Keeps the side that has an exit. If both or neither do, the sellers stay, because their proceeds may pay for the purchases.
void keep_first_side(std::vector<Member>& members);

}  // namespace tally::netting
