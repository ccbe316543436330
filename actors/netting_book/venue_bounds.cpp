#include "actors/netting_book/venue_bounds.hpp"

#include "actors/given_back.hpp"
#include "actors/netting_book/legacy_wording.hpp"

namespace tally::netting {
namespace {

const RuleId not_trading{"NOT_TRADING"};
const RuleId lot_not_of_venue{"LOT_NOT_OF_VENUE"};

}  // namespace

Orderable orderable(const NettingBook::State& state, const Batch& batch, std::int64_t lots, std::uint16_t rules) {
  if (!state.bounds || lots == 0) return {lots};
  const InstrumentReported& venue = *state.bounds;
  if (!venue.trades)
    return {0, not_trading, worded(rules, legacy::venue_not_trading, "the venue is not accepting orders: {}", venue.status)};
  if (venue.lot > Quantity{} && batch.lot.units() % venue.lot.units() != 0)
    return {0, lot_not_of_venue,
            worded(rules, legacy::lot_not_of_venue,
                   "the profile's lot size of {1} is not a multiple of the venue's lot size of {0}", venue.lot, batch.lot)};
  const Quantity wanted = quantity_of(lots, batch.lot);
  if (wanted < venue.quantity_min)
    return {0, given_back::quantity_below_minimum,
            worded(rules, legacy::quantity_below_minimum, "the quantity is below the venue's minimum of {}", venue.quantity_min)};
  const Money worth = abs(notional(state.mark, wanted, batch.multiplier));
  if (worth != Money{} && worth < venue.notional_min)
    return {0, given_back::notional_below_minimum,
            worded(rules, legacy::notional_below_minimum, "the order's notional of {1} is below the venue's minimum of {0}",
                   venue.notional_min, worth)};
  if (venue.quantity_max > Quantity{} && wanted > venue.quantity_max)
    return {whole_lots(venue.quantity_max, batch.lot), given_back::ask_again,
            worded(rules, legacy::quantity_above_maximum, "the quantity exceeds the venue's maximum of {} per order",
                   venue.quantity_max)};
  return {lots};
}

}  // namespace tally::netting
