// Executes an investment plan (a model portfolio) for one investor: how a deposit is divided, and how much equity each
// subscription keeps in a rebalance. A plan consists of weighted "parts". Each part is one subscription, or a group of
// subscriptions that share a cash pool and a fixed number of position slots.
//
// Only capital moves here. Each subscription sizes its own trade (actors/subscription/resize.cpp).
#include <algorithm>

#include "actors/investor/checks.hpp"
#include "actors/investor/portfolio.hpp"
#include "actors/investor/weights.hpp"
#include "actors/rules/keys/plan_keys.hpp"
#include "actors/rules/proportion.hpp"

namespace tally {
namespace {

// Sales that repay a debt raise an extra 2 % to cover their own trading costs.
constexpr Ratio sale_cost_allowance = Ratio::from_units(20'000'000);

Money positive_part(Money amount) { return std::max(amount, Money{}); }
Money weighted_share(Money amount, Ratio weight) {
  return scaled(positive_part(amount), weight, Ratio::whole(1), Rounding::down);
}

// Returns `wanted` if it is unused and short enough. Otherwise returns a prefix of it with a numeric suffix.
std::string unique_short_name(const std::string& wanted, std::size_t length_max, const auto& is_used) {
  std::string name = wanted;
  for (std::uint64_t number = fingerprint_of(wanted); name.size() > length_max || is_used(name); ++number)
    name = wanted.substr(0, length_max - 10) + '-' + std::to_string(number % 1'000'000'000);
  return name;
}

// Executes one step of a plan (a sale, a recall or an investment) for one investor.
class PlanStepExecutor {
 public:
  using Member = PlanPortfolio::Member;
  using Part = PlanPortfolio::Part;

  PlanStepExecutor(const Investor::State& state, const InvestmentDue& due, const InvestmentRow& row, const Moment& moment,
                   Out<Investor::Events>& out)
      : state_(state),
        due_(due),
        row_(row),
        moment_(moment),
        out_(out),
        key_(plan_step_key(due.number)),
        portfolio_(portfolio_of(state, due.plan)) {}

  void run() {
    if (due_.step == InvestmentStep::sale)
      sell_overweight();
    else if (due_.step == InvestmentStep::recall)
      recall_idle_cash();
    else if (!state_.insolvent)
      invest();
    if (!resizes_.empty())
      out_(ResizeRequested{due_.number, due_.key, due_.by, due_.step, row_.investor, std::move(resizes_), due_.minimum_unit,
                           moment_.now});
  }

 private:
  Money round_down_cash(Money amount) const { return whole_units(positive_part(amount), due_.minimum_unit).whole; }
  static bool has_position(const Member& member) { return member.holding && member.holding->stake.position != Quantity{}; }
  static bool holds_slot(const Member& member) {
    return member.holding && member.holding->slot == SlotStatus::held && member.is_active();
  }

  // Negative if the investor owes cash.
  Money spare_cash() const {
    Money cash = investor_checks::allottable(state_);
    for (const auto& [subscription, holding] : state_.holdings) cash -= investor_checks::debt_of(state_, holding);
    return cash > Money{} ? positive_part(cash - row_.reserved) : cash;
  }

  // The equity to which the plan's weights apply, excluding free cash.
  Money planned_equity() const {
    Money sum;
    for (const Part& part : portfolio_.parts) sum += positive_part(part.equity);
    for (const Member& other : portfolio_.others) sum += other.is_dropped() ? positive_part(other.equity) : Money{};
    for (const GroupId group : portfolio_.dropped_groups) sum += state_.groups.at(group).pool;
    return sum;
  }

  static Money member_target(const Part& part, Money total) {
    const auto shares = std::max<std::int64_t>({1, part.planned->slots, std::ranges::count_if(part.members, holds_slot)});
    return Money::from_units(weighted_share(total, part.planned->weight).units() / shares);
  }

  void request_reduction(const Member& member, ResizeKind kind, Money capital) {
    if (!has_position(member) && member.equity - capital < due_.minimum_unit) return;
    const auto& foreign = member.holding->stake.foreign;
    resizes_.push_back(
        {member.subscription, member.product, kind, capital, mark_of(state_, member.product), foreign ? foreign->rate : Price{}});
  }

  // Creates the subscription, or gives it the plan's present terms.
  void apply_terms(const Part& part, Member& member) {
    const PlanPart& planned = *part.planned;
    const SubscriptionTerms terms = planned_terms(state_, planned, member.holding), ceiling = planned_ceiling(state_, planned);
    if (const auto* held = member.holding; held && held->terms == terms && held->ceiling == ceiling &&
                                           held->entry == planned.entry && held->auto_convert == planned.auto_convert)
      return;
    Investor::Holding new_settings = member.holding ? *member.holding : Investor::Holding{};
    new_settings.source = planned.source;
    new_settings.product = member.product;
    new_settings.entry = planned.entry;
    new_settings.auto_convert = planned.auto_convert;
    new_settings.group = part.group;
    if (!member.holding) member.subscription = new_subscription_name(part, member.product);
    out_(investor_checks::next_version(key_, member.subscription, new_settings, terms, ceiling, moment_));
  }

  std::string part_name(const Part& part) const {
    return std::string(row_.investor.text()) + '-' + std::string(part.planned->source.text());
  }

  SubscriptionId new_subscription_name(const Part& part, ProductId product) {
    const std::string prefix = part.group ? std::string(part.group->text()) + '.' : part_name(part) + '-';
    return SubscriptionId(
        unique_short_name(prefix + std::string(product.text()), Symbol::length_max, [&](const std::string& name) {
          return state_.holdings.contains(SubscriptionId(name)) || !created_.emplace(name).second;
        }));
  }

  void deactivate_and_close(const Member& member) {
    if (!member.is_retired()) {
      SubscriptionTerms terms = member.holding->terms;
      terms.active = false;
      SubscriptionUpdated updated =
          investor_checks::next_version(key_, member.subscription, *member.holding, terms, member.holding->ceiling, moment_);
      updated.loss_limit.reset();
      out_(std::move(updated));
    }
    request_reduction(member, ResizeKind::shrink, {});
  }

  // The first step of a rebalance: reduces overweight subscriptions, and closes those that the plan has dropped.
  void sell_overweight() {
    const Money spare = spare_cash();
    const Money owed = positive_part(row_.amount - spare);
    Money total = planned_equity() + spare - weighted_share(owed, sale_cost_allowance);
    std::vector<const Member*> unweighted;
    Money movable = total;
    for (const Part& part : portfolio_.parts) movable -= part.is_active ? Money{} : positive_part(part.equity);
    Ratio weights;
    for (const Part& part : portfolio_.parts) weights += part.is_active ? part.planned->weight : Ratio{};
    // If possible, the plan's parts also raise the cash for fees owed by inactive subscriptions and those outside the plan.
    Money outside_fees;
    for (const auto& [subscription, holding] : state_.holdings)
      if (!holding.plan || !holding.terms.active) outside_fees = std::min(outside_fees + holding.stake.payable, owed);
    const bool plan_covers_debts = weights > Ratio{} && movable >= outside_fees;
    if (plan_covers_debts)
      for (Money* amount : {&total, &movable}) *amount -= outside_fees;
    // An inactive part may hold more than its weight. Its excess cannot be moved, so the other targets are scaled down.
    const Money equity_to_distribute = weighted_share(total, weights) > positive_part(movable)
                                           ? scaled(positive_part(movable), Ratio::whole(1), weights, Rounding::down)
                                           : total;
    for (Part& part : portfolio_.parts) {
      const Money target = member_target(part, equity_to_distribute);
      for (Member& member : part.members) {
        if (member.is_dropped()) {
          deactivate_and_close(member);
        } else if (member.holding && !member.holding->terms.active) {
          unweighted.push_back(&member);
        } else if (member.holding && member.holding->source != delivery_source()) {
          if (member.is_listed) apply_terms(part, member);
          request_reduction(member, ResizeKind::shrink, target);
        }
      }
    }
    for (const Member& other : portfolio_.others) {
      if (other.is_dropped())
        deactivate_and_close(other);
      else
        unweighted.push_back(&other);
    }
    if (owed > Money{} && !plan_covers_debts) sell_to_repay_debt(unweighted, positive_part(-movable));
  }

  // Subscriptions without a weight sell only to repay a debt. Each raises its own fees, plus a part of `missing` pro rata to
  // equity.
  void sell_to_repay_debt(const std::vector<const Member*>& members, Money missing) {
    Money total;
    for (const Member* member : members) total += positive_part(member->equity);
    for (const Member* member : members) {
      const Money member_value = positive_part(member->equity);
      request_reduction(*member, ResizeKind::trim,
                        missing < total ? proportion_of(total - missing, member_value.units(), total.units()) : Money{});
    }
  }

  // Takes idle cash back from subscriptions to cover overdrawn free cash, as after a reversed deposit. Overweight subscriptions
  // give first, because the deposit went to them.
  void recall_idle_cash() {
    Money missing = -whole_units(std::min(state_.unallotted - row_.reserved, Money{}), due_.minimum_unit).whole;
    const Money total = planned_equity() - missing;
    boost::container::flat_map<SubscriptionId, Money> recalled;
    for (const bool only_surplus : {true, false})
      for (const Part& part : portfolio_.parts) {
        const Money target = only_surplus ? member_target(part, total) : Money{};
        for (const Member& member : part.members) {
          if (!member.holding) continue;
          const Stake& stake = member.holding->stake;
          const Money idle =
              free_cash(stake, stake.position, mark_of(state_, member.product), member.holding->terms.leverage_max);
          Money& recalled_so_far = recalled[member.subscription];
          const Money amount = std::min(missing, round_down_cash(std::min(idle, member.equity - target) - recalled_so_far));
          recalled_so_far += amount;
          missing -= amount;
          if (!only_surplus && recalled_so_far > Money{})
            request_reduction(member, ResizeKind::release, member.equity - recalled_so_far);
        }
      }
  }

  void change_pool(GroupId name, const PlanPart* settings, Money change) {
    const auto existing = state_.groups.find(name);
    const Investor::Group before = existing == state_.groups.end() ? Investor::Group{} : existing->second;
    const PlanPart present{.source = before.source,
                           .products = {},
                           .weight = {},
                           .terms = {},
                           .slots = before.slots,
                           .timing = before.timing,
                           .same_open = before.same_open};
    const PlanPart& after = settings ? *settings : present;
    out_(GroupUpdated{key_, name, row_.investor, after.source, after.slots, after.timing, change, due_.minimum_unit, 0,
                      moment_.now, after.same_open});
  }

  // Distributes free cash among the underweight parts. A rebalance also redistributes the groups' cash pools.
  void invest() {
    const bool rebalances = due_.step == InvestmentStep::purchase;
    const Money spare = spare_cash();
    Money amount = rebalances ? spare : std::min(row_.amount, spare);
    WeightedPart cash{Ratio::whole(1), spare - amount};
    for (const GroupId group : portfolio_.dropped_groups)
      if (const Money pool = state_.groups.at(group).pool; rebalances && pool > Money{}) {
        change_pool(group, nullptr, -pool);
        amount += pool;
      }
    boost::container::small_vector<WeightedPart, 8> shares;
    const auto redistributed_pool = [&](const Part& part) {
      return rebalances && part.is_active ? round_down_cash(part.pool) : Money{};
    };
    for (const Part& part : portfolio_.parts) {
      amount += redistributed_pool(part);
      shares.push_back({part.is_active ? part.planned->weight : Ratio{}, part.equity - redistributed_pool(part)});
      cash.weight -= shares.back().weight;
      if (!part.is_active) cash.equity += part.equity;
    }
    shares.push_back(cash);
    fill_by_weight({shares.data(), shares.size()}, round_down_cash(amount), due_.minimum_unit);
    for (const bool reducing : {true, false})  // reductions first, so that the pools never exceed the unallotted cash
      for (std::size_t i = 0; i < portfolio_.parts.size(); ++i) {
        Part& part = portfolio_.parts[i];
        const Money change = shares[i].added - redistributed_pool(part);
        if (part.is_active && reducing == (change < Money{}) && (change > Money{} || (rebalances && part.equity > Money{})))
          fund(part, change);
      }
    for (const Member& other : portfolio_.others)
      if (due_.plan.name.empty() && has_position(other) && other.holding->terms.active) request_increase(other);
  }

  void request_increase(const Member& member) {
    resizes_.push_back({member.subscription, member.product, member.is_retired() ? ResizeKind::rejoin : ResizeKind::grow});
  }

  void allot(const Member& member, Money amount) {
    if (amount > Money{}) out_(CapitalAllotted{key_, row_.investor, member.subscription, amount, moment_.now});
  }

  void fund(Part& part, Money amount) {
    const bool rebalances = due_.step == InvestmentStep::purchase, trades_now = rebalances || !due_.plan.waits_for_signal;
    if (part.planned->slots > 0) {
      const bool is_new = !part.group;
      if (is_new) part.group = new_group_name(part);
      change_pool(*part.group, is_new || rebalances ? part.planned : nullptr, amount);
    }
    for (Member& member : part.members)
      if (member.is_active() && (!member.holding || member.is_retired())) apply_terms(part, member);
    if (!part.group) allot(part.members.front(), amount);
    if (!trades_now) return;
    if (part.group)
      fund_slots(part, part.pool + amount);
    else
      request_increase(part.members.front());
  }

  GroupId new_group_name(const Part& part) const {
    std::size_t longest = 0;
    for (const Member& member : part.members) longest = std::max(longest, member.product.text().size());
    const auto is_used = [&](const std::string& name) { return state_.groups.contains(GroupId(name)); };
    return GroupId(unique_short_name(part_name(part), Symbol::length_max - 1 - longest, is_used));
  }

  // Each slot has the same weight. The capital for free slots stays in the pool until a member opens a position.
  void fund_slots(const Part& part, Money pool) {
    std::vector<WeightedPart> shares;
    WeightedPart free_slots{Ratio::whole(part.planned->slots), {}};
    for (const Member& member : part.members) {
      shares.push_back({Ratio::whole(holds_slot(member) ? 1 : 0), member.equity});
      free_slots.weight -= shares.back().weight;
      if (!holds_slot(member)) free_slots.equity += member.equity;
    }
    shares.push_back(free_slots);
    fill_by_weight(shares, round_down_cash(pool), due_.minimum_unit);
    for (std::size_t i = 0; i < part.members.size(); ++i) {
      const Member& member = part.members[i];
      allot(member, shares[i].added);
      if (holds_slot(member) ? shares[i].added > Money{} || due_.step == InvestmentStep::purchase
                             : member.is_listed && member.is_active() && free_slots.weight > Ratio{})
        request_increase(member);
    }
  }

  const Investor::State& state_;
  const InvestmentDue& due_;
  const InvestmentRow& row_;
  const Moment& moment_;
  Out<Investor::Events>& out_;
  IdempotencyKey key_;
  PlanPortfolio portfolio_;
  std::vector<ResizeRow> resizes_;
  boost::container::flat_set<SubscriptionId> created_;
};

}  // namespace

void Investor::decide(const State&, const PlanFollowed& followed, const Moment& moment, Out<Events>& out) {
  if (followed.deposit > Money{})
    out(InvestorLedgerUpdated{followed.key, followed.investor, {}, LedgerReason::deposit, followed.deposit, moment.now});
}

// A sale step is skipped if it was delayed by a stopped entity, because its marks are stale.
void Investor::decide(const State& state, const InvestmentDue& due, Row row, const Moment& moment, Out<Events>& out) {
  const bool withdraws = state.withdrawal && !(due.step == InvestmentStep::recall && state.withdrawal->clearing);
  if (withdraws || state.closing || (due.step == InvestmentStep::sale && moment.since < moment.now)) return;
  PlanStepExecutor(state, due, due.rows.at(row.index), moment, out).run();
}

}  // namespace tally
