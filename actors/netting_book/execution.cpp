#include "actors/netting_book/execution.hpp"

#include <algorithm>

#include "market/boundary/possible.hpp"
#include "market/market_data/market_hours.hpp"
#include "actors/given_back.hpp"
#include "actors/netting_book/entry.hpp"
#include "actors/netting_book/held_exits.hpp"
#include "actors/netting_book/legacy_wording.hpp"
#include "actors/netting_book/settlement.hpp"
#include "actors/netting_book/venue_bounds.hpp"
#include "messages/codes.hpp"

namespace tally::netting {
namespace {

using State = NettingBook::State;

const RuleId mid_unavailable(Code::MID_UNAVAILABLE);

std::string why_unusable(const State& state, const Moment& moment) {
  if (!state.mid) return worded(moment.rules, legacy::no_order_book, "no order book is available");
  if (state.mid->state == BookState::locked) return "the book is locked";
  if (state.mid->state == BookState::crossed) return "the book is crossed";
  if (state.mid->state != BookState::two_sided)
    return worded(moment.rules, legacy::one_sided_book, "the book has no bid or no ask");
  if (!boundary::may_trade_at(state.mid->mid, state.negative_prices))
    return worded(moment.rules, legacy::invalid_mid, "the mid price {} is not a valid price", state.mid->mid);
  return "the book is " + std::to_string((moment.now - state.mid->at) / ns_per_ms) + " ms old";
}

Quantity quantity_on_order(const State& state, Side side) {
  Quantity sum;
  for (const Batch& batch : state.open)
    if (batch.phase == BatchPhase::ordered && batch.side == side) sum += quantity_of(batch.ordered - batch.filled, batch.lot);
  return sum;
}

// How many of `lots` on `side` stay back: what is missing at the provider and could not be borne by what is held beside them.
// Sent all the same, they would open a position on the other side.
std::int64_t held_back(const State& state, const Batch& batch, Side side, std::int64_t lots, std::uint16_t rules) {
  const auto towards = [&](Quantity quantity) { return side == Side::sell ? quantity : -quantity; };
  Quantity missing = -towards(state.drift);
  if (missing <= Quantity{} || !state.base_currency.empty()) return 0;
  if (holds_back_exits(rules))
    for (const HeldExit& exit : held_exits(state, batch.formed_at)) missing -= abs(exit.quantity);
  const Quantity beside = towards(state.position) - quantity_of(lots, batch.lot) - quantity_on_order(state, side);
  const Quantity unborne = missing - std::max(beside, Quantity{});
  if (unborne <= Quantity{}) return 0;
  const std::int64_t whole = whole_lots(unborne, batch.lot);
  return std::min(lots, quantity_of(whole, batch.lot) == unborne ? whole : whole + 1);
}

// A spot venue refuses a sale of more than the account holds. The sellers own more than that if another subscription is short, as
// after a drift assignment. A repeated sale therefore takes what is there. If the deficit is too small to buy, the rest is dust.
// A larger deficit must not be hidden, so the rest is still ordered, and the venue's refusal raises the alert.
Orderable within_balance(const State& state, const Batch& batch, Side side, std::int64_t lots, std::uint16_t rules) {
  const auto is_bound = [](const Member& member) { return member.cash_bound && member.wish.close < Quantity{}; };
  Orderable whole = orderable(state, batch, lots, rules);
  if (side != Side::sell || whole.lots == 0 || !caps_spot_sales(rules) || std::ranges::none_of(batch.members, is_bound))
    return whole;
  const Quantity balance = state.position + std::max(state.drift, Quantity{}) - quantity_on_order(state, side);
  const std::int64_t there = std::max<std::int64_t>(whole_lots(balance, batch.lot), 0);
  if (there >= whole.lots) return whole;
  if (Orderable part = orderable(state, batch, there, rules); part.lots > 0) return part;
  const Quantity deficit = quantity_of(lots, batch.lot) - balance;
  if (state.drift != Quantity{} || orderable(state, batch, whole_lots(deficit, batch.lot), rules).lots > 0) return whole;
  return {0, given_back::quantity_below_minimum,
          "the account holds only " + balance.text() + ", which is too little to sell, because another subscription is short"};
}

// What may be ordered of `rest` lots now.
Orderable orderable_now(const State& state, const Batch& batch, Side side, std::int64_t rest, std::uint16_t rules) {
  const std::int64_t there = rest - held_back(state, batch, side, rest, rules);
  if (there == 0) return {0, why_held_back(state, rules).first, why_held_back(state, rules).second};
  Orderable allowed = within_balance(state, batch, side, there, rules);
  const auto is_partly_held = [&](const Member& member) {
    const auto exit = state.returned_exits.find(member.wish.intent.subscription);
    return exit != state.returned_exits.end() && exit->second.held;
  };
  // Otherwise the subscription would take its whole position for dust.
  if (given_back::is_dust(allowed.why) && std::ranges::any_of(batch.members, is_partly_held)) allowed.why = drift_open;
  return allowed;
}

// The trade was reported after the batch formed. Its exits are retried, and are then held back one by one.
bool give_back_if_held(const State& state, const Batch& batch, const Moment& moment, Returns& back) {
  if (!contains_held_exit(state, batch, moment)) return false;
  back(batch.id, drift_open, "the broker reported an unassigned trade", rows_at_end(batch, false), OrderCause::unassigned_trade);
  return true;
}

// Whether nobody on `side`, of whom each has `got` lots, wants the rest any more. An exit cannot be cancelled.
bool all_want_it_cancelled(const Batch& batch, Side side, const auto& got) {
  for (std::size_t i = 0; i < batch.members.size(); ++i) {
    const Member& member = batch.members[i];
    const std::int64_t wanted = member.cancel_asked ? whole_lots(member.wish.close, batch.lot) : member.lots;
    if (on_side(member, side) && !member.cancels_close && got(i) < std::abs(wanted)) return false;
  }
  return true;
}

// The same of an order that goes out beside the cross.
bool all_want_it_cancelled(const Batch& batch, Side side, const std::vector<SplitRow>& crossed) {
  auto row = crossed.begin();  // ascending by intent, as the members
  return all_want_it_cancelled(batch, side, [&](std::size_t i) {
    while (row != crossed.end() && row->intent < batch.members[i].wish.intent) ++row;
    const bool has_row = row != crossed.end() && row->intent == batch.members[i].wish.intent;
    return has_row ? std::abs(whole_lots(row->quantity, batch.lot)) : 0;
  });
}

}  // namespace

bool mid_usable(const State& state, Time now) {
  return state.mid && state.mid->state == BookState::two_sided && boundary::may_trade_at(state.mid->mid, state.negative_prices) &&
         open_time_between(state.mid->at, now, state.closure) <= state.mid_age_ms_max * ns_per_ms;
}

std::pair<RuleId, std::string> why_held_back(const State& state, std::uint16_t rules) {
  if (state.drift == Quantity{})
    return {given_back::ask_again,
            worded(rules, legacy::rest_above_maximum, "the remaining quantity exceeds the broker's maximum order size")};
  return {drift_open, worded(rules, legacy::exit_blocked_by_drift,
                             "the broker's position differs from the recorded position by {}, so exits beyond the broker's "
                             "position wait until the drift is resolved",
                             state.drift)};
}

bool all_want_it_cancelled(const Batch& ordered) {
  return all_want_it_cancelled(ordered, ordered.side, [&](std::size_t i) { return ordered.shares[i].allotted; });
}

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

bool cross_and_order(const State& state, const Batch& batch, const Moment& moment, Returns& back, Output& out) {
  if (give_back_if_held(state, batch, moment, back)) return true;
  const SideLots sides = lots_by_side(batch);
  InternalNettingSettled settled;
  if (sides.two_sided()) settled = settle_cross(batch, *state.mid);
  const bool cancelled = all_want_it_cancelled(batch, sides.heavier(), settled.rows);
  const std::int64_t rest = std::max(sides.buy, sides.sell) - std::min(sides.buy, sides.sell);
  const Orderable now = rest > 0 ? orderable_now(state, batch, sides.heavier(), rest, moment.rules) : Orderable{};
  std::vector<ReturnedRow> held;
  if (rest > 0 && now.lots == 0) held = rows_after(batch, settled.rows);
  if (sides.two_sided()) out(with_currencies(state, std::move(settled)));
  if (now.lots > 0) {
    order(state, batch, sides.heavier(), now.lots, moment, out);
    if (cancelled) out(CancelRequested{batch.id});
  } else if (rest > 0) {
    back(batch.id, now.why, now.reason, std::move(held));
  } else if (sides.two_sided()) {
    finish_whole(batch, back);
  } else {
    back(batch.id, below_min_lot,
         worded(moment.rules, legacy::exit_below_lot, "the remaining exit quantity is less than one lot"),
         rows_at_end(batch, false));
  }
  return now.lots == 0;
}

bool can_go_on(const State& state, const Batch& batch, Time now) {
  return batch.phase == BatchPhase::waiting_for_mid && (mid_usable(state, now) || !lots_by_side(batch).two_sided());
}

void ask_for_mid(const Batch& batch, Time at, const Moment& moment, Output& out) {
  out(DeadlineSet{{NettingBook::kind, moment.self}, mid_deadline(batch.id), at});
}

void execute_without_mid(const State& state, const Batch& batch, const Moment& moment, Output& out) {
  if (Returns back(state, moment, out); give_back_if_held(state, batch, moment, back)) return;
  const std::string why = worded(moment.rules, legacy::mid_unavailable, "no mid price is available for the internal cross: {}",
                                 why_unusable(state, moment));
  out(AlertTriggered{mid_unavailable, Severity::warning, text_of(batch.id), why, moment.now});
  SideLots closing;
  for (const Member& member : batch.members) {
    const std::int64_t lots = whole_lots(member.wish.close, batch.lot);
    (lots > 0 ? closing.buy : closing.sell) += std::abs(lots);
  }
  const Side side = closing.heavier();
  const Orderable now = closing.on(side) > 0 ? orderable_now(state, batch, side, closing.on(side), moment.rules) : Orderable{};
  if (closing.on(side) > 0 && now.lots == 0) return Returns(state, out)(batch.id, now.why, now.reason, rows_after(batch, {}));
  std::vector<ReturnedRow> openings;
  for (const Member& member : batch.members) {
    const std::int64_t lots = whole_lots(member.wish.close, batch.lot);
    const Quantity back = lots == 0 ? member.wanted() : member.wish.open;
    if (back != Quantity{}) openings.push_back({member.wish.intent, back});
  }
  Returns(state, out)(batch.id, mid_unavailable, why, std::move(openings));
  if (now.lots > 0) out(NetOrderRequested{batch.id, side, quantity_of(now.lots, batch.lot)});
}

}  // namespace tally::netting
