// Divides a follower's immediate withdrawal among the parts of their plan.
#include "actors/investor/plan_payout.hpp"

#include <algorithm>

#include "actors/investor/plan_allocation.hpp"
#include "actors/rules/keys/plan_keys.hpp"

namespace tally {
namespace {

bool raises_in_full(AllocationParts& parts, Money amount, Money unit) {
  allocate_by_weight(parts, {Flow::payout, unit, amount});
  for (const AllocationPart& part : parts) amount += part.capital - part.equity;
  return amount == Money{};
}

// Locks all money that only a sale would free. A subscription gives no more than its share if it may be about to enter, or if
// no later sale would refill it.
AllocationParts without_sales(const Investor::State& state, const PlanAllocation& divided) {
  AllocationParts parts = divided.parts;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const PlanPortfolio::Member* member = divided.places[i].member;
    if (!member || !member->holding) continue;
    const Stake& stake = member->holding->stake;
    Money tied =
        member->equity - free_cash(stake, stake.position, mark_of(state, member->product), member->holding->terms.leverage_max);
    if (parts[i].held == 0 && stake.foreign) tied = std::min(tied, parts[i].capital);  // it converts its share now
    if (parts[i].held == 0 ? divided.places[i].has_open_source : !divided.places[i].can_be_restored)
      tied = std::max(tied, parts[i].capital);
    parts[i] = {parts[i].weight, parts[i].equity, std::clamp(tied, parts[i].locked, parts[i].equity)};
  }
  return parts;
}

}  // namespace

std::optional<std::vector<WithdrawalRow>> divide_payout(const Investor::State& state, const PayoutCleared& cleared, Money amount,
                                                        Money cash, const Moment& moment, Out<Investor::Events>& out) {
  const Money unit = state.withdrawal->minimum_unit;
  const PlanPortfolio portfolio = portfolio_of(state, *cleared.plan);
  const Money unpooled = whole_units(cash - pooled_cash(state), unit).whole;
  amount -= std::min(unpooled, Money{});
  PlanAllocation allocation(
      state, portfolio, {Flow::payout, std::max(unpooled, Money{}), unit, cleared.lots, cleared.sources, true, cleared.costs});
  if (!raises_in_full(allocation.parts, amount, unit)) return std::nullopt;
  if (AllocationParts from_cash = without_sales(state, allocation); raises_in_full(from_cash, amount, unit))
    allocation.parts = from_cash;

  std::vector<WithdrawalRow> rows;
  boost::container::flat_map<GroupId, Money> from_pools;
  for (std::size_t i = 0; i < allocation.parts.size(); ++i) {
    const PlanAllocation::Place& place = allocation.places[i];
    const Money released = place.member ? std::max(place.member->equity - allocation.parts[i].capital, Money{}) : Money{};
    if (released > Money{}) rows.push_back({place.member->subscription, released, mark_of(state, place.member->product)});
    if (const Money pooled = -allocation.change(i) - released; place.part && pooled > Money{})
      from_pools[*place.part->group] += pooled;
  }
  Money from_free_cash = -allocation.change(allocation.parts.size() - 1);
  for (const GroupId dropped : portfolio.dropped_groups)
    if (const Money pooled = std::min(from_free_cash, state.groups.at(dropped).pool); pooled > Money{})
      from_free_cash -= from_pools[dropped] = pooled;
  for (const auto& [name, pooled] : from_pools) {
    const Investor::Group& group = state.groups.at(name);
    const std::string cause = std::string(cleared.key.text()) + ' ' + group.pool.text();
    out(GroupUpdated{plan_step_key(fingerprint_of(cause)), name, cleared.investor, group.source, group.slots, group.timing,
                     -pooled, group.minimum_unit, 0, moment.now, group.same_open});
  }
  std::ranges::sort(rows, {}, &WithdrawalRow::subscription);
  return rows;
}

}  // namespace tally
