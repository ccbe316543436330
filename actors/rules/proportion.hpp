// An exact proportion of an amount.
#pragma once

#include "messages/decimal.hpp"

namespace tally {

// floor(whole x part / total), with no overflow in between. whole >= 0, part >= 0, total > 0. Throws DecimalError if the result
// does not fit.
Money proportion_of(Money whole, Int128 part, Int128 total);

}  // namespace tally
