// The value from which a position's stop distance is measured.
#pragma once

#include "actors/subscription/subscription.hpp"

namespace tally {

// The position's signed value at its average entry price.
Money entry_value(const Subscription::State& state);

}  // namespace tally
