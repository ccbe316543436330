// A subscription's record of an exit that was made while lost trades (messages/restores.hpp) had no owners. The netting book had
// to guess whose those were, so their assignment can leave the subscription with a position again. That position is a leftover.
// It is no entry, whatever the source's direction is by then, and unwanted() is true for it.
//
// The record is `restore_exit_at`. An entry or a lot move removes it.
#pragma once

#include "actors/subscription/subscription.hpp"

namespace tally::wishes {

// To be called when the book announces such an exit, before its fill.
void expect_exit_in_restore(Subscription::State& state);

// To be called before a fill of its own order changes the position.
void note_exit_in_restore(Subscription::State& state, const IntentId& intent, const LotFill& fill);

bool has_exited_in_restore(const Subscription::State& state);

bool holds_leftover(const Subscription::State& state);

}  // namespace tally::wishes
