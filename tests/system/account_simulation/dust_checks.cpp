// Simulation checks that the account gives up an order as too small only if the broker would not take it.
#include "tests/system/account_simulation/dust_checks.hpp"

#include <algorithm>

#include "messages/codes.hpp"

namespace tally::account_simulation {

void DustChecks::on_event(const Message& event) {
  if (const auto* report = get_if<InstrumentReported>(&event)) instruments_[report->product] = *report;
  for (const auto& [product, instrument] : instruments_)
    recent_minimums_[product] = std::max(recent_minimums_[product], smallest_order(product));
  if (const auto* released = get_if<IntentReleased>(&event)) on_release(*released);
}

void DustChecks::forget_earlier_minimums() {
  for (auto& [product, minimum] : recent_minimums_) minimum = smallest_order(product);
}

// In whole lots, at the lowest price that the account may be using.
Quantity DustChecks::smallest_order(ProductId product) const {
  const ProductDefined& definition = universe_.definition(product);
  const auto instrument = instruments_.find(product);
  if (instrument == instruments_.end()) return definition.lot;
  const auto lots_to_reach = [](Int128 total, Int128 per_lot) {
    return static_cast<std::int64_t>((total + per_lot - 1) / per_lot);
  };
  std::int64_t lots = std::max<std::int64_t>(lots_to_reach(instrument->second.quantity_min.units(), definition.lot.units()), 1);
  if (const auto price = prices_.current().find(product); price != prices_.current().end() && price->second.low > Price{}) {
    const Int128 lot_value = Int128{price->second.low.units()} * definition.lot.units() * definition.multiplier;
    lots = std::max(lots, lots_to_reach(instrument->second.notional_min.units(), lot_value));
  }
  return fraction_of(definition.lot, lots, 1);
}

void DustChecks::on_release(const IntentReleased& released) {
  const ProductId product = released.product;
  Quantity minimum = std::max(universe_.definition(product).lot, recent_minimums_[product]);
  // If another subscription is short, a cash venue holds less than the seller owns. The balance and the rest may both be too
  // small.
  if (released.quantity < Quantity{} && is_short_(product)) minimum += minimum;
  const bool is_called_dust = released.rule == Code::QUANTITY_BELOW_MINIMUM || released.rule == Code::NOTIONAL_BELOW_MINIMUM;
  if (abs(released.quantity) < minimum) {
    Quantity& unsellable = unsellable_[{released.intent.subscription, product}];
    unsellable = std::max(unsellable, abs(released.quantity));
    if (is_called_dust) log_.coverage.count("dust checked");
  } else if (is_called_dust) {
    violate("only an order below the broker's minimum is dust", released.intent.subscription, "gives up", released.quantity,
            product, "although the broker takes", minimum);
  }
}

bool DustChecks::is_dust(SubscriptionId subscription, ProductId product, Quantity position) const {
  const Quantity whole_lots = multiple_of(abs(position), universe_.definition(product).lot);
  const auto tried = unsellable_.find({subscription, product});
  return whole_lots < smallest_order(product) || (tried != unsellable_.end() && whole_lots <= tried->second);
}

}  // namespace tally::account_simulation
