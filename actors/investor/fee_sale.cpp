// The sales for fees that an investor's cash has not covered. The allocation rule divides them like a payout. The proceeds stay
// in the subscriptions, from which the treasury then pays the fees.
#include <algorithm>

#include "actors/investor/plan_step.hpp"
#include "actors/rules/keys/plan_keys.hpp"
#include "actors/rules/lot_terms.hpp"
#include "actors/rules/trading_costs.hpp"

namespace tally {
namespace {

struct FeeSellers {
  AllocationParts parts;
  std::vector<const PlanPortfolio::Member*> members;  // by part
  Money equity;
  bool has_weight = false;

  // The treasury has taken the free cash, so a part consists of its lots and its foreign cash.
  void add(const PlanPortfolio::Member& member, Ratio weight, Price mark, const LotTerms& lot, const FixedCosts& fixed) {
    if (!member.holding || lot.value <= Money{}) return;
    const Stake& stake = member.holding->stake;
    AllocationPart part{weight, converted(stake, convertible_cash(stake, mark))};
    part.held = static_cast<std::int64_t>(abs(stake.position).units() / lot.lot.units());
    if (part.held > 0) {
      part.lot_capital = required_equity(stake, lot.lot, mark, member.holding->terms.leverage_max);
      set_order_terms(part, lot, fixed);
    }
    // The amount assumes that announced income repays an overdraft, so the sale need not.
    const Money repaid = std::clamp(-stake.cash, Money{}, std::max(stake.receivable, Money{}));
    const Money paid_equity = member.equity - receivables(stake) + stake.payable + repaid;
    part.equity = std::min(part.equity + part.capital_of(part.held), paid_equity);
    if (part.equity <= Money{}) return;
    parts.push_back(part);
    members.push_back(&member);
    equity += part.equity;
    has_weight = has_weight || weight > Ratio{};
  }
};

bool exceeds_leverage(const PlanPortfolio::Member& member, Price mark) {
  if (!member.holding) return false;
  const Stake& stake = member.holding->stake;
  const Ratio leverage = member.holding->terms.leverage_max;
  return (stake.position < Quantity{} || leverage > Ratio::whole(1)) &&
         required_equity(stake, stake.position, mark, leverage) > member.equity + stake.payable;
}

}  // namespace

// Dropped parts sell first. Subscriptions outside the plan sell only if the plan cannot raise the amount. So does a position
// above its leverage limit, because it frees no cash until it is back at that limit.
void PlanStep::sell_for_fees() {
  request_.key = numbered_key(fee_sale_key_prefix, due_.number);
  if (row_.amount <= Money{} && row_.reserved > Money{})  // a request to raise nothing replaces each sale that waits
    for (const auto& [subscription, holding] : state_.holdings)
      if (holding.stake.position != Quantity{}) request_.rows.push_back({subscription, holding.product, ResizeKind::raise});
  if (row_.amount <= Money{}) return;
  FeeSellers sellers;
  const auto add = [&](const Member& member, Ratio weight) {
    sellers.add(member, weight, mark_of(state_, member.product), lot_terms_of(due_.lots, member.product),
                fixed_costs_of(due_.costs, member.product));
  };
  std::vector<const Member*> reserve;
  const auto offer = [&](const Member& member, Ratio weight) {
    exceeds_leverage(member, mark_of(state_, member.product)) ? reserve.push_back(&member) : add(member, weight);
  };
  for (const Part& part : portfolio_.parts) {
    const Ratio weight = Ratio::from_units(part.planned->weight.units() / std::max<std::int64_t>(part.planned->slots, 1));
    for (const Member& member : part.members) offer(member, member.is_listed ? weight : Ratio{});
  }
  for (const Member& other : portfolio_.others) other.is_dropped() ? offer(other, {}) : reserve.push_back(&other);
  if (!sellers.has_weight || sellers.equity < row_.amount + weighted_share(row_.amount, sale_cost_allowance)) {
    for (const Member* member : reserve) add(*member, {});
    for (AllocationPart& part : sellers.parts) part.weight = Ratio::whole(1);  // so the largest position sells
  }
  if (sellers.parts.empty()) return;
  const Money amount = round_down_cash(std::min(row_.amount, sellers.equity));
  allocate_by_weight(sellers.parts, {Flow::payout, due_.minimum_unit, amount});

  for (std::size_t i = 0; i < sellers.parts.size(); ++i) {
    const AllocationPart& part = sellers.parts[i];
    const Member& member = *sellers.members[i];
    const Stake& stake = member.holding->stake;
    if (part.lots == part.held && (!stake.foreign || part.capital == part.equity)) continue;
    request_.rows.push_back({member.subscription, member.product, ResizeKind::raise, part.equity - part.capital,
                             mark_of(state_, member.product), stake.foreign ? stake.foreign->rate : Price{}});
    const Quantity sale = Quantity::from_units(lot_terms_of(due_.lots, member.product).lot.units() * (part.held - part.lots));
    request_.kept.push_back({member.subscription, abs(stake.position) - sale});
  }
}

}  // namespace tally
