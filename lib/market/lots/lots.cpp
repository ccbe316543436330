#include "market/lots/lots.hpp"

#include "messages/big_integers.hpp"

namespace tally {
namespace {

// A part of a fill that closes all or part of a lot. All three are signed as the lot.
struct ClosedPart {
  Quantity quantity;
  Money cost;
  Money proceeds;
};

// Removes a part with its cost, exactly. With a fractional multiplier, the notionals of two parts need not add up to the whole.
void reduce_lot(Lot& lot, Quantity part, Money cost, Multiplier multiplier) {
  if (lot.cost_rest != Money{} || !multiplier.is_whole())
    lot.cost_rest = cost_basis(lot, multiplier) - cost - notional(lot.price, lot.quantity - part, multiplier);
  lot.quantity -= part;
}

// Walks the lots that `fill` closes, oldest first: visit(lot, part). Returns the rest of the fill, which opens a lot.
template <class Visit>
Lot close_oldest(const Lots& lots, const LotFill& fill, Visit visit) {
  Lot rest{fill.quantity, fill.price, fill.execution, fill.at};
  if (fill.cost) rest.cost_rest = *fill.cost - notional(fill.price, fill.quantity, fill.multiplier);
  const auto cost_of_part = [&](const Lot& lot, Quantity part) {
    const Money at_price = notional(lot.price, part, fill.multiplier);
    return lot.cost_rest == Money{} ? at_price : at_price + prorated(lot.cost_rest, part, lot.quantity);
  };
  for (const Lot& lot : lots) {
    if (rest.quantity == Quantity{} || sign(rest.quantity) == sign(lot.quantity)) break;
    const Quantity part = abs(rest.quantity) < abs(lot.quantity) ? -rest.quantity : lot.quantity;
    const Money proceeds = cost_of_part(rest, part);
    visit(lot, ClosedPart{part, cost_of_part(lot, part), proceeds});
    reduce_lot(rest, -part, -proceeds, fill.multiplier);
  }
  return rest;
}

}  // namespace

std::vector<TradeMatch> matches_of(const Lots& lots, const LotFill& fill) {
  std::vector<TradeMatch> matches;
  close_oldest(lots, fill, [&](const Lot& lot, const ClosedPart& part) {
    matches.push_back({part.quantity, lot.price, fill.price, lot.execution, fill.execution, lot.opened_at, fill.at,
                       part.proceeds - part.cost, part.cost});
  });
  return matches;
}

Money take(Lots& lots, const LotFill& fill) {
  Money realized;
  std::ptrdiff_t closed = 0;  // lots that are gone
  ClosedPart last;
  Quantity kept;  // of the last one touched
  Lot opening = close_oldest(lots, fill, [&](const Lot& lot, const ClosedPart& part) {
    realized += part.proceeds - part.cost;
    kept = lot.quantity - part.quantity;
    closed += kept == Quantity{} ? 1 : 0;
    last = part;
  });
  lots.erase(lots.begin(), lots.begin() + closed);
  if (kept != Quantity{}) reduce_lot(lots.front(), last.quantity, last.cost, fill.multiplier);
  if (opening.quantity == Quantity{}) return realized;
  if (opening.cost_rest != Money{}) set_cost_basis(opening, cost_basis(opening, fill.multiplier), fill.multiplier);
  lots.push_back(opening);
  return realized;
}

Quantity position_of(const Lots& lots) {
  Quantity sum;
  for (const Lot& lot : lots) sum += lot.quantity;
  return sum;
}

Money cost_basis(const Lot& lot, Multiplier multiplier) { return notional(lot.price, lot.quantity, multiplier) + lot.cost_rest; }

Money cost_basis(const Lots& lots, Multiplier multiplier) {
  Money sum;
  for (const Lot& lot : lots) sum += cost_basis(lot, multiplier);
  return sum;
}

Money cost_of(const Lots& lots, Multiplier multiplier) {
  const Money basis = cost_basis(lots, multiplier);
  return !lots.empty() && lots.front().quantity < Quantity{} ? -basis : basis;
}

void set_cost_basis(Lot& lot, Money cost, Multiplier multiplier) {
  const Int128 underlying = underlying_quantity(lot.quantity, multiplier).units();
  const Int128 price = underlying == 0 ? 0 : prorated_units(cost.units(), 1, underlying);
  if (price == static_cast<std::int64_t>(price)) lot.price = Price::from_units(static_cast<std::int64_t>(price));
  lot.cost_rest = cost - notional(lot.price, lot.quantity, multiplier);
}

Int128 prorated_units(Int128 value, Int128 part, Int128 whole) {
  using Product = boost::multiprecision::int256_t;
  const Product product = Product(value) * part;
  const Product divisor = abs(Product(whole));
  const Product size = (abs(product) + divisor / 2) / divisor;
  if (size >> 127 != 0) decimal_text::overflow("a pro rata share");
  const auto units = static_cast<Int128>(size);
  return (product < 0) != (whole < 0) ? -units : units;
}

}  // namespace tally
