// The triggering of protective stops at the simulated exchange. A stop triggers at its level, or at the open after a gap.
#pragma once

#include "actors/simulated_exchange/state.hpp"

namespace tally::matching {

inline bool is_protective(const VenueOrder& order) { return order.command.batch.kind == BatchKind::stop; }

// Triggers the stop if the market's newest closed bar reaches its level after `from`.
void trigger_in_closed_bar(const VenueConfigured& settings, const VenueMarket& market, Time from, VenueOrder& stop);

// Triggers the stop in a bar that has not closed. Only the open counts, because a later fill would reveal future prices.
void trigger_at_open(const VenueConfigured& settings, const VenueMarket& market, VenueOrder& stop);

// An account learns of a fill only when its bar closes, whereas a broker would have had the stop right after the fill. So a stop
// that is placed at that close is matched against the rest of the bar.
void trigger_on_arrival(const SimulatedExchangeState& state, VenueOrder& stop);

}  // namespace tally::matching
