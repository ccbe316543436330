#include "node/client/lost_plan_order.hpp"

#include <algorithm>

#include "actors/investor/groups.hpp"
#include "actors/investor/plan_step.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/plans/fee_collection.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "node/client/lost_signal.hpp"

namespace tally::restoring {
namespace {

constexpr std::int64_t payment_delay_ns = 7 * ns_per_day;  // between a payment's date and its trades

// Takes the idle capital out of the plan's parts, because its division is lost. The rule divides it again.
void pool_capital(Investor::State& state, const InvestmentPlan& plan) {
  const auto release = [&](const PlanPortfolio::Member& member) {
    if (!member.holding) return;
    Investor::Holding& holding = state.holdings.at(member.subscription);
    const Money idle = member.equity - required_equity(holding.stake, holding.stake.position, mark_of(state, member.product),
                                                       holding.terms.leverage_max);
    holding.stake.cash -= idle;
    state.unallotted += idle;
    if (holding.group) holding.slot = member.has_position() ? SlotStatus::held : SlotStatus::free;
  };
  const PlanPortfolio portfolio = portfolio_of(state, plan);
  for (const PlanPortfolio::Part& part : portfolio.parts) {
    if (!part.is_active) continue;
    std::ranges::for_each(part.members, release);
    if (part.group) state.groups.at(*part.group).pool = {};
  }
  for (const PlanPortfolio::Member& other : portfolio.others)
    if (other.is_dropped() && !other.has_position()) release(other);
}

// A group's member that is flat joins its open source if a slot is free.
void take_free_slot(Investor::State& state, SubscriptionId member) {
  Investor::Holding& holding = state.holdings.at(member);
  if (!holding.group) return;
  const auto in_use = std::ranges::count_if(state.holdings, [&](const auto& other) {
    return other.second.is_member_of(*holding.group) && other.second.stake.position != Quantity{};
  });
  if (in_use < state.groups.at(*holding.group).slots) holding.slot = SlotStatus::held;
}

// Returns the deposit with the remainders that the step before it takes from the parts.
Money gather_for_deposit(AllocationParts& parts, Money amount, Money unit) {
  allocate_by_weight(parts, {Flow::gather, unit, amount});
  for (AllocationPart& part : parts) {
    amount += std::exchange(part.equity, part.capital) - part.capital;
    part.locked = std::min(part.locked, part.equity);
  }
  return amount;
}

void add_holder(const LostOrder& order, InvestorId investor, const PlanPart& wanted, PlanHolders& planned) {
  const Investor::State& state = order.past.investors.at(investor);
  for (const PlanPortfolio::Part& part : portfolio_of(state, planned.plan).parts)
    for (const PlanPortfolio::Member& member : part.members) {
      if (part.planned != &wanted || member.product != order.fill.product || !member.holding) continue;
      if (!member.is_active() && !member.has_position()) continue;
      const Quantity position = member.holding->stake.position;
      planned.holders.push_back(
          {investor, member.subscription, std::max(virtual_capital(state), Money{}), order.lots_in(position)});
      planned.net += position;
    }
}

// Runs the rule for each holder, with the books from before the lost decision.
class LostDecision {
 public:
  LostDecision(const LostOrder& order, const PlanHolders& planned, bool adds)
      : order_(order),
        planned_(planned),
        adds_(adds),
        before_(order.past),
        due_(next_investment(before_.books, InvestmentStep::fee_sale, &planned.plan, order.at)) {
    for (const LostFill& other : order.fills) {
      const Booking* booking = other.at <= order.at && !order.is_own(other) ? order.assignment_of(other) : nullptr;
      if (!booking) continue;
      if (!order.is_nearby(other))
        for (const auto& [owner, row] : booking->rows) traded_at_[owner.first] = other.at;
      else if (other.product != order.fill.product)
        before_.take_out(*booking);
    }
    for (const auto& [serial, booking] : before_.books.bookings.kept)
      if (serial > before_.books.restore.bookings_before && is_flow(booking.id.kind) && !booking.reversed_by)
        note_payment(booking);
    for (const PlanPart& part : planned.plan.parts)
      for (const ProductId product : part.products)
        if (const PastSource past = past_source(order, planned.holders, part.source, product); past.open.direction.value != 0) {
          sources_.push_back(past.open);
          is_estimate_ = is_estimate_ || (past.is_estimate && product == order.fill.product);
        }
    std::ranges::sort(sources_, {}, [](const SourceDirection& source) { return std::pair(source.source, source.product); });
  }

  // If the rule buys none of the product, the deposits themselves are the weights.
  RuleOrder for_payments() const {
    RuleOrder rule = each_holder([&](const PlannedHolder& holder) {
      return lots_for_payment(holder, amount_in(paid_, holder), amount_in(paid_today_, holder));
    });
    for (std::size_t i = 0; adds_ && sum_of_lots(rule.lots) == 0 && i < rule.lots.size(); ++i)
      rule.weights[i] = static_cast<std::int64_t>(amount_in(paid_, planned_.holders[i]).units() / one_cent.units());
    return rule;
  }
  // A bank statement may date a deposit after its purchases.
  RuleOrder for_later_deposits() const {
    return each_holder([&](const PlannedHolder& holder) {
      return lots_for_payment(holder, amount_in(dated_later_, holder), amount_in(dated_later_, holder));
    });
  }
  RuleOrder for_fees() const {
    return each_holder([&](const PlannedHolder& holder) { return adds_ ? 0 : lots_for_fees(holder); });
  }
  RuleOrder for_rebalance() const {
    RuleOrder rule = each_holder([&](const PlannedHolder& holder) { return lots_for_rebalance(holder); });
    rule.is_rebalance = true;
    return rule;
  }

  bool deposits_cover_order() const {
    Money sum;
    for (const PlannedHolder& holder : planned_.holders) sum += amount_in(paid_, holder);
    return adds_ && sum.units() >= order_.lot_terms.value.units() * order_.size;
  }

 private:
  static Money amount_in(const InvestorAmounts& amounts, const PlannedHolder& holder) {
    return amounts.contains(holder.investor) ? amounts.at(holder.investor) : Money{};
  }

  // A deposit precedes its purchases, and a payout follows its sales. A date does not show the order of events within its day.
  void note_payment(const Booking& payment) {
    const auto& [owner, row] = *payment.rows.begin();
    const InvestorId investor = owner.first;
    const Time at = payment.value_at.value_or(payment.at), date = start_of_day(before_.books, at);
    const Time day = start_of_day(before_.books, order_.at);
    const bool has_traded_since = traded_at_.contains(investor) && traded_at_.at(investor) >= date;
    const bool is_deposit = row.amount > Money{};
    const bool is_invested = is_deposit && !is_kept_deposit(before_.books.plans, investor, payment.key);
    if (is_invested && at <= order_.at && date == day && !has_traded_since) later_today_[investor] += row.amount;
    if (is_invested && adds_ && at > order_.at && date - day <= payment_delay_ns) dated_later_[investor] += row.amount;
    const bool is_due = is_deposit ? is_invested && at <= order_.at && (date == day || !has_traded_since) : date >= day;
    if (is_due && is_deposit == adds_ && std::abs(date - day) <= payment_delay_ns) {
      paid_[investor] += abs(row.amount);
      if (!is_deposit && at <= order_.at) paid_today_[investor] -= row.amount;
    } else if (at <= order_.at) {
      traded_at_.try_emplace(investor);  // its capital has moved too
    }
  }

  RuleOrder each_holder(const auto& lots_of) const {
    LotCounts lots;
    for (const PlannedHolder& holder : planned_.holders) lots.push_back(lots_of(holder));
    return {lots, lots, is_estimate_};
  }

  // `absent` is the cash that the investor had before the decision, and that the books of that time lack.
  std::int64_t lots_for_payment(const PlannedHolder& holder, Money paid, Money absent) const {
    if (paid == Money{}) return 0;
    Investor::State state = before_.investors.at(holder.investor);
    state.unallotted += absent;
    const bool has_lost_moves = traded_at_.contains(holder.investor);
    if (has_lost_moves) pool_capital(state, planned_.plan);
    if (!adds_) return lots_by_rule(state, holder, Flow::payout, paid);
    const Money cash = std::max(free_cash_of(state), Money{});
    return lots_by_rule(state, holder, Flow::deposit, has_lost_moves ? cash : std::min(cash, paid), !has_lost_moves);
  }

  // The deposits of that day that have bought nothing yet came later, or they would have been invested before.
  std::int64_t lots_for_rebalance(const PlannedHolder& holder) const {
    Investor::State state = before_.investors.at(holder.investor);
    state.unallotted -= amount_in(later_today_, holder);
    pool_capital(state, planned_.plan);
    return lots_by_rule(state, holder, adds_ ? Flow::purchase : Flow::rebalance, {});
  }

  // The fees are those that are still unpaid, so the earlier sales of the same collection stay in the books.
  std::int64_t lots_for_fees(const PlannedHolder& holder) const {
    if (!before_.books.fees.balances.contains(holder.investor)) return 0;
    const Investor::State& state = order_.past.investors.at(holder.investor);
    const InvestmentRow row{holder.investor, uncollectable_fees(before_.books, holder.investor)};
    const Moment moment{.now = order_.at, .self = holder.investor.symbol()};
    std::uint64_t sequence = 0;
    std::vector<Event> events;
    Out<Investor::Events> out({Investor::kind, moment.self}, sequence, events);
    PlanStep(state, due_, row, moment, out).run();
    for (const Event& event : events)
      if (const auto* request = get_if<ResizeRequested>(&event.body))
        for (const KeptPosition& kept : request->kept)
          if (kept.subscription == holder.subscription) return holder.lots - order_.lots_in(kept.size);
    return 0;
  }

  static Money free_cash_of(const Investor::State& state) { return state.unallotted - pooled_cash(state) - state.payable; }

  std::int64_t lots_by_rule(Investor::State& state, const PlannedHolder& holder, Flow flow, Money amount,
                            bool gathers = false) const {
    const Money unit = due_.minimum_unit;
    const Money overdraft_max = Money::from_units(std::max(virtual_capital(state), Money{}).units() / 100);
    if (adds_) take_free_slot(state, holder.subscription);
    const PlanPortfolio portfolio = portfolio_of(state, planned_.plan);
    amount = whole_units(amount, unit).whole;
    const Money cash = free_cash_of(state) - (flow == Flow::deposit ? amount : Money{});
    PlanAllocation allocation(state, portfolio, {flow, cash, unit, due_.lots, sources_, due_.allows_credit, due_.costs});
    if (gathers) amount = gather_for_deposit(allocation.parts, amount, unit);
    allocate_by_weight(allocation.parts, {flow, unit, amount, overdraft_max});
    for (std::size_t i = 0; i < allocation.parts.size(); ++i)
      if (const auto* member = allocation.places[i].member; member && member->subscription == holder.subscription)
        return std::max<std::int64_t>((allocation.parts[i].lots - allocation.parts[i].held) * (adds_ ? 1 : -1), 0);
    return 0;
  }

  const LostOrder& order_;
  const PlanHolders& planned_;
  bool adds_;
  PastInvestors before_;  // without the decision's trades in other products
  InvestmentDue due_;
  std::vector<SourceDirection> sources_;
  bool is_estimate_ = false;
  std::map<InvestorId, Time> traded_at_;  // the last lost trade of each investor whose capital a lost step may have moved
  InvestorAmounts paid_;                  // the payments in the order's direction that may have caused it, unsigned
  InvestorAmounts paid_today_;            // the payouts among them that the books of that time have paid already
  InvestorAmounts dated_later_;           // the deposits of the days after the order
  InvestorAmounts later_today_;           // the deposits that a rebalance had not seen
};

}  // namespace

PlanHolders holders_of(const LostOrder& order, const InvestmentPlan& plan, const PlanPart& part) {
  PlanHolders planned{plan};
  for (const auto& [investor, follower] : order.past.books.plans.followers)
    if (follower.plan == plan.name) add_holder(order, investor, part, planned);
  return planned;
}

// A purchase belongs to the deposits that can have paid for it, unless a rebalance gives the same order within 2 %.
RuleOrder rule_order(const LostOrder& order, const PlanHolders& planned, bool adds) {
  const LostDecision decision(order, planned, adds);
  const auto distance = [&](const RuleOrder& rule) {
    return std::pair(sum_of_lots(rule.weights) == 0, order.distance_from(sum_of_lots(rule.lots)));
  };
  RuleOrder payments = decision.for_payments();
  const RuleOrder rebalance = decision.for_rebalance();
  if (decision.deposits_cover_order() && distance(rebalance).second * 50 > order.size) return payments;
  return std::ranges::min({payments, decision.for_fees(), rebalance, decision.for_later_deposits()}, {}, distance);
}

}  // namespace tally::restoring
