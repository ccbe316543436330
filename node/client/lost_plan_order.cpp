#include "node/client/lost_plan_order.hpp"

#include <algorithm>
#include <ranges>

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

Money free_cash_of(const Investor::State& state) { return state.unallotted - pooled_cash(state) - state.payable; }

// A deposit that a plan invests, or a payout, within a week of the order. A date does not show the order of events within its
// day, a bank may date a deposit after its purchases, and a payout follows its sales.
struct NearbyPayment {
  InvestorId investor;
  Money amount;           // negative for a payout
  std::int64_t delay_ns;  // from the order's day to its own
  bool is_in_books;       // of the order's time
};

// The nearest first.
std::vector<NearbyPayment> nearby_payments(const LostOrder& order) {
  const TreasuryState& books = order.past.books;
  std::vector<NearbyPayment> payments;
  for (const Booking* booking : order.lost_payments()) {
    const auto& [owner, row] = *booking->rows.begin();
    const Time at = booking->value_at.value_or(booking->at);
    const std::int64_t delay_ns = start_of_day(books, at) - start_of_day(books, order.at);
    const bool may_trade = row.amount > Money{} ? !is_kept_deposit(books.plans, owner.first, booking->key) : delay_ns >= 0;
    if (may_trade && std::abs(delay_ns) <= payment_delay_ns)
      payments.push_back({owner.first, row.amount, delay_ns, at <= order.at});
  }
  for (const auto& [investor, payout] : books.payouts) payments.push_back({investor, -payout.request.amount, 0, false});
  std::ranges::stable_sort(payments, {}, [](const NearbyPayment& one) {
    return std::pair(one.amount > Money{} && one.delay_ns > 0, std::abs(one.delay_ns));
  });
  return payments;
}

struct Holder {
  InvestorId investor;
  SubscriptionId subscription;
  const InvestmentPlan* plan;  // null if the subscription is outside it
  std::int64_t held;
};

struct PaidTrades {
  LotCounts weights{};
  LotCounts lots{};                // as the rule gives them; empty if the weights are only the amounts
  std::int64_t score = INT64_MAX;  // the distance from the order, with a handicap
};

// Runs the allocation rule for the holders, with the books from before the lost decision.
class LostResize {
 public:
  LostResize(const LostOrder& order, const std::set<SubscriptionId>& among, bool adds)
      : order_(order), adds_(adds), before_(order.past), payments_(nearby_payments(order)) {
    for (const LostFill& other : order.fills) {
      const Booking* booking = other.at <= order.at && !order.is_own(other) ? order.assignment_of(other) : nullptr;
      if (!booking) continue;
      if (order.is_nearby(other) && booking->rows.size() == 1) in_decision_.insert(booking->rows.begin()->first.first);
      if (order.is_nearby(other) && other.product != order.fill.product) {
        before_.take_out(*booking);
        continue;
      }
      for (const auto& [owner, row] : booking->rows) {
        moved_.insert(owner.first);
        if (sign(other.quantity) == sign(order.fill.quantity) && !order.is_nearby(other)) traded_at_[owner.first] = other.at;
      }
    }
    for (const auto& [investor, state] : order.past.investors) add_holders(investor, state, among);
    for (NearbyPayment& payment : payments_) {
      if (payment.delay_ns >= 0) book_if_traded(payment);
      if (payment.is_in_books && (payment.amount > Money{}) != adds) moved_.insert(payment.investor);
    }
  }

  ResizeEstimate estimate() const {
    if (holders_.empty()) return {};
    LotCounts ruled, targets;
    for (const Holder& holder : holders_) {
      const std::int64_t target = targets[holder.subscription] = rebalanced_lots(holder);
      ruled[holder.subscription] = std::max<std::int64_t>(adds_ ? target - holder.held : holder.held - target, 0);
    }
    const PaidTrades paid = closest_payments();
    // A payment is a known cause. A rebalance is a guess, which must fit much better unless the decision both bought and sold.
    const std::int64_t tolerated =
        order_.has_opposite_trade() ? distance(ruled) - 1 - order_.size / 4 : 2 * distance(ruled) + (adds_ ? 0 : late_handicap());
    const bool only_payments_fit = paid.score == 0 && !paid.lots.empty() && distance(ruled) > 0;
    const bool only_rebalance_fits = paid.lots.empty() && distance(ruled) == 0;
    const bool raises_payout = !adds_ && !order_.has_opposite_trade() && !due_payments().empty();
    if (!paid.weights.empty() && (raises_payout || only_payments_fit || (paid.score <= tolerated && !only_rebalance_fits)))
      return {{divide(paid.weights, paid.lots, false), paid.lots.empty() ? 1 + paid.score : distance(paid.lots)}, true};
    return {{divide(targets, ruled, true), distance(ruled)}, false};
  }

 private:
  void add_holders(InvestorId investor, const Investor::State& state, const std::set<SubscriptionId>& among) {
    const InvestmentPlan* plan = plan_of(before_.books, investor);
    std::set<SubscriptionId> planned;
    for (const PlanPortfolio::Part& part : (plan ? portfolio_of(state, *plan) : PlanPortfolio{}).parts)
      for (const PlanPortfolio::Member& member : part.members)
        if (member.is_listed && direction_of(part.planned->source, member.product) != 0 && member.is_active())
          planned.insert(member.subscription);
    for (const auto& [name, holding] : state.holdings) {
      if (!among.contains(name)) continue;
      const Quantity position = holding.stake.position;
      const int side = position != Quantity{}   ? sign(position)
                       : planned.contains(name) ? direction_of(holding.source, holding.product)
                                                : 0;
      if (side == (adds_ ? 1 : -1) * sign(order_.fill.quantity))
        holders_.push_back({investor, name, planned.contains(name) ? plan : nullptr, order_.lots_in(position)});
    }
  }

  int direction_of(SignalSourceId source, ProductId product) {
    if (!sources_.contains({source, product})) sources_[{source, product}] = past_source(order_, source, product);
    return sources_.at({source, product}).direction.value;
  }

  // A payment of the order's day or later had been made already if the investor is nearer to the plan with it.
  void book_if_traded(NearbyPayment& payment) {
    Investor::State& state = before_.investors.at(payment.investor);
    if (std::exchange(payment.is_in_books, false)) state.unallotted -= payment.amount;
    const InvestmentPlan* plan = plan_of(before_.books, payment.investor);
    if (!plan || !moved_.contains(payment.investor)) return;
    const auto distance_with = [&](Money amount) {
      Investor::State tried = state;
      tried.unallotted += amount;
      pool_capital(tried, *plan);
      Money distance = std::max(-virtual_capital(tried), Money{});
      for (const AllocationPart& part : allocate(tried, portfolio_of(tried, *plan), *plan, Flow::rebalance, {}).parts)
        distance += part.capital_of(std::abs(part.lots - part.held));
      return distance;
    };
    payment.is_in_books = distance_with(payment.amount) < distance_with({});
    if (payment.is_in_books) state.unallotted += payment.amount;
  }

  bool has_traded_since(const NearbyPayment& payment) const {
    const auto traded = traded_at_.find(payment.investor);
    return traded != traded_at_.end() && traded->second >= start_of_day(before_.books, order_.at) + payment.delay_ns;
  }

  std::int64_t distance(const LotCounts& lots) const { return order_.distance_from(sum_of_lots(lots)); }

  std::int64_t late_handicap() const { return 1 + order_.size / 10; }

  // Tries each payment alone, the nearest two, three and so on together, and the unpaid fees. If the rule's trades are far from
  // the order, the payments that were due divide it by their amounts.
  PaidTrades closest_payments() const {
    PaidTrades best;
    const auto offer = [&](const LotCounts& lots, std::int64_t handicap) {
      if (sum_of_lots(lots) > 0 && distance(lots) + handicap < best.score) best = {lots, lots, distance(lots) + handicap};
    };
    for (const bool together : {false, true}) {
      std::map<InvestorId, std::vector<NearbyPayment>> by_investor;
      LotCounts lots;
      for (const NearbyPayment& payment : payments_) {
        // An earlier day's deposit was spent by the first purchases after it.
        if ((payment.amount > Money{}) != adds_ || (payment.delay_ns < 0 && has_traded_since(payment))) continue;
        if (!together) {
          by_investor.clear();
          lots.clear();
        }
        by_investor[payment.investor].push_back(payment);
        for (const Holder& holder : holders_)
          if (holder.investor == payment.investor) lots[holder.subscription] = lots_for(holder, by_investor[payment.investor]);
        if (payment.delay_ns <= 0) offer(lots, 0);
        if (payment.delay_ns > 0 && distance(lots) <= late_handicap()) offer(lots, late_handicap());
      }
    }
    offer(lots_for_fees(), 0);
    if (const LotCounts due = due_payments(); !due.empty() && order_.size / 4 < best.score) best = {due, {}, order_.size / 4};
    return best;
  }

  std::int64_t lots_for(const Holder& holder, const std::vector<NearbyPayment>& payments) const {
    Investor::State state = before_.investors.at(holder.investor);
    Money paid;
    for (const NearbyPayment& payment : payments) {
      paid += abs(payment.amount);
      if (payment.is_in_books != adds_) state.unallotted += abs(payment.amount);
    }
    if (!holder.plan) return adds_ ? 0 : std::min(order_.lots_worth(paid - free_cash_of(state)), holder.held);
    const bool has_moved = moved_.contains(holder.investor);
    if (has_moved) pool_capital(state, *holder.plan);
    if (!adds_) return std::max<std::int64_t>(holder.held - lots_after(state, holder, Flow::payout, paid), 0);
    const Money cash = std::max(free_cash_of(state), Money{});
    return lots_after(state, holder, Flow::deposit, has_moved ? cash : std::min(cash, paid), !has_moved) - holder.held;
  }

  // The fees are those that are still unpaid, so the earlier sales of the same collection stay in the books.
  LotCounts lots_for_fees() const {
    LotCounts lots;
    for (const Holder& holder : holders_) {
      if (adds_ || !before_.books.fees.balances.contains(holder.investor)) continue;
      const InvestmentRow row{holder.investor, uncollectable_fees(before_.books, holder.investor)};
      const Moment moment{.now = order_.at, .self = holder.investor.symbol()};
      const InvestmentDue due = due_for(plan_of(before_.books, holder.investor));
      std::uint64_t sequence = 0;
      std::vector<Event> events;
      Out<Investor::Events> out({Investor::kind, moment.self}, sequence, events);
      PlanStep(order_.past.investors.at(holder.investor), due, row, moment, out).run();
      for (const Event& event : events)
        if (const auto* request = get_if<ResizeRequested>(&event.body))
          for (const KeptPosition& kept : request->kept)
            if (kept.subscription == holder.subscription && order_.lots_in(kept.size) < holder.held)
              lots[holder.subscription] = holder.held - order_.lots_in(kept.size);
    }
    return lots;
  }

  // In cents. They are dated no later than the order, or its decision has already traded for them. Empty if they are too small.
  LotCounts due_payments() const {
    LotCounts cents;
    std::int64_t covered = 0;
    for (const Holder& holder : holders_)
      for (const NearbyPayment& payment : payments_)
        if (payment.investor == holder.investor && (payment.amount > Money{}) == adds_ && !has_traded_since(payment) &&
            (payment.delay_ns <= 0 || in_decision_.contains(holder.investor))) {
          cents[holder.subscription] += static_cast<std::int64_t>(abs(payment.amount).units() / one_cent.units());
          const std::int64_t rounded_up = adds_ ? 0 : 1;  // a sale must raise the whole amount
          covered += std::min(order_.lots_worth(abs(payment.amount)) + rounded_up, capacity_of(holder));
        }
    return covered >= order_.size ? cents : LotCounts{};
  }

  std::int64_t rebalanced_lots(const Holder& holder) const {
    if (!holder.plan) return holder.held;
    Investor::State state = before_.investors.at(holder.investor);
    pool_capital(state, *holder.plan);
    // A broker with a coarse clock may list a purchase before the sale that paid for it.
    const bool has_proceeds = std::ranges::none_of(order_.fills, [&](const LostFill& other) {
      return other.open && other.at <= order_.at && sign(other.quantity) != sign(order_.fill.quantity);
    });
    return lots_after(state, holder, adds_ && has_proceeds ? Flow::purchase : Flow::rebalance, {});
  }

  InvestmentDue due_for(const InvestmentPlan* plan) const {
    return next_investment(before_.books, InvestmentStep::fee_sale, plan, order_.at);
  }

  PlanAllocation allocate(const Investor::State& state, const PlanPortfolio& portfolio, const InvestmentPlan& plan, Flow flow,
                          Money amount, bool gathers = false) const {
    const InvestmentDue due = due_for(&plan);
    const auto is_open = [](const SourceDirection& source) { return source.direction.value != 0; };
    const auto sources = sources_ | std::views::values | std::views::filter(is_open) | std::ranges::to<std::vector>();
    const Money unit = due.minimum_unit;
    const Money overdraft_max = Money::from_units(std::max(virtual_capital(state), Money{}).units() / 100);
    amount = whole_units(amount, unit).whole;
    const Money cash = free_cash_of(state) - (flow == Flow::deposit ? amount : Money{});
    PlanAllocation allocation(state, portfolio, {flow, cash, unit, due.lots, sources, due.allows_credit, due.costs});
    if (gathers) amount = gather_for_deposit(allocation.parts, amount, unit);
    allocate_by_weight(allocation.parts, {flow, unit, amount, overdraft_max});
    return allocation;
  }

  std::int64_t lots_after(Investor::State& state, const Holder& holder, Flow flow, Money amount, bool gathers = false) const {
    if (adds_) take_free_slot(state, holder.subscription);
    const PlanPortfolio portfolio = portfolio_of(state, *holder.plan);
    const PlanAllocation allocation = allocate(state, portfolio, *holder.plan, flow, amount, gathers);
    for (const auto& [part, place] : std::views::zip(allocation.parts, allocation.places))
      if (place.member && place.member->subscription == holder.subscription) return holder.held + part.lots - part.held;
    return holder.held;
  }

  std::int64_t capacity_of(const Holder& holder) const {
    return adds_ ? affordable_lots(order_, holder.investor, holder.subscription) : holder.held;
  }

  // The weights are of the trades, or of the positions afterwards if `levels`. Nobody sells more than they held. Nobody buys more
  // than the rule gives them or their cash allows, while somebody else has cash.
  LotCounts divide(const LotCounts& weights, const LotCounts& ruled, bool levels) const {
    const auto count_in = [](const LotCounts& lots, const Holder& holder) {
      return lots.contains(holder.subscription) ? lots.at(holder.subscription) : 0;
    };
    const bool has_plan = std::ranges::any_of(holders_, &Holder::plan);
    std::vector<Claim> claims;
    for (const Holder& holder : holders_)
      if (holder.plan || !levels || !has_plan)
        claims.push_back({holder.subscription, sum_of_lots(weights) > 0 ? count_in(weights, holder) : holder.held,
                          levels ? holder.held : 0, std::max(capacity_of(holder), count_in(ruled, holder))});
    LotCounts lots = level_lots(claims, order_.size, adds_ || !levels);
    for (const bool overdraws : {false, adds_}) {
      claims.clear();
      for (const Holder& holder : holders_) {
        const std::int64_t room = std::max<std::int64_t>(capacity_of(holder) - count_in(lots, holder), 0);
        const Money equity = std::max(virtual_capital(order_.past.investors.at(holder.investor)), one_cent);
        claims.push_back(overdraws ? Claim{holder.subscription, equity.units() / one_cent.units()}
                                   : Claim{holder.subscription, room, 0, room});
      }
      for (const auto& [name, more] : level_lots(claims, order_.size - sum_of_lots(lots))) lots[name] += more;
    }
    return lots;
  }

  const LostOrder& order_;
  bool adds_;
  PastInvestors before_;  // without the decision's trades in other products
  std::vector<NearbyPayment> payments_;
  std::vector<Holder> holders_;
  std::map<std::pair<SignalSourceId, ProductId>, SourceDirection> sources_;
  std::set<InvestorId> in_decision_;      // the sole owners of the nearby fills
  std::set<InvestorId> moved_;            // a lost step may have moved their capital
  std::map<InvestorId, Time> traded_at_;  // their last lost trade on the order's side
};

}  // namespace

ResizeEstimate estimate_resize(const LostOrder& order, const std::set<SubscriptionId>& among, bool adds) {
  return LostResize(order, among, adds).estimate();
}

std::int64_t affordable_lots(const LostOrder& order, InvestorId investor, SubscriptionId subscription) {
  const Investor::State& state = order.past.investors.at(investor);
  Money cash = virtual_capital(state) + state.payable;  // fees that have only accrued need no cash yet
  for (const auto& [name, holding] : state.holdings)
    cash += holding.stake.payable - required_equity(holding.stake, holding.stake.position, mark_of(state, holding.product),
                                                    std::max(holding.terms.leverage_max, Ratio::whole(1)));
  for (const NearbyPayment& payment : nearby_payments(order))
    if (payment.investor == investor && payment.is_in_books == (payment.amount < Money{})) cash += abs(payment.amount);
  const Ratio leverage = std::max(state.holdings.at(subscription).terms.leverage_max, Ratio::whole(1));
  return order.lots_worth(scaled(std::max(cash, Money{}), leverage, Ratio::whole(1), Rounding::down));
}

}  // namespace tally::restoring
