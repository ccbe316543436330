// The investor's commands that create and change a group: a set of subscriptions (members) that share a pool of cash and a fixed
// number of position slots.
#include "actors/investor/groups.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "actors/investor/approvals.hpp"
#include "actors/investor/checks.hpp"
#include "actors/rules/keys/plan_keys.hpp"
#include "actors/rules/wording.hpp"
#include "messages/codes.hpp"

namespace tally {

using namespace investor_checks;

namespace {

Content group_content(std::uint64_t digest) { return {Investor::Asked::group, {}, {}, {}, {}, false, {}, {}, digest}; }

std::uint64_t group_digest(std::string text, GroupId group, const std::vector<ProductId>& products) {
  text += ' ' + std::string(group.text());
  for (const ProductId product : products) text += ' ' + std::string(product.text());
  return fingerprint_of(text) | 1U;
}

std::uint64_t group_digest(const AddGroup& command) {
  const Content content{Investor::Asked::group, {},           command.source, {}, command.capital, command.auto_convert,
                        command.terms,          command.entry};
  std::string text = content.text();
  for (const std::int64_t number : {command.slots, command.timing.window_ms, command.timing.exit_wait_ms})
    text += ' ' + std::to_string(number);
  if (command.same_open) text += " same-open";
  return group_digest(std::move(text), command.group, command.products);
}

std::uint64_t group_digest(const ChangeGroup& command) {
  const std::string slots = command.slots ? std::to_string(*command.slots) : "-";
  const std::string active = command.active ? std::to_string(static_cast<int>(*command.active)) : "-";
  const std::string same_open = command.same_open ? " same-open=" + std::to_string(static_cast<int>(*command.same_open)) : "";
  return group_digest(command.capital.text() + ' ' + slots + ' ' + active + same_open, command.group, command.products);
}

Denial group_out_of_range(std::string reason) { return {Code::GROUP_OUT_OF_RANGE, std::move(reason)}; }

Denial validate_new_members(const Investor::State& state, GroupId group, const std::vector<ProductId>& products,
                            bool name_taken) {
  std::set<ProductId> seen;
  for (const auto& [subscription, holding] : state.holdings)
    if (holding.is_member_of(group)) seen.insert(holding.product);
  if (const std::size_t size = seen.size() + products.size(); size > group_products_max)
    return group_out_of_range("a group has at most " + std::to_string(group_products_max) +
                              " products, but this one would have " + std::to_string(size) +
                              ". Use fewer products, or divide them among several groups");
  for (const ProductId product : products) {
    const std::string name = std::string(group.text()) + '.' + std::string(product.text());
    if (product.empty()) return {Code::NAME_MISSING, "a product's name is empty"};
    if (!seen.insert(product).second) return group_out_of_range("the group would have " + std::string(product.text()) + " twice");
    if (name.size() > Symbol::length_max)
      return group_out_of_range("the subscription name " + name + " is too long. Choose a shorter name for the group");
    if (state.holdings.contains(member_of_group(group, product)))
      return {Code::SUBSCRIPTION_EXISTS, "the subscription " + name + " already exists. Choose another name for the group"};
  }
  if (name_taken) return {Code::SUBSCRIPTION_TAKEN, "another investor uses this name. Choose another name for the group"};
  return {};
}

Denial validate_slots(std::int64_t slots) {
  if (slots >= 1 && slots <= static_cast<std::int64_t>(group_products_max)) return {};
  return group_out_of_range("slots must be between 1 and " + std::to_string(group_products_max));
}

Denial validate_pool_change(const Investor::State& state, Money change, Money pool, Money unit, const Moment& moment) {
  if (change == Money{}) return {};
  if (Denial denial = judge_amount(abs(change), unit)) return denial;
  if (change > Money{}) return judge_allotment(state, {}, change, moment);
  if (-change <= pool) return {};
  return {Code::INSUFFICIENT_FREE_CASH, "the group has only " + recorded_money_text(pool) +
                                            " in cash. The rest is in its positions, and returns when they are closed"};
}

Denial validate_new_group(const Investor::State& state, const AddGroup& command, const Moment& moment) {
  if (command.group.empty() || command.source.empty() || command.products.empty())
    return {Code::NAME_MISSING, "a group requires a name, a signal source and at least one product"};
  if (state.groups.contains(command.group)) return {Code::GROUP_EXISTS, "a group with this name already exists"};
  if (Denial denial = validate_new_members(state, command.group, command.products, command.name_taken)) return denial;
  if (Denial denial = validate_slots(command.slots)) return denial;
  if (Denial denial = judge_timing(command.timing)) return denial;
  if (Denial denial = judge_terms(command.terms)) return denial;
  if (command.by_investor)
    if (Denial denial = judge_by_ceiling(command.terms, ceiling_of_new(state))) return denial;
  if (Denial denial = judge_entry(command.entry)) return denial;
  if (command.capital < Money{}) return {Code::AMOUNT_NOT_POSITIVE, "the capital must not be negative"};
  if (command.minimum_unit <= Money{}) return {Code::AMOUNT_NOT_WHOLE_UNITS, "the currency's minimum unit must be above zero"};
  return validate_pool_change(state, command.capital, {}, command.minimum_unit, moment);
}

Denial validate_group_change(const Investor::State& state, const ChangeGroup& command, const Moment& moment) {
  const auto group = state.groups.find(command.group);
  if (group == state.groups.end()) return {Code::UNKNOWN_GROUP, "this investor has no group of this name"};
  if (command.capital == Money{} && !command.slots && !command.active && command.products.empty() && !command.same_open)
    return group_out_of_range("specify the capital, the slots, the activity or products to add");
  if (Denial denial = validate_new_members(state, command.group, command.products, command.name_taken)) return denial;
  if (Denial denial = validate_slots(command.slots.value_or(group->second.slots))) return denial;
  for (const auto& [subscription, holding] : state.holdings)
    if (holding.is_member_of(command.group) && command.by_investor && command.active == true && !holding.ceiling.active)
      return {Code::OPERATOR_REQUIRED, "an operator deactivated this group, so only an operator can activate it"};
  return validate_pool_change(state, command.capital, group->second.pool, command.minimum_unit, moment);
}

// Creates one member subscription per product, with the settings of `model`.
void add_members(const IdempotencyKey& key, Investor::Holding model, const std::vector<ProductId>& products, const Moment& moment,
                 Outlet& out) {
  model.version = 0;
  for (const ProductId product : products) {
    model.product = product;
    out(next_version(key, member_of_group(*model.group, product), model, model.terms, model.ceiling, moment));
  }
}

Investor::Holding with_activity(Investor::Holding member, const ChangeGroup& command) {
  member.terms.active = command.active.value_or(member.terms.active);
  if (!command.by_investor) member.ceiling.active = command.active.value_or(member.ceiling.active);
  return member;
}

}  // namespace

// Shrinks the groups' cash pools, in order of name, until they fit the investor's unallotted cash.
void fit_pools(Investor::State& state) {
  Money excess = state.groups.empty() ? Money{} : pooled_cash(state) - state.unallotted;
  for (auto& [name, group] : state.groups) {
    const Money part = std::clamp(excess, Money{}, group.pool);
    group.pool -= part;
    excess -= part;
  }
}

void Investor::decide(const State& state, const AddGroup& command, const Moment& moment, Out<Events>& out) {
  const std::uint64_t digest = group_digest(command);
  if (repeats(state, command.key, group_content(digest), out)) return;
  if (const Denial denial = validate_new_group(state, command, moment)) return deny(command.key, denial, out);
  if (deny_unapproved_leverage(state, command.key, command.terms.leverage_max, {}, out)) return;

  out(GroupUpdated{command.key, command.group, command.investor, command.source, command.slots, command.timing, command.capital,
                   command.minimum_unit, digest, moment.now, command.same_open});
  Holding model;
  model.source = command.source;
  model.terms = command.terms;
  model.ceiling = command.by_investor ? ceiling_of_new(state) : command.terms;
  model.entry = command.entry;
  model.auto_convert = command.auto_convert;
  model.group = command.group;
  add_members(command.key, model, command.products, moment, out);
}

// New members copy the settings of the existing member whose name sorts first.
void Investor::decide(const State& state, const ChangeGroup& command, const Moment& moment, Out<Events>& out) {
  const std::uint64_t digest = group_digest(command);
  if (repeats(state, command.key, group_content(digest), out)) return;
  if (const Denial denial = validate_group_change(state, command, moment)) return deny(command.key, denial, out);

  const Group& group = state.groups.at(command.group);
  out(GroupUpdated{command.key, command.group, command.investor, group.source, command.slots.value_or(group.slots), group.timing,
                   command.capital, group.minimum_unit, digest, moment.now, command.same_open.value_or(group.same_open)});
  bool first = true;
  for (const auto& [subscription, holding] : state.holdings) {
    if (!holding.is_member_of(command.group)) continue;
    const Holding changed = with_activity(holding, command);
    if (std::exchange(first, false)) add_members(command.key, changed, command.products, moment, out);
    if (changed.terms != holding.terms || changed.ceiling != holding.ceiling)
      out(next_version(command.key, subscription, holding, changed.terms, changed.ceiling, moment));
  }
}

void Investor::evolve(State& state, const GroupUpdated& updated) {
  Group& group = state.groups[updated.group];
  group.source = updated.source;
  group.slots = updated.slots;
  group.timing = updated.timing;
  group.same_open = updated.same_open;
  group.minimum_unit = updated.minimum_unit;
  group.pool += updated.capital;
  if (!is_plan_step(updated.key)) state.answered.remember({{}, updated.key}, updated.at, group_content(updated.digest));
}

}  // namespace tally
