// Allocates an order's commission among the members (intents) of its batch. A minimum or maximum commission applies to the whole
// order, so a later fill can reallocate the fees of earlier fills.
#include "actors/netting_book/commission.hpp"

#include "actors/rules/cash_rounding.hpp"
#include "actors/rules/proportion.hpp"
#include "actors/rules/old_journals.hpp"

namespace tally::netting {
namespace {

constexpr Money proportional_fee_tolerance =
    Money::from_units(1'000'000'000);  // 1e-9 allows for the rounding of a percentage fee

Money prorated_fee(Money fee, Money part, Money whole) {
  const Money size = proportion_of(abs(fee), part.units(), whole.units());
  return fee < Money{} ? -size : size;
}

// The broker's cash rounding of one fill, allocated in proportion to notional. The shares add up exactly.
class FillRounding {
 public:
  FillRounding(const Batch& batch, Price price, Quantity quantity)
      : cost_(notional(price, quantity, batch.multiplier)), total_(cash_rounding_of(cost_, batch.cash_rounding)) {}

  Money total() const { return total_; }

  Money allocate_next(Money traded) {
    if (total_ == Money{}) return {};
    const Money before = prorated_fee(total_, allocated_notional_, abs(cost_));
    allocated_notional_ += traded;
    return prorated_fee(total_, allocated_notional_, abs(cost_)) - before;
  }

 private:
  Money cost_, total_, allocated_notional_;
};

}  // namespace

void record_costs(Batch& batch, const FillSplit& split) {
  if (!tracks_member_costs(batch.rules) || batch.members.size() == 1) return;
  batch.costs.resize(batch.members.size());
  FillRounding rounding(batch, split.price, split.quantity);
  std::size_t member_index = 0;
  for (const SplitRow& row : split.rows) {  // rows and members are both sorted by intent
    while (batch.members.at(member_index).wish.intent != row.intent) ++member_index;
    const Money traded = abs(row.cash + row.residual + row.fee);
    batch.costs[member_index].notional += traded;
    batch.costs[member_index].fee += row.fee - rounding.allocate_next(traded);
    batch.cost.notional += traded;
  }
  batch.cost.fee += split.fee - rounding.total();
  batch.paid_in_asset = batch.paid_in_asset || split.fee_quantity != Quantity{};
}

bool reallocate_commission(const Batch& batch, const OrderFilled& fill, std::span<const std::int64_t> lots,
                           std::span<Money> fees) {
  if (batch.cost.notional == Money{} || fill.kept != Quantity{} || !batch.kept.empty()) return false;
  if (batch.paid_in_asset || fill.fee_quantity != Quantity{}) return false;
  const auto traded = [&](Quantity quantity) { return abs(notional(fill.last_price, quantity, batch.multiplier)); };
  FillRounding rounding(batch, fill.last_price, fill.change());
  const Money commission = fill.fee - rounding.total();
  const FilledCost order{batch.cost.notional + traded(fill.last_quantity), batch.cost.fee + commission};
  if (abs(commission - prorated_fee(order.fee, traded(fill.last_quantity), order.notional)) <= proportional_fee_tolerance)
    return false;

  // Each share is the difference of two cumulative amounts, so the rounded shares add up to the total exactly.
  FilledCost cumulative;
  for (std::size_t i = 0; i < lots.size(); ++i) {
    const Money member_notional = traded(quantity_of(lots[i], batch.lot));
    cumulative.notional += batch.costs[i].notional + member_notional;
    const Money running = prorated_fee(order.fee, cumulative.notional, order.notional);
    fees[i] = running - cumulative.fee - batch.costs[i].fee + rounding.allocate_next(member_notional);
    cumulative.fee = running;
  }
  return true;
}

}  // namespace tally::netting
