#include "node/client/lost_signal.hpp"

#include <algorithm>

#include "actors/investor/groups.hpp"
#include "actors/investor/plan_allocation.hpp"
#include "actors/rules/trading_costs.hpp"
#include "actors/subscription/sizing.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "market/lots/lots.hpp"
#include "node/account/admission/position_history.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally::restoring {
namespace {

constexpr Ratio tightest_stop = per_mille(1);

// The part of a group's capital that one slot gets.
Money slot_capital(const Investor::State& state, GroupId name) {
  const Investor::Group& group = state.groups.at(name);
  Money capital = group.pool;
  for (const auto& [subscription, holding] : state.holdings)
    if (holding.group == name) capital += equity(holding.stake, mark_of(state, holding.product));
  return Money::from_units(capital.units() / group.slots);
}

// The part of a subscription's capital that its investor did not own yet, because a later deposit has supplied it.
Money capital_deposited_later(const PastInvestors& past, const Investor::State& state, SubscriptionId subscription) {
  const auto gain_of = [&](SubscriptionId name) {
    return past.changed_later.contains(name) ? std::max(past.changed_later.at(name), Money{}) : Money{};
  };
  Money gains;
  for (const auto& [name, holding] : state.holdings) gains += gain_of(name);
  const Money missing = std::min(-state.unallotted, gains);
  return missing > Money{} ? prorated(missing, gain_of(subscription), gains) : Money{};
}

// A plan gives its part a share of each payment, and of the whole equity at a rebalance.
void size_by_plan(SourceFollower& follower, const PlanPart& part, Money equity, Money paid) {
  const auto share_of = [&](Money amount) {
    return prorated(amount, part.weight, Ratio::whole(std::max<std::int64_t>(part.slots, 1)));
  };
  follower.rebalanced = share_of(equity);
  follower.capital = part.slots > 0 ? follower.rebalanced : follower.capital + share_of(paid);
}

// The value of the position that an entry gets, before it is rounded to lots.
Money entry_value(const LostOrder& order, SubscriptionTerms terms, Money capital, Ratio stop_ratio) {
  if (!terms.active || capital <= Money{}) return {};
  if (!order.past.books.allows_credit) terms.leverage_max = std::min(terms.leverage_max, cash_account_share);
  const Price one = Price::whole(1);
  const Money value = notional(one, size_of({capital, stop_ratio, one, Quantity::parse("0.0001")}, terms), 1);
  return order.lot_terms.margin > Money{} ? std::min(value, prorated(capital, order.lot_terms.value, order.lot_terms.margin))
                                          : value;
}

// The lost signal's stop ratio is known only if the source has kept its direction since.
std::pair<Ratio, Ratio> possible_stop_ratios(const LostOrder& order, SignalSourceId source) {
  const auto present = order.past.books.plans.sources.find({source, order.fill.product});
  const bool may_have_turned = std::ranges::any_of(order.fills, [&](const LostFill& other) {
    return other.product == order.fill.product && other.at > order.at && sign(other.quantity) != sign(order.fill.quantity);
  });
  if (present == order.past.books.plans.sources.end() || present->second.direction.value != sign(order.fill.quantity) ||
      may_have_turned || order.past.has_left(source, order.fill.product, present->second.direction))
    return {tightest_stop, Ratio::whole(1)};
  return {present->second.stop_ratio_min, present->second.stop_ratio_max};
}

EntryEstimate entry_with(const LostOrder& order, const SourceFollowers& followers, Money SourceFollower::*capital) {
  std::map<SignalSourceId, std::pair<Ratio, Ratio>> possible;
  for (const SourceFollower& one : followers)
    if (!possible.contains(one.source)) possible[one.source] = possible_stop_ratios(order, one.source);
  const auto value_at = [&](const SourceFollower& one, Ratio ratio) {
    const auto [tightest, widest] = possible.at(one.source);
    return entry_value(order, one.terms, one.*capital, std::clamp(ratio, tightest, widest));
  };
  const auto lots_at = [&](Ratio ratio) {
    std::int64_t lots = 0;
    for (const SourceFollower& one : followers)
      lots += one.exits + std::max<std::int64_t>(order.lots_worth(value_at(one, ratio)) - one.kept, 0);
    return lots;
  };
  Ratio low = tightest_stop, high = Ratio::whole(1);
  const bool is_size_known = lots_at(low) == lots_at(high);
  for (const std::int64_t lots = order.lots_of_decision(); high.units() - low.units() > 1;) {
    const Ratio middle = Ratio::from_units(low.units() + (high.units() - low.units()) / 2);
    (lots_at(middle) >= lots ? low : high) = middle;
  }
  std::vector<Claim> claims;
  for (const SourceFollower& one : followers)
    claims.push_back({one.subscription, value_at(one, low).units() / one_cent.units(), one.kept});
  LotCounts lots = level_lots(claims, order.size - sum_over(followers, &SourceFollower::exits));
  for (const SourceFollower& one : followers) lots[one.subscription] += one.exits;
  const auto [tightest, widest] = possible.begin()->second;
  return {{std::move(lots), order.distance_from(lots_at(low))}, std::clamp(low, tightest, widest), is_size_known};
}

// Null if no lost fill has opened the subscriptions' position, which is `net`.
const LostFill* opening_fill(const LostOrder& order, ProductId product, const std::set<SubscriptionId>& owners, Quantity net) {
  Quantity before = net;
  for (auto other = order.fills.rbegin(); other != order.fills.rend() && net != Quantity{}; ++other) {
    const Booking* booking = order.assignment_of(*other);
    if (!booking || other->product != product || other->at > order.at || order.is_own(*other)) continue;
    for (const auto& [owner, row] : booking->rows) before -= owners.contains(owner.second) ? row.quantity : Quantity{};
    if (sign(before) != sign(net)) return &*other;
  }
  return nullptr;
}

// The stop ratio of the journal's last signal before the order, or else of the source's last signal in that direction.
std::optional<Ratio> recorded_stop_ratio(const LostOrder& order, const SourceDirection& open) {
  const PlanRegister& plans = order.past.books.plans;
  if (!plans.sources.contains({open.source, open.product})) return std::nullopt;
  std::optional<SourceDirection> last;
  for_each_entry_backwards(order.context, [&](const Entry& entry) {
    for (const Event& event : entry.events)
      if (const auto* signal = get_if<SignalReceived>(&event.body);
          signal && entry.at <= order.at && signal->source == open.source && signal->product == open.product)
        last = signalled_direction(*signal);
    return !last;
  });
  if (last && last->direction == open.direction) return last->stop_ratio_min;
  for (const auto* records : {&plans.sources, &plans.ended_longs, &plans.ended_shorts})
    if (const auto found = records->find({open.source, open.product});
        found != records->end() && found->second.direction == open.direction)
      return found->second.stop_ratio_min;
  return std::nullopt;
}

}  // namespace

std::int64_t sum_over(const SourceFollowers& followers, std::int64_t SourceFollower::*lots) {
  std::int64_t sum = 0;
  for (const SourceFollower& follower : followers) sum += follower.*lots;
  return sum;
}

SourceFollowers followers_of(const LostOrder& order, SignalSourceId source) {
  InvestorAmounts paid;
  for (const Booking* payment : order.lost_payments())
    for (const auto& [owner, row] : payment->rows)
      if (payment->value_at.value_or(payment->at) <= order.at) paid[owner.first] += row.amount;
  SourceFollowers followers;
  for (const auto& [investor, state] : order.past.investors)
    for (const auto& [name, holding] : state.holdings) {
      if (holding.source != source || holding.product != order.fill.product) continue;
      const Money capital =
          holding.group ? slot_capital(state, *holding.group) : equity(holding.stake, mark_of(state, holding.product));
      SourceFollower follower{name, source, holding.terms, capital, capital};
      const Quantity position = holding.stake.position;
      (sign(position) == sign(order.fill.quantity) ? follower.kept : follower.exits) = order.lots_in(position);
      const InvestmentPlan* plan = plan_of(order.past.books, investor);
      const PlanPortfolio portfolio = plan ? portfolio_of(state, *plan) : PlanPortfolio{};
      for (const PlanPortfolio::Part& part : portfolio.parts) {
        const auto member = std::ranges::find(part.members, name, &PlanPortfolio::Member::subscription);
        if (!plan || member == part.members.end()) continue;
        follower.is_in_plan = true;
        if (member->is_retired()) follower.terms = planned_terms(state, *part.planned, &holding);
        follower.terms.active = member->is_active();
        size_by_plan(follower, *part.planned, virtual_capital(state), paid[investor]);
      }
      follower.has_undated_change = !follower.is_in_plan && order.past.changed_later.contains(name);
      if (follower.has_undated_change) follower.rebalanced = follower.capital -= capital_deposited_later(order.past, state, name);
      if (follower.terms.active || position != Quantity{} || follower.has_undated_change) followers.push_back(follower);
    }
  return followers;
}

// Once the source is open, only a further order of the same entry adds to positions, and only outsiders join it by a signal.
EntryEstimate estimate_entry(const LostOrder& order, SourceFollowers followers) {
  const bool continues = std::ranges::any_of(order.fills, [&](const LostFill& other) {
    const Booking* booking = order.is_sibling(other) ? order.assignment_of(other) : nullptr;
    return booking && std::ranges::all_of(booking->rows, [](const auto& row) {
             return abs(row.second.position_after) <= abs(row.second.quantity);
           });
  });
  std::set<SignalSourceId> open{holding_source(), delivery_source()};
  for (const SourceFollower& one : followers)
    if (one.kept > 0 && !continues) open.insert(one.source);
  std::erase_if(followers, [&](const SourceFollower& one) {
    return open.contains(one.source) && (one.kept > 0 || one.is_in_plan || one.source == delivery_source());
  });
  if (followers.empty() || order.size <= sum_over(followers, &SourceFollower::exits)) return {};
  return std::ranges::min(
      {entry_with(order, followers, &SourceFollower::capital), entry_with(order, followers, &SourceFollower::rebalanced)}, {},
      &Estimate::distance);
}

SourceDirection past_source(const LostOrder& order, SignalSourceId source, ProductId product) {
  if (source == holding_source()) return {source, product, {1}, Ratio::whole(1), Ratio::whole(1)};
  std::set<SubscriptionId> owners;
  Quantity net;
  for (const auto& [investor, state] : order.past.investors)
    for (const auto& [name, holding] : state.holdings)
      if (holding.source == source && holding.product == product && owners.insert(name).second) net += holding.stake.position;
  SourceDirection past{source, product, {static_cast<std::int8_t>(sign(net))}, tightest_stop, tightest_stop};
  if (const LostFill* opening = opening_fill(order, product, owners, net)) {
    const LostOrder entry(*opening, order.context);
    past.stop_ratio_min = std::max(estimate_entry(entry, followers_of(entry, source)).stop_ratio, tightest_stop);
  } else if (net != Quantity{}) {
    past.stop_ratio_min = recorded_stop_ratio(order, past).value_or(tightest_stop);
  }
  past.stop_ratio_max = past.stop_ratio_min;
  return past;
}

}  // namespace tally::restoring
