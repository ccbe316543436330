#include "actors/subscription/sizing.hpp"

#include <algorithm>

#include "actors/rules/capital.hpp"
#include "messages/assert.hpp"

namespace tally {
namespace {

constexpr Ratio one = Ratio::whole(1);

// Each cap is a budget of notional. Rounding one down before the division by a lot's notional changes nothing:
// floor(floor(a / b) / c) = floor(a / (b x c)) for whole c.
Money risk_budget(const Opening& opening, const SubscriptionTerms& terms) {
  const Money budget = scaled(opening.virtual_capital, terms.risk_fraction, opening.stop_loss_ratio, Rounding::down);
  return terms.loss_max ? std::min(budget, scaled(*terms.loss_max, one, opening.stop_loss_ratio, Rounding::down)) : budget;
}

Money exposure_budget(const Opening& opening, const SubscriptionTerms& terms) {
  const Money budget = scaled(opening.virtual_capital, terms.leverage_max, one, Rounding::down);
  return terms.notional_max ? std::min(budget, *terms.notional_max) : budget;
}

Int128 lots_within(Money budget, const Opening& opening, Price price) {
  return budget.units() / abs(notional(price, opening.lot, opening.multiplier)).units();
}

Int128 lots_by_terms(const Opening& opening, const SubscriptionTerms& terms) {
  const Money by_risk = risk_budget(opening, terms);
  const Money by_exposure = exposure_budget(opening, terms);
  const Price counted = opening.exposure_price.value_or(opening.price);
  if (counted == opening.price || opening.stop_loss_ratio == one) return lots_within(std::min(by_risk, by_exposure), opening, counted);
  return std::min(lots_within(by_risk, opening, opening.price), lots_within(by_exposure, opening, counted));
}

}  // namespace

Quantity size_of(const Opening& opening, const SubscriptionTerms& terms) {
  TALLY_ASSERT(opening.price != Price{} && opening.lot > Quantity{} && opening.multiplier.is_positive());
  Int128 lots = lots_by_terms(opening, terms);
  if (opening.margin_per_lot > Money{}) lots = std::min(lots, opening.virtual_capital.units() / opening.margin_per_lot.units());
  Int128 units{};
  if (lots > lots_max || __builtin_mul_overflow(lots, opening.lot.units(), &units)) decimal_text::overflow("position sizing");
  return Quantity::from_units(units);
}

}  // namespace tally
