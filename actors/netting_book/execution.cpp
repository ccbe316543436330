// Executes a batch of intents (members): opposite intents are crossed at the mid price, and the rest is ordered. A member's
// `wish` holds its requested exit (`close`) and entry (`open`) quantities. `drift` is the broker's position less the recorded
// one.
#include "actors/netting_book/execution.hpp"

#include <algorithm>

#include "actors/rules/wording.hpp"
#include "actors/rules/given_back.hpp"
#include "actors/netting_book/entry.hpp"
#include "actors/netting_book/held_exits.hpp"
#include "actors/netting_book/settlement.hpp"
#include "actors/netting_book/venue_bounds.hpp"
#include "messages/codes.hpp"

namespace tally::netting {
namespace {

using State = NettingBook::State;

Quantity quantity_on_order(const State& state, Side side) {
  Quantity sum;
  for (const Batch& batch : state.open)
    if (batch.phase == BatchPhase::ordered && batch.side == side) sum += quantity_of(batch.ordered - batch.filled, batch.lot);
  return sum;
}

// Returns how many of `lots` must be held back because the broker's position is smaller than the recorded one. Only the shortfall
// that the remaining positions cannot absorb counts. Sending those lots would open a position on the other side.
std::int64_t held_back(const State& state, const Batch& batch, Side side, std::int64_t lots) {
  const auto closable = [&](Quantity quantity) { return side == Side::sell ? quantity : -quantity; };
  const Quantity missing = -closable(state.drift);
  if (missing <= Quantity{} || !state.base_currency.empty()) return 0;
  Quantity held;  // the held exits bear this much of the shortfall, so their positions can absorb no more
  for (const HeldExit& exit : held_exits(state, batch.formed_at)) held -= std::min(closable(exit.quantity), Quantity{});
  const Quantity remaining = closable(state.position) - held - quantity_of(lots, batch.lot) - quantity_on_order(state, side);
  const Quantity uncovered = missing - held - std::max(remaining, Quantity{});
  if (uncovered <= Quantity{}) return 0;
  const std::int64_t whole = whole_lots(uncovered, batch.lot);
  return std::min(lots, quantity_of(whole, batch.lot) == uncovered ? whole : whole + 1);
}

// A spot venue refuses a sale of more than the account holds. The sellers own more than that if another subscription is short, as
// after a drift assignment. A repeated sale therefore is limited to the balance. If the deficit is too small to buy, the rest is
// dust. A larger deficit must not be hidden, so the rest is still ordered, and the venue's refusal raises the alert.
Orderable within_balance(const State& state, const Batch& batch, Side side, std::int64_t lots) {
  const auto is_bound = [](const Member& member) { return member.cash_bound && member.wish.close < Quantity{}; };
  Orderable whole = orderable(state, batch, lots);
  if (side != Side::sell || whole.lots == 0 || std::ranges::none_of(batch.members, is_bound)) return whole;
  const Quantity balance = state.position + std::max(state.drift, Quantity{}) - quantity_on_order(state, side);
  const std::int64_t available = std::max<std::int64_t>(whole_lots(balance, batch.lot), 0);
  if (available >= whole.lots) return whole;
  if (Orderable part = orderable(state, batch, available); part.lots > 0) return part;
  const Quantity deficit = quantity_of(lots, batch.lot) - balance;
  if (state.drift != Quantity{} || orderable(state, batch, whole_lots(deficit, batch.lot)).lots > 0) return whole;
  return {0, given_back::quantity_below_minimum,
          "the account holds only " + balance.text() + ", which is too little to sell, because another subscription is short"};
}

// Returns how many of `rest` lots can be ordered now.
Orderable orderable_now(const State& state, const Batch& batch, Side side, std::int64_t rest) {
  const std::int64_t available = rest - held_back(state, batch, side, rest);
  if (available == 0) return {0, why_held_back(state).first, why_held_back(state).second};
  Orderable allowed = within_balance(state, batch, side, available);
  const auto is_partly_held = [&](const Member& member) {
    const auto exit = state.returned_exits.find(member.wish.intent.subscription);
    return exit != state.returned_exits.end() && exit->second.held;
  };
  // Do not report dust if part of an exit is held back. The subscription would treat its whole position as dust.
  if (given_back::is_dust(allowed.why) && std::ranges::any_of(batch.members, is_partly_held)) allowed.why = drift_open;
  return allowed;
}

// Returns the batch to its subscriptions if an unassigned broker trade, reported after the batch formed, matches one of its
// exits. The exits are retried, and are then held back individually.
bool give_back_if_held(const State& state, const Batch& batch, const Moment& moment, Returns& return_intents) {
  if (!contains_held_exit(state, batch, moment.now)) return false;
  return_intents(batch.id, drift_open, "the broker reported an unassigned trade", rows_at_end(batch, false),
                 OrderCause::unassigned_trade);
  return true;
}

// Whether no member on `side` needs the rest of the order. `received_lots(i)` is the number of lots that member i has received. A
// cancel request normally leaves the exit part of an intent in place.
bool all_want_it_cancelled(const Batch& batch, Side side, const auto& received_lots) {
  for (std::size_t i = 0; i < batch.members.size(); ++i) {
    const Member& member = batch.members[i];
    const std::int64_t wanted = member.cancel_asked ? whole_lots(member.wish.close, batch.lot) : member.lots;
    if (on_side(member, side) && !member.cancels_close && received_lots(i) < std::abs(wanted)) return false;
  }
  return true;
}

// Overload for an order that is sent together with the internal cross `crossed`.
bool all_want_it_cancelled(const Batch& batch, Side side, const std::vector<SplitRow>& crossed) {
  auto row = crossed.begin();  // sorted by intent, like the members
  return all_want_it_cancelled(batch, side, [&](std::size_t i) {
    while (row != crossed.end() && row->intent < batch.members[i].wish.intent) ++row;
    const bool has_row = row != crossed.end() && row->intent == batch.members[i].wish.intent;
    return has_row ? std::abs(whole_lots(row->quantity, batch.lot)) : 0;
  });
}

}  // namespace

std::pair<RuleId, std::string> why_held_back(const State& state) {
  if (state.drift == Quantity{}) return {given_back::ask_again, "the remaining quantity exceeds the broker's maximum order size"};
  return {drift_open, worded("the broker's position differs from the recorded position by {}, so exits beyond the broker's "
                             "position wait until the drift is resolved",
                             state.drift)};
}

bool all_want_it_cancelled(const Batch& ordered) {
  return all_want_it_cancelled(ordered, ordered.side, [&](std::size_t i) { return ordered.shares[i].allotted; });
}

// Whether further fills could open a position for a subscription whose entries were halted.
bool opens_for_stopped(const Batch& ordered) {
  if (!ordered.some_stopped) return false;
  for (std::size_t i = 0; i < ordered.members.size(); ++i) {
    const Member& member = ordered.members[i];
    if (!member.stopped_opening() || !on_side(member, ordered.side)) continue;
    const std::int64_t lots = std::abs(member.lots);
    if (lots > std::abs(whole_lots(member.wish.close, ordered.lot)) && ordered.shares[i].allotted < lots) return true;
  }
  return false;
}

void cross_and_order(const State& state, const Batch& batch, const Moment& moment, Returns& return_intents, Output& out) {
  if (give_back_if_held(state, batch, moment, return_intents)) return;
  const SideLots sides = lots_by_side(batch);
  InternalNettingSettled settled;
  if (sides.two_sided()) settled = settle_cross(batch, *state.mid);
  const bool cancelled = all_want_it_cancelled(batch, sides.heavier(), settled.rows);
  const std::int64_t rest = std::max(sides.buy, sides.sell) - std::min(sides.buy, sides.sell);
  const Orderable sendable = rest > 0 ? orderable_now(state, batch, sides.heavier(), rest) : Orderable{};
  std::vector<ReturnedRow> held;
  if (rest > 0 && sendable.lots == 0) held = rows_after(batch, settled.rows);
  if (sides.two_sided()) out(with_currencies(state, std::move(settled)));
  if (sendable.lots > 0) {
    order(state, batch, sides.heavier(), sendable.lots, moment, out);
    if (cancelled) out(CancelRequested{batch.id});
  } else if (rest > 0) {
    return_intents(batch.id, sendable.why, sendable.reason, std::move(held));
  } else if (sides.two_sided()) {
    finish_whole(batch, return_intents);
  } else {
    return_intents(batch.id, below_min_lot, "the remaining exit quantity is less than one lot", rows_at_end(batch, false));
  }
}

}  // namespace tally::netting
