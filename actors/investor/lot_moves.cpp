// The first steps of a rebalance: choosing the lots that move between an investor's subscriptions (messages/lot_moves.hpp), and
// letting their capital follow.
//
// A dropped part or an imported holding moves as a whole, and the sale step then sells the receiver's surplus. After that, a part
// gives the lots that it would sell to a part that would buy them. Each pair is proposed once, which bounds the rounds.
#include <algorithm>

#include "actors/investor/checks.hpp"
#include "actors/investor/plan_step.hpp"
#include "actors/rules/keys/plan_keys.hpp"
#include "actors/rules/proportion.hpp"

namespace tally {

// The listed subscriptions whose source is open in the direction of the giver's position. Some may not exist yet.
std::vector<PlanStep::Receiver> PlanStep::receivers_of(const Member& giver) {
  std::vector<Receiver> receivers;
  if (!giver.has_position()) return receivers;
  for (const SourceDirection& open : due_.sources) {
    if (open.product != giver.product || open.direction.value != sign(giver.holding->stake.position)) continue;
    for (Part& part : portfolio_.parts)
      for (Member& member : part.members)
        if (part.is_active && part.planned->source == open.source && member.product == open.product && &member != &giver &&
            member.is_listed && member.is_active())
          receivers.push_back({&part, &member});
  }
  return receivers;
}

std::vector<const PlanStep::Member*> PlanStep::possible_givers() const {
  std::vector<const Member*> givers;
  for (const Member& other : portfolio_.others)
    if (other.is_dropped() || other.is_delivered()) givers.push_back(&other);
  for (const Part& part : portfolio_.parts)
    for (const Member& member : part.members)
      if (member.holding && (member.is_dropped() || (member.is_listed && member.holding->terms.active)))
        givers.push_back(&member);
  return givers;
}

void PlanStep::pause_before_moves() {
  const auto pause = [&](const Member& member) {
    if (member.holding && moving_.insert(&member).second)
      request_.rows.push_back({member.subscription, member.product, ResizeKind::pause});
  };
  for (const Member* giver : possible_givers())
    for (const Receiver& receiver : receivers_of(*giver)) {
      pause(*giver);
      pause(*receiver.member);
    }
}

bool PlanStep::has_slot_for(const Receiver& receiver) const {
  const auto uses_slot = [&](const Member& member) {
    return moving_.contains(&member) || (member.holding && member.holding->slot != SlotStatus::free);
  };
  const std::int64_t slots = receiver.part->planned->slots;
  return slots == 0 || receiver.member->holds_slot() || std::ranges::count_if(receiver.part->members, uses_slot) < slots;
}

// A subscription takes part in one move of a round, because the next one needs its result.
void PlanStep::propose_move(const Member& giver, const Receiver& receiver, Quantity size, Money capital) {
  Part& part = *receiver.part;
  Member& member = *receiver.member;
  const auto is_same_pair = [&](const Investor::ProposedMove& earlier) {
    return earlier.from == giver.subscription && earlier.to == member.subscription;
  };
  if (size == Quantity{} || moving_.contains(&giver) || moving_.contains(&member) || !has_slot_for(receiver) ||
      std::ranges::any_of(state_.progress->moves, is_same_pair))
    return;
  moving_.insert({&giver, &member});
  if (part.group && state_.groups.contains(*part.group) && state_.groups.at(*part.group).slots < part.planned->slots)
    change_pool(*part.group, part.planned, {});
  if (part.planned->slots > 0 && !part.group)
    create_members(part, {});
  else if (member.holding || member.subscription.empty())
    apply_terms(part, member);
  const Stake& stake = giver.holding->stake;
  out_(LotMoveProposed{
      giver.subscription, due_.number,
      LotMove{due_.number, due_.key, row_.investor, giver.product, giver.subscription, member.subscription, giver.holding->source,
              part.planned->source, stake.position > Quantity{} ? size : -size, mark_of(state_, giver.product),
              stake.foreign ? stake.foreign->rate : Price{}, capital, due_.minimum_unit, !giver.is_listed, member.is_retired()}});
}

// If either part is not counted in lots, the lots are estimated from the capital.
void PlanStep::propose_surplus(const PlanAllocation& allocation, std::size_t from, const Receiver& receiver) {
  const auto place = std::ranges::find_if(allocation.places, [&](const PlanAllocation::Place& one) {
    return one.part == receiver.part && (one.member == receiver.member || !one.member);  // a group's free slots come last
  });
  const auto to = static_cast<std::size_t>(place - allocation.places.begin());
  const AllocationPart &giving = allocation.parts[from], &taking = allocation.parts[to];
  const Member& giver = *allocation.places[from].member;
  const Int128 lot = allocation.places[from].lot.units(), held = abs(giver.holding->stake.position).units() / lot;
  if (held == 0 || giving.equity.units() < held) return;
  const Int128 capital_per_lot = giving.equity.units() / held;
  const Int128 surplus = giving.is_counted() ? giving.held - giving.lots : -allocation.change(from).units() / capital_per_lot;
  const Int128 wanted = taking.is_counted() ? taking.lots - taking.held : allocation.change(to).units() / capital_per_lot;
  const Int128 lots = std::clamp<Int128>(std::min(surplus, wanted), 0, held);
  propose_move(giver, receiver, Quantity::from_units(lots * lot), proportion_of(giving.equity, lots, held));
}

void PlanStep::move_lots() {
  for (const Member* giver : possible_givers())
    for (const Receiver& receiver : giver->is_listed ? std::vector<Receiver>() : receivers_of(*giver))
      propose_move(*giver, receiver, abs(giver->holding->stake.position), giver->equity);
  if (!moving_.empty()) return;
  const PlanAllocation allocation = rebalanced(spare_cash());
  for (std::size_t i = 0; i < allocation.parts.size(); ++i) {
    const Member* giver = allocation.places[i].member;
    if (!giver || !giver->is_listed || !giver->holding || !giver->holding->terms.active) continue;
    for (const Receiver& receiver : receivers_of(*giver)) propose_surplus(allocation, i, receiver);
  }
}

// The giver then counts as a dropped part, so the next rebalance collects whatever reaches it later, such as a dividend.
void Investor::decide(const State& state, const LotsMoved& moved, const Moment& moment, Out<Events>& out) {
  const Holding& giver = state.holdings.at(moved.subscription);
  if (moved.move->retires && !(giver.plan && giver.plan->retired))
    out(retirement_of(plan_step_key(moved.number), moved.subscription, giver, moment));
}

void allot_moved_capital(const Investor::State& state, const CapitalReleased& released, const Moment& moment,
                         Out<Investor::Events>& out) {
  const auto move = std::ranges::find_if(state.progress->moves, [&](const Investor::ProposedMove& proposed) {
    return proposed.from == released.subscription && plan_step_key(proposed.number) == released.key;
  });
  if (move == state.progress->moves.end()) return;
  // An overdraft is repaid first.
  const auto& from_group = state.holdings.at(move->from).group;
  const Money available = from_group ? state.groups.at(*from_group).pool : state.unallotted - pooled_cash(state);
  const Money amount = whole_units(std::min(released.amount, available), move->minimum_unit).whole;
  if (amount <= Money{}) return;
  for (const auto& [name, change] : {std::pair(from_group, -amount), {state.holdings.at(move->to).group, amount}}) {
    if (!name) continue;
    const Investor::Group& group = state.groups.at(*name);
    const std::string cause = std::string(released.key.text()) + ' ' + std::string(move->from.text());
    out(GroupUpdated{plan_step_key(fingerprint_of(cause)), *name, released.investor, group.source, group.slots, group.timing,
                     change, group.minimum_unit, 0, moment.now, group.same_open});
  }
  out(CapitalAllotted{released.key, released.investor, move->to, amount, moment.now});
}

void Investor::evolve(State& state, const LotMoveProposed& proposed) {
  state.progress->moves.push_back({proposed.number, proposed.move->from, proposed.move->to, proposed.move->minimum_unit});
}

void Investor::evolve(State& state, const LotsMoved&) { state.progress->settled_distance = {}; }

}  // namespace tally
