// Every order pays at least the minimum commission, so only the lowest fee can be that minimum. It is one if an order of another
// size has paid the same, or if the broker's reported rate does not explain it.
#include "actors/treasury/paid_orders.hpp"

#include <algorithm>

#include "actors/rules/capital.hpp"

namespace tally {
namespace {

constexpr std::size_t paid_orders_max = 16;
constexpr Int128 rounded_fee_units_max = 25;  // smaller fees may be equal, or above their rate, only because they are rounded

// A commission per share or by value would differ between such orders.
bool differ_in_size(const PaidOrder& a, const PaidOrder& b) {
  return a.quantity != b.quantity && abs(a.value - b.value).units() > std::max(a.value, b.value).units() / 10;
}

bool exceeds_reported_rate(const TreasuryState& state, const PaidOrder& paid) {
  const std::optional<Ratio>& rate = state.markets.at(paid.product).orders.commission.rate;
  return rate && paid.fee > scaled(paid.value, Ratio::from_units(rate->units() / 2 * 3), Ratio::whole(1), Rounding::up);
}

}  // namespace

void record_paid_order(VenueCosts& costs, const PaidOrder& fill) {
  if (!costs.remote || fill.order.empty()) return;
  auto paid = std::ranges::find(costs.orders, fill.order, &PaidOrder::order);
  if (paid == costs.orders.end()) {
    if (costs.orders.size() == paid_orders_max) costs.orders.erase(costs.orders.begin());
    paid = costs.orders.insert(costs.orders.end(), PaidOrder{fill.order, fill.product});
  }
  paid->quantity += fill.quantity;
  paid->value += fill.value;
  paid->fee += fill.fee;
}

void record_paid_order(VenueCosts& costs, const FillSplit& fill) {
  if (!costs.remote) return;
  const Money value = abs(notional(fill.price, fill.quantity, multiplier_of(fill)));
  record_paid_order(costs, PaidOrder{fill.order, fill.batch.product, abs(fill.quantity), value, fill.fee});
}

Money shown_minimum_commission(const TreasuryState& state, const HeldMarket& market) {
  // A broker may trade some products for free, and a conversion has a tariff of its own.
  const auto is_comparable = [&](const PaidOrder& paid) {
    const ProductDefined& terms = state.markets.at(paid.product).terms;
    return paid.product == market.terms.product ||
           (paid.fee > Money{} && terms.currency == market.terms.currency && terms.base_currency == market.terms.base_currency);
  };
  const PaidOrder* cheapest = nullptr;
  for (const PaidOrder& paid : state.costs.orders)
    if (is_comparable(paid) && (!cheapest || paid.fee < cheapest->fee)) cheapest = &paid;
  if (!cheapest || cheapest->fee.units() <= market.terms.minimum_unit.units() * rounded_fee_units_max) return {};
  const bool is_shown = std::ranges::any_of(state.costs.orders, [&](const PaidOrder& paid) {
    return paid.fee == cheapest->fee && is_comparable(paid) &&
           (differ_in_size(paid, *cheapest) || exceeds_reported_rate(state, paid));
  });
  return is_shown ? cheapest->fee : Money{};
}

}  // namespace tally
