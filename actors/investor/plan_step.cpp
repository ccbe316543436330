// The operations that the steps of a plan share: creating subscriptions and groups, moving capital, and requesting resizes.
#include "actors/investor/plan_step.hpp"

#include <algorithm>

#include "actors/investor/checks.hpp"
#include "actors/rules/keys/plan_keys.hpp"
#include "actors/rules/proportion.hpp"

namespace tally {
namespace {

// Returns `wanted` if it is unused and short enough. Otherwise returns a prefix of it with a numeric suffix.
std::string unique_short_name(const std::string& wanted, std::size_t length_max, const auto& is_used) {
  std::string name = wanted;
  for (std::uint64_t number = fingerprint_of(wanted); name.size() > length_max || is_used(name); ++number)
    name = wanted.substr(0, length_max - 10) + '-' + std::to_string(number % 1'000'000'000);
  return name;
}

}  // namespace

PlanStep::PlanStep(const Investor::State& state, const InvestmentDue& due, const InvestmentRow& row, const Moment& moment,
                   Out<Investor::Events>& out)
    : state_(state),
      due_(due),
      row_(row),
      moment_(moment),
      out_(out),
      key_(plan_step_key(due.number)),
      portfolio_(portfolio_of(state, due.plan)),
      request_{due.number, due.key, due.by, due.step, row.investor, {}, due.minimum_unit, moment.now} {
  const bool invests_new_money = due.step == InvestmentStep::deposit || is_gathering_step(due.step) || is_income_step(due.step);
  if (invests_new_money) portfolio_ = without_receivables(std::move(portfolio_));
}

// The equity to which the plan's weights apply, excluding free cash.
Money PlanStep::planned_equity() const {
  Money sum;
  for (const Part& part : portfolio_.parts) sum += positive_part(part.equity);
  for (const Member& other : portfolio_.others) sum += other.is_dropped() ? positive_part(other.equity) : Money{};
  for (const GroupId group : portfolio_.dropped_groups) sum += state_.groups.at(group).pool;
  return sum;
}

Money PlanStep::member_target(const Part& part, Money total) {
  const auto shares = std::max<std::int64_t>({1, part.planned->slots, std::ranges::count_if(part.members, &Member::holds_slot)});
  return Money::from_units(weighted_share(total, part.planned->weight).units() / shares);
}

void PlanStep::request_reduction(const Member& member, ResizeKind kind, Money capital) {
  if (!member.has_position() && member.equity - capital < due_.minimum_unit) return;
  const auto& foreign = member.holding->stake.foreign;
  request_.rows.push_back(
      {member.subscription, member.product, kind, capital, mark_of(state_, member.product), foreign ? foreign->rate : Price{}});
}

// Creates the subscription, or gives it the plan's present terms.
void PlanStep::apply_terms(const Part& part, Member& member) {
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

// Other edits of a plan wait for a rebalance. But new money must not be invested on a loan that the plan does not ask for.
void PlanStep::apply_conversion(const Part& part, const Member& member) {
  if (!member.holding->stake.foreign || member.holding->auto_convert || !part.planned->auto_convert) return;
  Investor::Holding converting = *member.holding;
  converting.auto_convert = true;
  out_(investor_checks::next_version(key_, member.subscription, converting, converting.terms, converting.ceiling, moment_));
}

std::string PlanStep::part_name(const Part& part) const {
  return std::string(row_.investor.text()) + '-' + std::string(part.planned->is_held() ? "hold" : part.planned->source.text());
}

SubscriptionId PlanStep::new_subscription_name(const Part& part, ProductId product) {
  const std::string prefix = part.group ? std::string(part.group->text()) + '.' : part_name(part) + '-';
  return SubscriptionId(unique_short_name(prefix + std::string(product.text()), Symbol::length_max, [&](const std::string& name) {
    return state_.holdings.contains(SubscriptionId(name)) || !created_.emplace(name).second;
  }));
}

SubscriptionUpdated retirement_of(const IdempotencyKey& key, SubscriptionId name, const Investor::Holding& holding,
                                  const Moment& moment) {
  SubscriptionTerms terms = holding.terms;
  terms.active = false;
  SubscriptionUpdated updated = investor_checks::next_version(key, name, holding, terms, holding.ceiling, moment);
  updated.loss_limit.reset();
  return updated;
}

void PlanStep::deactivate_and_close(const Member& member) {
  if (!member.is_retired()) out_(retirement_of(key_, member.subscription, *member.holding, moment_));
  request_reduction(member, ResizeKind::shrink, {});
}

// Subscriptions without a weight sell only to repay a debt. Each raises its own fees, plus a part of `missing` pro rata to
// equity.
void PlanStep::sell_to_repay_debt(const std::vector<const Member*>& members, Money missing) {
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
void PlanStep::recall_idle_cash() {
  Money missing = -whole_units(std::min(state_.unallotted - row_.reserved, Money{}), due_.minimum_unit).whole;
  const Money total = planned_equity() - missing;
  boost::container::flat_map<SubscriptionId, Money> recalled;
  for (const bool only_surplus : {true, false})
    for (const Part& part : portfolio_.parts) {
      const Money target = only_surplus ? member_target(part, total) : Money{};
      for (const Member& member : part.members) {
        if (!member.holding) continue;
        const Stake& stake = member.holding->stake;
        const Price mark = mark_of(state_, member.product);
        Money idle = free_cash(stake, stake.position, mark, member.holding->terms.leverage_max);
        if (stake.foreign)  // the purchase may have bought its currency already
          idle = std::max(idle, std::min(stake.cash + converted(stake, convertible_cash(stake, mark)), member.equity));
        Money& recalled_so_far = recalled[member.subscription];
        const Money amount = std::min(missing, round_down_cash(std::min(idle, member.equity - target) - recalled_so_far));
        recalled_so_far += amount;
        missing -= amount;
        if (!only_surplus && recalled_so_far > Money{})
          request_reduction(member, ResizeKind::release, member.equity - recalled_so_far);
      }
    }
}

void PlanStep::change_pool(GroupId name, const PlanPart* settings, Money change) {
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
  out_(GroupUpdated{key_, name, row_.investor, after.source, after.slots, after.timing, change, due_.minimum_unit, 0, moment_.now,
                    after.same_open});
}

// A flattened held part gets no next signal, so the command to rebalance takes its place. A later flatten still holds.
void PlanStep::readmit_held_parts() {
  for (const Part& part : portfolio_.parts) {
    const Member& member = part.members.front();
    if (!part.planned->is_held() || !member.holding) continue;
    const Stake& stake = member.holding->stake;
    const bool is_invested = !stake.foreign && stake.cash + stake.cash < member.equity;
    if (!is_invested) request_.rows.push_back({member.subscription, member.product, ResizeKind::readmit});
  }
}

void PlanStep::request_increase(const Member& member) {
  request_.rows.push_back({member.subscription, member.product, member.is_retired() ? ResizeKind::rejoin : ResizeKind::grow});
}

void PlanStep::allot(const Member& member, Money amount) {
  if (amount > Money{}) out_(CapitalAllotted{key_, row_.investor, member.subscription, amount, moment_.now});
}

GroupId PlanStep::new_group_name(const Part& part) const {
  std::size_t longest = 0;
  for (const Member& member : part.members) longest = std::max(longest, member.product.text().size());
  const auto is_used = [&](const std::string& name) { return state_.groups.contains(GroupId(name)); };
  return GroupId(unique_short_name(part_name(part), Symbol::length_max - 1 - longest, is_used));
}

// Creates or reactivates the part's subscriptions, and its group.
void PlanStep::create_members(Part& part, Money pool_change) {
  if (part.planned->slots > 0) {
    const bool is_new = !part.group;
    if (is_new) part.group = new_group_name(part);
    change_pool(*part.group, is_new || due_.step == InvestmentStep::purchase ? part.planned : nullptr, pool_change);
  }
  for (Member& member : part.members)
    if (member.is_active() && (!member.holding || member.is_retired()))
      apply_terms(part, member);
    else if (member.holding && part.planned->is_held())
      apply_conversion(part, member);
}

}  // namespace tally
