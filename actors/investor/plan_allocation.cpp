// Describes an investor's subscriptions and groups to the allocation rule: their weights, the money that cannot leave them, and
// the capital that one lot needs.
#include "actors/investor/plan_allocation.hpp"

#include <algorithm>

#include "actors/investor/checks.hpp"
#include "actors/investor/weights.hpp"
#include "actors/rules/lot_terms.hpp"
#include "actors/rules/trading_costs.hpp"
#include "market/lots/lots.hpp"

namespace tally {
namespace {

constexpr Int128 reinvested_per_order_cost = 100;  // so a minimum commission takes about 1 % at most

constexpr std::int64_t slot_weight_scale = 720'720;  // up to 16 slots divide a weight exactly

class AllocationBuilder {
 public:
  using Member = PlanPortfolio::Member;
  using Part = PlanPortfolio::Part;

  AllocationBuilder(const Investor::State& state, const AllocationInputs& inputs, PlanAllocation& result)
      : state_(state), inputs_(inputs), result_(result) {}

  void build(const PlanPortfolio& portfolio) {
    planned_equity_ = inputs_.cash;
    for (const Part& part : portfolio.parts) planned_equity_ += std::max(part.equity, Money{});
    for (const Member& other : portfolio.others)
      planned_equity_ += other.is_dropped() ? std::max(other.equity, Money{}) : Money{};

    AllocationPart cash{Ratio::whole(slot_weight_scale), inputs_.cash};
    for (const Part& part : portfolio.parts) {
      if (!part.is_active) {
        for (Money* amount : {&cash.equity, &cash.locked}) *amount += std::max(part.equity, Money{});
        continue;
      }
      const Ratio weight = Ratio::from_units(part.planned->weight.units() * slot_weight_scale);
      cash.weight -= weight;
      const std::vector<const Member*> joining = joining_lots(portfolio, part);
      Money joining_equity;
      for (const Member* other : joining) joining_equity += other->equity;
      Ratio own_weight = weight;
      for (const Member* other : joining) {  // a payout treats the part and these alike
        Ratio& share = joining_weights_[other];
        if (pays_out()) share = prorated(weight, other->equity, joining_equity + std::max(part.equity, Money{}));
        share = std::min(share, own_weight);
        own_weight -= share;
      }
      part.planned->slots > 0 ? add_group(part, own_weight) : add_member(&part, part.members.front(), own_weight);
      if (joining.empty() || pays_out()) continue;
      result_.parts.push_back({{}, joining_equity, joining_equity, true});  // a deposit counts them towards the part's weight
      result_.places.push_back({&part});
    }
    for (const Member& other : portfolio.others) {
      if (!other.is_dropped() || other.equity <= Money{}) continue;
      if (inputs_.flow == Flow::rebalance) cash.equity += other.equity;  // it is closed
      if (pays_out()) add_member(nullptr, other, joining_weights_[&other]);
    }
    if (inputs_.flow == Flow::rebalance || inputs_.flow == Flow::payout)
      for (const GroupId group : portfolio.dropped_groups) cash.equity += state_.groups.at(group).pool;
    result_.parts.push_back(cash);
    result_.places.emplace_back();
  }

 private:
  bool pays_out() const { return inputs_.flow == Flow::payout || inputs_.flow == Flow::restore; }

  // The positions that the next rebalance will move into this part. A payout leaves imported holdings alone.
  std::vector<const Member*> joining_lots(const PlanPortfolio& portfolio, const Part& part) const {
    std::vector<const Member*> joining;
    if (inputs_.flow >= Flow::rebalance) return joining;
    for (const Member& other : portfolio.others) {
      const bool may_move = other.is_dropped() || (other.is_delivered() && !pays_out());
      if (!may_move || other.equity <= Money{} || joining_weights_.contains(&other)) continue;
      const SourceDirection* source = open_source(part.planned->source, other.product);
      if (source && source->direction.value == sign(other.holding->stake.position) &&
          std::ranges::count(part.planned->products, other.product) > 0)
        joining.push_back(&other);
    }
    return joining;
  }

  void add_group(const Part& part, Ratio weight) {
    const auto uses_slot = [&](const Member& member) {  // a payout can wait for the proceeds of an exit
      return member.holds_slot() ||
             (inputs_.flow == Flow::payout && member.holding && member.holding->slot == SlotStatus::exiting);
    };
    const std::int64_t in_use = std::ranges::count_if(part.members, uses_slot), slots = std::max(part.planned->slots, in_use);
    const std::size_t first = result_.parts.size();
    AllocationPart free_slots{Ratio::from_units(weight.units() / slots * (slots - in_use)), {}};
    for (const Member& member : part.members) {
      if (uses_slot(member)) {
        add_member(&part, member, Ratio::from_units(weight.units() / slots));
      } else if (member.equity > Money{}) {
        const bool is_emptied = member.is_dropped() || (member.is_active() && member.holding->slot == SlotStatus::free);
        free_slots.equity += member.equity;
        free_slots.locked += inputs_.flow == Flow::rebalance && is_emptied ? Money{} : member.equity;
      }
    }
    result_.parts.push_back(free_slots);
    result_.places.push_back({&part});

    std::vector<WeightedPart> shares;
    for (std::size_t i = first; i < result_.parts.size(); ++i)
      shares.push_back({result_.parts[i].weight, result_.parts[i].equity});
    fill_by_weight(shares, whole_units(part.pool, inputs_.unit).whole, inputs_.unit);
    for (std::size_t i = first; i < result_.parts.size(); ++i) {
      result_.parts[i].equity += shares[i - first].added;
      result_.parts[i].joins_previous = i > first;
    }
  }

  void add_member(const Part* part, const Member& member, Ratio weight) {
    const Money equity = std::max(member.equity, Money{});
    const LotTerms lot = lot_terms_of(inputs_.lots, member.product);
    const SourceDirection* source = part ? open_source(part->planned->source, member.product) : nullptr;
    AllocationPart share{weight, equity, std::clamp(locked_in(member), Money{}, equity)};
    if (lot.value > Money{}) count_lots(share, part, member, lot, source);
    if (inputs_.reinvests) set_income_terms(share, member.holding, lot);
    result_.parts.push_back(share);
    result_.places.push_back({part, &member, lot.lot, source != nullptr});
    if (inputs_.flow == Flow::payout && source && share.held > 0)
      result_.places.back().can_be_restored = capital_per_lot(member.holding->terms, lot, *source, weight) > Money{};
  }

  // Nobody has asked for this purchase, so it must be small and cheap. A leveraged part would buy with its gains too.
  void set_income_terms(AllocationPart& share, const Investor::Holding* holding, const LotTerms& lot) const {
    if (share.is_counted() && fixed_costs_of(inputs_.costs, lot.product).purchase_min == Money{})
      share.lots_min = std::max(
          share.lots_min, static_cast<std::int64_t>(share.order_cost.units() * reinvested_per_order_cost / lot.value.units()));
    if (!holding) return;
    share.income = holding->income;
    share.keeps_income = holding->group || holding->stake.foreign || holding->loss_limit;
    share.may_buy = holding->terms.leverage_max <= Ratio::whole(1) || share.held == 0 ||
                    share.equity - share.capital_of(share.held) - share.idle_income() < share.smallest_order();
  }

  const SourceDirection* open_source(SignalSourceId source, ProductId product) const {
    const auto key = [](const SourceDirection& open) { return std::pair(open.source, open.product); };
    const auto found = std::ranges::lower_bound(inputs_.sources, std::pair(source, product), {}, key);
    return found != inputs_.sources.end() && key(*found) == std::pair(source, product) ? &*found : nullptr;
  }

  // Only a subscription can release its capital, so a step that allots takes none.
  Money locked_in(const Member& member) const {
    if (!member.holding || (!pays_out() && inputs_.flow != Flow::rebalance)) return member.equity;
    if (state_.withdrawal && state_.withdrawal->exhausted.contains(member.subscription)) return member.equity;
    const auto& limit = member.holding->loss_limit;  // a payout leaves half of the distance to it
    const Money guarded = limit && pays_out() ? Money::from_units((member.equity + limit->level).units() / 2) : Money{};
    return std::max(receivables(member.holding->stake), guarded);
  }

  // The capital for which an entry gets one lot (actors/subscription/sizing.hpp). It is zero if the size does not follow from the
  // capital alone, because a cap may bind or the position's stop ratio is not known.
  Money capital_per_lot(const SubscriptionTerms& terms, const LotTerms& lot, const SourceDirection& source, Ratio weight) const {
    constexpr Ratio one = Ratio::whole(1);
    const Ratio leverage = inputs_.allows_credit ? terms.leverage_max : std::min(terms.leverage_max, cash_account_share);
    const Money by_exposure = std::max(scaled(lot.value, one, leverage, Rounding::up), lot.margin);
    const Money by_risk = scaled(lot.value, source.stop_ratio_max, terms.risk_fraction, Rounding::up);
    if (by_risk > by_exposure && source.stop_ratio_min != source.stop_ratio_max) return {};
    const Money capital = std::max(by_exposure, by_risk);
    if (!terms.notional_max && !terms.loss_max) return capital;
    const Money target =
        scaled(std::max(virtual_capital(state_), Money{}), weight, Ratio::whole(slot_weight_scale), Rounding::up);
    const Money value = Money::from_units(lot.value.units() * (target.units() / capital.units() + lot.lots_min));
    const Money risk = scaled(value, source.stop_ratio_max, one, Rounding::up);
    return value > terms.notional_max.value_or(value) || risk > terms.loss_max.value_or(risk) ? Money{} : capital;
  }

  void count_lots(AllocationPart& share, const Part* part, const Member& member, const LotTerms& lot,
                  const SourceDirection* source) const {
    const Investor::Holding* holding = member.holding;
    const Quantity position = holding ? holding->stake.position : Quantity{};
    const auto held = static_cast<std::int64_t>(abs(position).units() / lot.lot.units());
    if (held == 0 && pays_out()) return;
    const bool gets_terms = part && (!holding || member.is_retired() || inputs_.flow == Flow::rebalance);
    const SubscriptionTerms terms = gets_terms ? planned_terms(state_, *part->planned, holding) : holding->terms;

    Money capital;
    if (inputs_.flow == Flow::payout)  // a withdrawal sells only as far as the leverage limit requires
      capital = Money::from_units(
          required_equity(holding->stake, position, mark_of(state_, member.product), terms.leverage_max).units() / held);
    else if (source && (held == 0 || sign(position) == source->direction.value))
      capital = capital_per_lot(terms, lot, *source, share.weight);
    Money equity_per_lot = Money::from_units(share.equity.units() / std::max<std::int64_t>(held, 1));
    const bool borrows = position < Quantity{} || terms.leverage_max > Ratio::whole(1);
    if (inputs_.flow == Flow::payout && borrows)
      capital = std::min(capital, equity_per_lot);  // a loss may have raised its leverage
    if (inputs_.flow == Flow::restore && capital == Money{} && source && holding->group) {
      // Its spare capital is in the pool. It must not seem below its weight, or it would offset the excess of another part.
      const Money target =
          scaled(std::max(planned_equity_, Money{}), share.weight, Ratio::whole(slot_weight_scale), Rounding::down);
      equity_per_lot =
          std::max(equity_per_lot, std::min(Money::from_units(target.units() / held),
                                            scaled(lot.value, source->stop_ratio_max, terms.risk_fraction, Rounding::up)));
    }
    if (inputs_.flow == Flow::restore && capital == Money{})  // no signal of the source would allow a larger position
      capital = std::max(equity_per_lot,
                         source ? scaled(lot.value, source->stop_ratio_min, terms.risk_fraction, Rounding::up) : Money{});
    if (capital == Money{}) return;

    const bool is_capped =
        lot.cash_cap_rate > Ratio{} && lot.margin == Money{} && (terms.leverage_max <= Ratio::whole(1) || !inputs_.allows_credit);
    const Money cost =
        is_capped ? std::max(scaled(lot.value, Ratio::whole(1) + lot.cash_cap_rate, Ratio::whole(1), Rounding::up), capital)
                  : capital;
    const FixedCosts fixed = fixed_costs_of(inputs_.costs, member.product);
    const std::int64_t lots_min =
        std::max(lot.lots_min, static_cast<std::int64_t>((fixed.purchase_min.units() - 1) / lot.value.units() + 1));
    // It could have entered with its own capital, so it is flat by choice, or its entry is waiting.
    if (held == 0 && (share.equity - fixed.per_trade()).units() / lots_min >= cost.units()) return;
    share.lot_capital = capital;
    share.purchase_cost = cost - capital;
    share.held = held;
    set_order_terms(share, lot, fixed);
    share.lots_min = std::max(share.lots_min, lots_min);
    share.saves_for_order = lots_min > lot.lots_min;
  }

  const Investor::State& state_;
  const AllocationInputs& inputs_;
  PlanAllocation& result_;
  Money planned_equity_;  // without the subscriptions outside the plan
  boost::container::flat_map<const Member*, Ratio> joining_weights_;
};

}  // namespace

void set_order_terms(AllocationPart& part, const LotTerms& lot, const FixedCosts& fixed) {
  part.sale_cost = sale_cost_of_lot(lot.value, lot.cost_rate, part.lot_capital, fixed.per_lot);
  part.order_cost = fixed.per_trade();
  // No order is worth less than it costs.
  part.lots_min = std::max(lot.lots_min, static_cast<std::int64_t>(part.order_cost.units() / lot.value.units()) + 1);
}

PlanAllocation::PlanAllocation(const Investor::State& state, const PlanPortfolio& portfolio, const AllocationInputs& inputs) {
  AllocationBuilder(state, inputs, *this).build(portfolio);
}

bool PlanAllocation::trades() const {
  return std::ranges::any_of(parts, [](const AllocationPart& part) { return part.lots != part.held; });
}

Money investable_cash(const Investor::State& state, Money reserved) {
  const Money cash = investor_checks::allottable(state) - investor_checks::total_debt(state);
  return cash > Money{} ? std::max(cash - reserved, Money{}) : cash;
}

Money income_outside_plan(const PlanPortfolio::Member& other) {
  if ((!other.is_dropped() && !other.is_delivered()) || other.holding->group) return {};
  return std::clamp(other.holding->stake.cash - other.holding->stake.payable, Money{}, other.holding->income);
}

// Fees that have only accrued need no cash yet. Without a debt, a hundredth of the equity also allows for past trading costs.
Money tolerated_overdraft(const Investor::State& state, Money due_fees) {
  if (investable_cash(state, {}) + state.payable < Money{}) return {};
  Money accrued = -due_fees;
  for (const auto& [subscription, holding] : state.holdings) accrued += holding.stake.payable;
  const Money costs = due_fees > Money{} ? Money{} : Money::from_units(virtual_capital(state).units() / 100);
  return std::max(accrued + state.payable + costs, Money{});
}

}  // namespace tally
