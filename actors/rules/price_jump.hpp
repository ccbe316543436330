// The test for a price move that may be a stock split or a wrong price.
#pragma once

#include "messages/decimal.hpp"

namespace tally {

// Whether both prices are positive, and one is at least `factor` times the other.
bool is_price_jump(Price from, Price to, Ratio factor);

}  // namespace tally
