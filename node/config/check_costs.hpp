// Plausibility checks for the trading costs of a simulated venue, shared by profiles and backtest configurations.
#pragma once

#include "files/yaml_section.hpp"
#include "messages/venue.hpp"

namespace tally {

// Refuses a fee that no venue charges, which is usually a percentage or basis points written where a fraction belongs.
// `section` holds the keys takerFee and makerFee. Throws ProfileError.
void check_fees(const YamlSection& section, const VenueConfigured& venue);

}  // namespace tally
