// The synthetic daily bars of `tally demo --year`. The arithmetic is in integers, so a seed gives the same bars on every machine.
// Prices are pulled towards a fixed path, so every seed gives a market that rises over the year.
#pragma once

#include "app/job/bar_moments.hpp"

namespace tally::job {

// One step for each weekday from 2 January to 30 December 2024, with the products of cfg/demo-year.yaml.
std::vector<Moment> year_prices(std::uint64_t seed);

}  // namespace tally::job
