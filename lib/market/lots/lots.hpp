// FIFO lots: what a position consists of, and what closing it realizes. Subscriptions and the trade book keep theirs here.
//
// Promises: a fill closes the oldest lots first, then opens what is left of it; a fill that crosses zero does both. All
// open lots point the same way. Realized profit is (close - open) x quantity x multiplier, signed by the lot's direction,
// exact, before fees. A cross at mid is a fill like any other, under its synthetic execution id.
//
// A lot's cost basis is exact, even if a split leaves a cost per share that no Price can hold. Closing a whole lot, in any number
// of parts, takes exactly its cost basis. conversion.hpp has the changes that are not trades.
#pragma once

#include <boost/describe.hpp>
#include <optional>
#include <vector>

#include "messages/decimal.hpp"
#include "messages/ids.hpp"
#include "messages/multiplier.hpp"

namespace tally {

struct Lot {
  Quantity quantity;       // signed, never zero
  Price price;
  ExecutionId execution;   // that opened it
  Time opened_at;
  Money cost_rest{};       // the signed cost basis minus price x quantity x multiplier; zero for an ordinary fill
  bool operator==(const Lot&) const = default;
};
BOOST_DESCRIBE_STRUCT(Lot, (), (quantity, price, execution, opened_at, cost_rest))

// A fill or cross, or a subscription's part of one.
struct LotFill {
  Quantity quantity;       // signed
  Price price;
  Multiplier multiplier = 1;
  ExecutionId execution;
  Time at;
  std::optional<Money> cost{};  // the amount paid (< 0: received), if it is not price x quantity x multiplier
};

// One segment of a closing: the part of a fill that met one lot.
struct TradeMatch {
  Quantity quantity;       // signed as the lot was: > 0 where a long was closed
  Price opened;
  Price closed;
  ExecutionId opening;
  ExecutionId closing;
  Time opened_at;
  Time closed_at;
  Money realized;          // before fees
  Money cost{};            // the cost basis that was closed, signed as `quantity`. The proceeds are cost + realized
};
BOOST_DESCRIBE_STRUCT(TradeMatch, (), (quantity, opened, closed, opening, closing, opened_at, closed_at, realized, cost))

using Lots = std::vector<Lot>;  // oldest first

// The segments `fill` closes, oldest first; none where it only opens. Reads only.
std::vector<TradeMatch> matches_of(const Lots& lots, const LotFill& fill);

// Books `fill` and returns what it realized.
Money take(Lots& lots, const LotFill& fill);

Quantity position_of(const Lots& lots);

// The amount paid for a long, or received for a short.
Money cost_of(const Lots& lots, Multiplier multiplier);

// The signed cost basis: < 0 for a short. Unrealized P&L is notional(mark, position, multiplier) - cost_basis.
Money cost_basis(const Lot& lot, Multiplier multiplier);
Money cost_basis(const Lots& lots, Multiplier multiplier);

// Sets the lot's price to the nearest cost per unit, and keeps the difference in `cost_rest`.
void set_cost_basis(Lot& lot, Money cost, Multiplier multiplier);

// value x part / whole, to the nearest unit. `whole` is not zero. Throws DecimalError if the result does not fit.
Int128 prorated_units(Int128 value, Int128 part, Int128 whole);

template <class Value, class Share>
Value prorated(Value value, Share part, Share whole) {
  return Value::from_units(prorated_units(value.units(), part.units(), whole.units()));
}

}  // namespace tally
