// How large a position one opening trade may take: sized by loss, under the terms' hard caps.
//
// Formula (the same as fixed-fractional sizing by stop distance):
//   lots = floor( risk amount / (stop_loss_ratio x |price| x multiplier x lot) )
//   risk amount = min( risk_fraction x virtual capital, loss_max )
// and then never more than
//   leverage_max x virtual capital   of notional
//   notional_max                     of notional
//   virtual capital                  of the broker's margin, if the product has one
// A written option's notional is taken at its exposure price (capital.hpp). So is its loss, unless a stop ratio below 1 bounds it.
// No stop order is placed, so a trade can lose more than the risk amount. Laws: exact, as if computed with unbounded
// rationals and rounded down once, to whole lots; more capital never gives fewer lots, a wider stop or a tighter cap never
// more. Throws DecimalError where a number leaves its range, or the lots of a crowd of such openings would; never wraps.
#pragma once

#include "messages/ledger.hpp"

namespace tally {

struct Opening {
  Money virtual_capital;   // > 0
  Ratio stop_loss_ratio;   // 0 < ratio <= 1
  Price price;             // not zero: a share of nothing is no distance
  Quantity lot;            // > 0
  Multiplier multiplier = 1;           // > 0
  std::optional<Price> exposure_price{};  // none: `price`
  Money margin_per_lot{};                 // zero: the product is not margined
};

// A whole number of lots, >= 0.
inline constexpr std::int64_t lots_max = std::int64_t{1} << 53;
Quantity size_of(const Opening& opening, const SubscriptionTerms& terms);

}  // namespace tally
