// A streaming generator of synthetic bars (bar_generator.hpp), which uses constant memory.
#pragma once

#include <functional>

#include "files/bars/bar_generator.hpp"

namespace tally::job {

// Returns a function that yields the same bars as generate_bars(), one per call, and returns false after the last.
std::function<bool(BarObserved&)> bar_stream(const ProductDefined& product, std::uint64_t seed, std::size_t count,
                                             Time start = default_start, MarketTraits traits = {});

}  // namespace tally::job
