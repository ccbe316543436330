// Generated bars (bar_generator.hpp) one at a time: none is held, however many there are.
#pragma once

#include <functional>

#include "files/bars/bar_generator.hpp"

namespace tally::job {

// The same bars as generate_bars() has, one at each call; false after the last.
std::function<bool(BarObserved&)> bar_stream(const ProductDefined& product, std::uint64_t seed, std::size_t count,
                                             Time start = default_start, MarketTraits traits = {});

}  // namespace tally::job
