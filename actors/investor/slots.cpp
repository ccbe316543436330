// The allotment of a group's capital. A group is a set of subscriptions (members) that share a cash pool and a fixed number of
// position slots. A member requests a slot before it opens a position.
//
// Requests are collected during the group's time window. They then wait for exiting members, unless the free slots and the cash
// already suffice. Each entry gets the smaller of group equity / slots and free cash / entries. Capital is allotted only at a
// deadline, because that input carries the current prices of all products.
//
// A market holiday extends the wait. An exit in a product that is no longer priced keeps its slot, but delays no entry. If all
// slots are blocked that way, the requests wait until a booked merger or delisting frees one.
#include <algorithm>

#include "actors/investor/checks.hpp"
#include "actors/investor/groups.hpp"
#include "actors/rules/stake_changes.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace {

constexpr std::string_view group_deadline_prefix = "group:";

DeadlineSet group_deadline(GroupId group, Time at, const Moment& moment, std::string_view prefix = group_deadline_prefix) {
  return {{Investor::kind, moment.self}, std::string(prefix) + std::string(group.text()), at};
}

std::optional<GroupId> group_of_deadline(std::string_view name) {
  if (!name.starts_with(group_deadline_prefix)) return std::nullopt;
  return GroupId(name.substr(group_deadline_prefix.size()));
}

struct GroupCapacity {
  std::int64_t slots_in_use = 0;
  std::vector<ProductId> exiting;
  Money usable_cash;  // the part of the pool that may be allotted
};

// Counts a group's occupied slots and usable cash. The pool must first cover the investor's debts, including unleveraged members
// that fees and slippage have overdrawn.
GroupCapacity capacity_of_group(const Investor::State& state, GroupId name) {
  GroupCapacity capacity;
  Money pool = state.groups.at(name).pool;
  Money unclaimed = state.unallotted - state.payable - (state.withdrawal ? state.withdrawal->asked : Money{});
  for (const auto& [subscription, holding] : state.holdings) {
    unclaimed -= investor_checks::debt_of(state, holding) + investor_checks::unfunded_delivery(state, holding);
    if (holding.group != name) continue;
    const bool in_use = holding.slot == SlotStatus::held || holding.slot == SlotStatus::exiting;
    capacity.slots_in_use += in_use && holding.is_member_of(name) ? 1 : 0;
    if (holding.slot == SlotStatus::exiting) capacity.exiting.push_back(holding.product);
    const Stake& stake = holding.stake;
    const bool may_borrow = stake.position != Quantity{} && holding.terms.leverage_max > Ratio::whole(1);
    if (!may_borrow) pool += std::min(stake.cash + (stake.foreign ? converted(stake, stake.foreign->cash) : Money{}), Money{});
  }
  capacity.usable_cash = std::max(std::min(pool, unclaimed), Money{});
  return capacity;
}

Money equal_share(Money amount, std::int64_t parts, Money unit) {
  return whole_units(Money::from_units(std::max(amount, Money{}).units() / parts), unit).whole;
}

Money member_equity(const Investor::State& state, SubscriptionId member) {
  const Investor::Holding& holding = state.holdings.at(member);
  return equity(holding.stake, mark_of(state, holding.product));
}

// Grants the oldest `grant_count` slot requests and refuses the others. Equity that a member already has (receivables, foreign
// cash or a debt) counts towards its capital.
void assign_slots(const Investor::State& state, GroupId name, std::int64_t grant_count, Money usable_cash, const Moment& moment,
                  Out<Investor::Events>& out) {
  const Investor::Group& group = state.groups.at(name);
  const InvestorId self(moment.self);
  const Money unit = group.minimum_unit;
  Money cash = usable_cash;
  for (std::int64_t i = 0; i < grant_count; ++i)
    cash += std::max(member_equity(state, group.requests[static_cast<std::size_t>(i)].subscription), Money{});
  const Money capital = std::min(equal_share(group_equity(state, name), group.slots, unit),
                                 equal_share(cash, std::max<std::int64_t>(grant_count, 1), unit));
  Money pool_remaining = whole_units(group.pool, unit).whole;
  for (const auto& [member, number] : group.requests) {
    const bool granted = grant_count-- > 0;
    const Money existing_equity = member_equity(state, member);
    const Money allotment_max =
        std::min(pool_remaining, whole_units(usable_cash - std::min(existing_equity, Money{}), unit).whole);
    const Money amount =
        granted ? std::clamp(whole_units(capital - existing_equity, unit).whole, Money{}, std::max(allotment_max, Money{}))
                : Money{};
    pool_remaining -= amount;
    usable_cash -= std::max(amount + std::min(existing_equity, Money{}), Money{});
    if (amount > Money{})
      out(CapitalAllotted{IdempotencyKey("slot-" + std::to_string(number)), self, member, amount, moment.now});
    const Investor::Holding& holding = state.holdings.at(member);
    const Price rate = holding.stake.foreign ? holding.stake.foreign->rate : Price{};
    out(SlotAssigned{self, member, number, granted, mark_of(state, holding.product), rate, unit, moment.now});
  }
}

// The time until which the group's requests wait for the exit in this product.
Time exit_wait_end(const Investor::State& state, const Investor::Group& group, ProductId product, const Moment& moment) {
  const Time timeout = *group.window_end + group.timing.exit_wait_ms * ns_per_ms;
  if (group.timing.exit_wait_ms < GroupTiming{}.exit_wait_ms) return timeout;
  const auto priced = state.priced_at.find(product);
  if (priced == state.priced_at.end()) return moment.now;
  const Time reopens_by = priced->second + closed_market_wait_ns;
  if (reopens_by <= *group.window_end) return moment.now;
  const Time current = group.wait_end.value_or(timeout);
  return moment.now >= current && priced->second <= *group.window_end ? reopens_by : current;
}

// Whether every slot is held by an exit whose product has had no price since the requests were made.
bool are_all_slots_stuck(const Investor::State& state, const Investor::Group& group, const GroupCapacity& capacity) {
  const auto has_no_new_price = [&](ProductId product) {
    const auto priced = state.priced_at.find(product);
    return priced == state.priced_at.end() || priced->second <= *group.window_end;
  };
  return group.timing.exit_wait_ms >= GroupTiming{}.exit_wait_ms && capacity.slots_in_use >= group.slots &&
         std::ranges::count_if(capacity.exiting, has_no_new_price) >= capacity.slots_in_use;
}

AlertTriggered unfilled_exit_alert(GroupId name, ProductId product, bool entries_wait, const Moment& moment) {
  return {Code::GROUP_EXIT_UNFILLED, Severity::critical, std::string(moment.self.text()),
          "the exit from " + std::string(product.text()) + " is not filled, so the entries of group " + std::string(name.text()) +
              (entries_wait ? " wait for" : " go on without") +
              " its slot and cash. If the product no longer trades, book its merger or delisting with `tally fact`",
          moment.now};
}

void remove_slot_request(Investor::Group& group, SubscriptionId member) {
  std::erase_if(group.requests, [&](const Investor::SlotRequest& request) { return request.subscription == member; });
  if (!group.requests.empty()) return;
  group.window_end.reset();
  group.wait_end.reset();
}

}  // namespace

bool awaits_open(const Investor::State& state) {
  return std::ranges::any_of(state.holdings, [&](const auto& entry) {
    const Investor::Holding& holding = entry.second;
    if (!holding.group) return false;
    const Investor::Group& group = state.groups.at(*holding.group);
    return group.same_open && (group.wait_end || (holding.slot == SlotStatus::held && holding.stake.position == Quantity{}));
  });
}

void Investor::decide(const State& state, const SlotUpdated& updated, const Moment& moment, Out<Events>& out) {
  const auto& name = state.holdings.at(updated.subscription).group;
  if (!name) return;
  const Group& group = state.groups.at(*name);
  if (group.requests.empty()) return;
  if (!group.window_end) return out(group_deadline(*name, moment.now + group.timing.window_ms * ns_per_ms, moment));
  if (updated.status != SlotStatus::exiting && moment.now >= *group.window_end) out(group_deadline(*name, moment.now, moment));
}

void Investor::decide(const State& state, const DeadlineReached& deadline, const Moment& moment, Out<Events>& out) {
  const std::optional<GroupId> name = group_of_deadline(deadline.name);
  if (!name) return;
  const Group& group = state.groups.at(*name);
  if (!group.window_end) return;
  const bool clock_set_back = *group.window_end - moment.now > group.timing.window_ms * ns_per_ms;
  if (moment.now < *group.window_end && !clock_set_back) return;  // the deadline belongs to earlier requests

  const GroupCapacity capacity = capacity_of_group(state, *name);
  const auto requests = static_cast<std::int64_t>(group.requests.size());
  const std::int64_t grant_count = std::clamp<std::int64_t>(group.slots - capacity.slots_in_use, 0, requests);
  const bool has_slots_and_cash =
      grant_count == requests && equal_share(capacity.usable_cash, requests, group.minimum_unit) >=
                                     equal_share(group_equity(state, *name), group.slots, group.minimum_unit);
  if (group.same_open) out(group_deadline(*name, *group.window_end + closed_market_wait_ns, moment, same_open_deadline_prefix));
  if (!has_slots_and_cash && !capacity.exiting.empty() && !clock_set_back) {
    Time wait_end = moment.now;
    for (const ProductId product : capacity.exiting) wait_end = std::max(wait_end, exit_wait_end(state, group, product, moment));
    if (moment.now < wait_end) return out(group_deadline(*name, wait_end, moment));
    if (group.timing.exit_wait_ms > 0) {
      const bool entries_wait = are_all_slots_stuck(state, group, capacity);
      out(unfilled_exit_alert(*name, capacity.exiting.front(), entries_wait, moment));
      if (entries_wait) return;
    }
  }
  assign_slots(state, *name, grant_count, capacity.usable_cash, moment, out);
}

void Investor::evolve(State& state, const SlotUpdated& updated) {
  Holding& holding = state.holdings.at(updated.subscription);
  if (!holding.group) return;
  Group& group = state.groups.at(*holding.group);
  holding.slot = updated.status;
  if (updated.mark != Price{}) state.marks[holding.product] = updated.mark;
  see_rate(holding.stake, updated.rate);
  remove_slot_request(group, updated.subscription);
  if (updated.status == SlotStatus::requested) group.requests.push_back({updated.subscription, updated.number});
}

void Investor::evolve(State& state, const SlotAssigned& assigned) {
  Holding& holding = state.holdings.at(assigned.subscription);
  holding.slot = assigned.granted ? SlotStatus::held : SlotStatus::free;
  remove_slot_request(state.groups.at(*holding.group), assigned.subscription);
}

void Investor::evolve(State& state, const DeadlineSet& set) {
  const std::optional<GroupId> name = group_of_deadline(set.name);
  if (!name) return;
  Group& group = state.groups.at(*name);
  if (!group.window_end)
    group.window_end = set.at;
  else if (set.at >= group.wait_end.value_or(*group.window_end + group.timing.exit_wait_ms * ns_per_ms))
    group.wait_end = set.at;
}

}  // namespace tally
