#include "node/client/lost_signal.hpp"

#include <algorithm>

#include "actors/investor/groups.hpp"
#include "actors/investor/plan_allocation.hpp"
#include "actors/rules/trading_costs.hpp"
#include "actors/subscription/sizing.hpp"
#include "actors/treasury/plans/lost_flows.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "market/lots/lots.hpp"
#include "node/account/admission/position_history.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally::restoring {
namespace {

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

// Whether a lost trade has resized the position of an investor without a payment. Only a whole trade shows that, because an entry
// or an exit can have several fills and retries.
bool follows_rebalance(const LostOrder& order, const InvestorAmounts& paid) {
  struct Trade {
    Quantity before, after, lot;
    const LostFill* last = nullptr;

    bool resizes() const { return sign(before) == sign(after) && std::min(abs(before), abs(after)) >= lot; }
    bool enters() const { return !resizes() && abs(after) >= lot; }
  };
  std::map<SubscriptionId, std::vector<Trade>> trades;
  for (const LostFill& other : order.fills) {
    const Booking* booking = other.at <= order.at && !order.is_own(other) ? order.assignment_of(other) : nullptr;
    if (!booking) continue;
    const Quantity lot = order.past.books.markets.at(other.product).terms.lot;
    const auto continues = [&](const Trade& trade, Quantity quantity) {
      return sign(trade.after - trade.before) == sign(quantity) &&
             ((!other.order.empty() && other.order == trade.last->order) ||
              other.at - trade.last->at <= lost_trade_gap_ns(trade.enters()));
    };
    for (const auto& [owner, row] : booking->rows) {
      if (paid.contains(owner.first) || row.quantity == Quantity{}) continue;
      std::vector<Trade>& own = trades[owner.second];
      if (own.empty() || !continues(own.back(), row.quantity)) own.push_back({row.position_after - row.quantity, {}, lot});
      own.back().after = row.position_after;
      own.back().last = &other;
    }
  }
  return std::ranges::any_of(trades, [](const auto& own) { return std::ranges::any_of(own.second, &Trade::resizes); });
}

// A plan gives its part a share of each payment, and of the whole equity at a rebalance.
void size_by_plan(const LostOrder& order, SourceFollower& follower, const PlanPart& part, const InvestorAmounts& paid) {
  const auto share_of = [&](Money amount) {
    return prorated(amount, part.weight, Ratio::whole(std::max<std::int64_t>(part.slots, 1)));
  };
  const Money by_weight = share_of(virtual_capital(order.past.investors.at(follower.investor)));
  const bool follows_equity = part.slots > 0 || follows_rebalance(order, paid);
  const Money added = paid.contains(follower.investor) ? share_of(paid.at(follower.investor)) : Money{};
  follower.capital = follows_equity ? by_weight : follower.capital + added;
  follower.is_capital_estimated = follows_equity || added != Money{};
  // A bank statement may date a deposit after its purchase.
  const Money present = virtual_capital(order.context.reading().state<Investor>(follower.investor.symbol()));
  follower.capital_max = std::max({follower.capital, by_weight, share_of(present)});
}

std::int64_t lots_worth(const LostOrder& order, Money value) {
  return order.lot_terms.value > Money{} ? static_cast<std::int64_t>(value.units() / order.lot_terms.value.units()) : 0;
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
    for (const auto& [owner, row] : payment->rows) paid[owner.first] += row.amount;
  SourceFollowers followers;
  for (const auto& [investor, state] : order.past.investors)
    for (const auto& [name, holding] : state.holdings) {
      if (holding.source != source || holding.product != order.fill.product) continue;
      const Money capital =
          holding.group ? slot_capital(state, *holding.group) : equity(holding.stake, mark_of(state, holding.product));
      SourceFollower follower{investor, name, holding.terms, capital, capital};
      follower.is_capital_estimated = holding.group.has_value();
      const Quantity position = holding.stake.position;
      (sign(position) == sign(order.fill.quantity) ? follower.kept : follower.exits) = order.lots_in(position);
      const InvestmentPlan* plan = plan_of(order.past.books, investor);
      const PlanPortfolio portfolio = plan ? portfolio_of(state, *plan) : PlanPortfolio{};
      for (const PlanPortfolio::Part& part : portfolio.parts) {
        const auto member = std::ranges::find(part.members, name, &PlanPortfolio::Member::subscription);
        if (!plan || member == part.members.end()) continue;
        follower.plan = plan->name;
        if (member->is_retired()) follower.terms = planned_terms(state, *part.planned, &holding);
        follower.terms.active = member->is_active();
        size_by_plan(order, follower, *part.planned, paid);
      }
      const bool has_undated_change = follower.plan.empty() && order.past.changed_later.contains(name);
      if (has_undated_change) {
        follower.capital -= capital_deposited_later(order.past, state, name);
        follower.is_capital_estimated = true;
      }
      if (follower.terms.active || position != Quantity{} || has_undated_change) followers.push_back(follower);
    }
  return followers;
}

Money entry_value(const LostOrder& order, SubscriptionTerms terms, Money capital, Ratio stop_ratio) {
  if (!terms.active || capital <= Money{}) return {};
  if (!order.past.books.allows_credit) terms.leverage_max = std::min(terms.leverage_max, cash_account_share);
  const Price one = Price::whole(1);
  const Money value = notional(one, size_of({capital, stop_ratio, one, Quantity::parse("0.0001")}, terms), 1);
  return order.lot_terms.margin > Money{} ? std::min(value, prorated(capital, order.lot_terms.value, order.lot_terms.margin))
                                          : value;
}

std::int64_t lots_of_signal(const LostOrder& order, const SourceFollowers& followers, Ratio stop_ratio) {
  std::int64_t lots = 0;
  for (const SourceFollower& follower : followers) {
    const std::int64_t wanted = lots_worth(order, entry_value(order, follower.terms, follower.capital, stop_ratio));
    lots += follower.exits + std::max<std::int64_t>(wanted - follower.kept, 0);
  }
  return lots;
}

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

Ratio closest_stop_ratio(const LostOrder& order, const SourceFollowers& followers, SignalSourceId source) {
  auto [low, high] = possible_stop_ratios(order, source);
  const std::int64_t lots = order.lots_of_decision();
  while (high.units() - low.units() > 1) {
    const Ratio middle = Ratio::from_units(low.units() + (high.units() - low.units()) / 2);
    (lots_of_signal(order, followers, middle) >= lots ? low : high) = middle;
  }
  return low;
}

PastSource past_source(const LostOrder& order, const std::vector<PlannedHolder>& holders, SignalSourceId source,
                       ProductId product) {
  std::set<SubscriptionId> owners;
  Quantity net;
  for (const PlannedHolder& holder : holders)
    for (const auto& [name, holding] : order.past.investors.at(holder.investor).holdings)
      if (holding.source == source && holding.product == product && owners.insert(name).second) net += holding.stake.position;
  const LostFill* opening = opening_fill(order, product, owners, net);
  for (const LostFill& other : order.fills)  // a source without a position is open only if the same decision enters it
    if (net == Quantity{} && other.product == product && order.is_nearby(other) && other.open) net = other.quantity;
  PastSource past{{source, product, {static_cast<std::int8_t>(sign(net))}, Ratio::whole(1), Ratio::whole(1)}};
  if (net == Quantity{} || source == holding_source()) return past;
  std::optional<Ratio> ratio;
  if (opening) {
    const LostOrder entry(*opening, order.context);
    SourceFollowers followers = followers_of(entry, source);
    std::erase_if(followers, [](const SourceFollower& follower) { return follower.kept > 0; });
    ratio = closest_stop_ratio(entry, followers, source);
    const auto [tightest, widest] = possible_stop_ratios(entry, source);
    past.is_estimate = tightest != widest;
  } else {
    ratio = recorded_stop_ratio(order, past.open);
    past.is_estimate = !ratio;
  }
  past.open.stop_ratio_min = past.open.stop_ratio_max = ratio.value_or(tightest_stop);
  return past;
}

}  // namespace tally::restoring
