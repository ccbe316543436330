// Minute bars out of nothing but a seed: the same on every machine.
//
// Prices move as random_market.hpp says: fat tails, bursts, and nothing to earn by a rule. A bar is open, high, low and close of
// a minute's steps, rounded to ticks; volume = base x (1 + range / usual range), in whole lots. Long runs begin with short ones.
// Products of one seed move together, those of different seeds do not. Minutes have no gaps unless sessions are asked for.
#pragma once

#include "files/bars/bars.hpp"
#include "files/bars/split_mix.hpp"

namespace tally::job {

struct MarketTraits {
  bool trending = false;  // a drift that changes every three hours: what follows trends earns on it
  bool sessions = false;  // bars only while the product trades (trading_hours.hpp); prices move on, so that it opens elsewhere
};

// `count` bars of a product of default_products(), the first opening at `start`, or when its next session begins.
Series generate_bars(const ProductDefined& product, std::uint64_t seed, std::size_t count, Time start = default_start,
                     MarketTraits traits = {});

Series generate_trending_bars(const ProductDefined& product, std::uint64_t seed, std::size_t count, Time start = default_start);

}  // namespace tally::job
