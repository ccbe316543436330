// Checks waiting intents (members) against the stop orders that rest at the broker, so that no position is sold twice. A
// conflicting stop is cancelled before the intent trades. A member's `wish` holds its exit (`close`) and entry (`open`)
// quantities.
#include "actors/netting_book/stop_gate.hpp"

#include <algorithm>

#include "actors/rules/given_back.hpp"
#include "actors/netting_book/stop_folds.hpp"
#include "actors/rules/stop_level.hpp"
#include "market/market_data/market_hours.hpp"
#include "messages/codes.hpp"

namespace tally::netting {
namespace {

constexpr std::ptrdiff_t restorations_max = 2;  // how often a restored stop may be cancelled again while the market is closed

Direction direction_reduced(const Member& member) { return {static_cast<std::int8_t>(-sign(member.wanted()))}; }

Quantity tradable_part(const Member& member, Quantity lot) { return quantity_of(whole_lots(member.wanted(), lot), lot); }

}  // namespace

bool is_market_trading(const NettingBook::State& state, Time now) {
  return !is_closed(state.closure, now) && (!state.bounds || state.bounds->trades);
}

bool takes_orders_while_closed(const NettingBook::State& state, Time now) {
  return is_closed(state.closure, now) && state.bounds && state.bounds->trades;
}

bool queues_exits(const NettingBook::State& state, Time now) {
  return takes_orders_while_closed(state, now) && state.protection->refused_until != state.closure.opens_at;
}

bool was_crossed_in_session(const NettingBook::State& state, const SourceStop& stop) {
  return stop.crossed_at && (*stop.crossed_at <= state.closure.closed_at || stop.crossed_at->ns % ns_per_day == 0);
}

bool StopGate::is_cancelled(const StopOrder& order) const {
  return order.batch.cancel_requested || std::ranges::count(cancelled_, order.batch.id) != 0;
}

void StopGate::cancel(const StopOrder& order) {
  if (is_cancelled(order)) return;
  cancelled_.push_back(order.batch.id);
  out_(CancelRequested{order.batch.id});
}

// Cancels the stops of that direction that are farthest from the price, until their total quantity is at most `quantity_max`.
void StopGate::cancel_beyond(Direction direction, Quantity quantity_max) {
  std::vector<const StopOrder*> orders;
  for (const StopOrder& order : book_.orders)
    if (order.direction() == direction && !is_cancelled(order)) orders.push_back(&order);
  std::ranges::stable_sort(orders, {},
                           [&](const StopOrder* order) { return direction.value > 0 ? -order->level : order->level; });
  for (const StopOrder* order : orders) {
    quantity_max -= order->leaves();
    if (quantity_max < Quantity{}) cancel(*order);
  }
}

bool StopGate::exit_exceeds_position(const Member& member) const {
  const auto holder = book_.holders.find(member.wish.intent.subscription);
  return holder != book_.holders.end() && holder->second.stop_filled && member.wish.close != Quantity{} &&
         sign(holder->second.position + member.wish.close) == sign(member.wish.close);
}

bool StopGate::enters_beyond_stop_level(const Member& member) const {
  const auto offered = book_.offered.find(member.wish.source);
  const Price price = book_.quote != Price{} ? book_.quote : state_.mark;
  if (member.wish.open == Quantity{} || offered == book_.offered.end() || price == Price{}) return false;
  const Direction direction{static_cast<std::int8_t>(sign(member.wish.open))};
  const SourceStop* stop = find_stop(book_, member.wish.source, direction);
  const StopTerms& terms = stop ? stop->terms : offered->second;
  const auto level = level_of(state_, terms);
  return level && terms.direction == direction && reaches_stop_level(price, *level, direction);
}

bool StopGate::opposes(const Member& member, const StopOrder& order) const {
  return state_.bounds && state_.bounds->stop_blocks_opposite && order.direction() != direction_reduced(member);
}

// The part of the intent that the stop order does not cover. After a conversion such as a stock split, the size of an older order
// is unknown, so it is assumed to cover everything.
Quantity StopGate::quantity_not_covered(const Member& member, const StopOrder& order) const {
  const Quantity all = abs(tradable_part(member, state_.lot));
  const SubscriptionId owner = member.wish.intent.subscription;
  if (order.direction() != direction_reduced(member) || place_of(order.batch, {owner, 0}) == order.batch.members.size())
    return all;
  if (order.batch.voided) return {};
  return std::clamp(abs(book_.holders.at(owner).position) - covered_by(book_, order.direction(), owner), Quantity{}, all);
}

// The part of the intent that conflicts with no stop. An exit on the opposite side of a stop cannot sell anything twice, so it is
// allowed once the stop's cancel has stalled.
Quantity StopGate::conflict_free_quantity(const Member& member, const OpenIntents& before) const {
  Quantity part = abs(tradable_part(member, state_.lot));
  for (const StopOrder& order : book_.orders) {
    if (opposes(member, order)) part = std::min(part, order.has_stalled() ? abs(member.wish.close) : Quantity{});
    part = std::min(part, quantity_not_covered(member, order));
  }
  const Direction direction = direction_reduced(member);
  const Quantity resting = resting_stop_quantity(book_, direction);
  if (resting == Quantity{}) return part;
  return std::clamp(net_position(state_, direction) - before.against(direction) - resting, Quantity{}, part);
}

// Gives `part(member)` of each intent back to its subscription. That part always includes the whole entry, and is extended by any
// remainder below one lot.
void StopGate::return_part(BatchKind lane, std::vector<Member>& members, const RuleId& why, const char* reason, OrderCause cause,
                           const std::function<Quantity(const Member&)>& part) {
  std::vector<ReturnedRow> rows;
  for (Member& member : members) {
    Quantity returned = part(member);
    if (returned == Quantity{}) continue;
    if (abs(member.wanted() - returned) < state_.lot) returned = member.wanted();
    rows.push_back({member.wish.intent, returned});
    member.wish.close = member.wanted() - returned;
    member.wish.open = {};
  }
  std::erase_if(members, [](const Member& member) { return member.wanted() == Quantity{}; });
  std::ranges::sort(rows, {}, &ReturnedRow::intent);
  return_intents_({book_.product, lane, 0}, why, reason, std::move(rows), cause);
}

void StopGate::return_refused(BatchKind lane, std::vector<Member>& members) {
  return_part(lane, members, given_back::ask_again, "a protective stop has reduced the position", {},
              [&](const Member& member) { return exit_exceeds_position(member) ? member.wanted() : Quantity{}; });
  return_part(lane, members, Code::STOP_LEVEL_CROSSED, "the price is beyond the level of the protective stop", {},
              [&](const Member& member) { return enters_beyond_stop_level(member) ? member.wish.open : Quantity{}; });
  OpenIntents with_resting_entries = admitted_;
  return_part(lane, members, Code::STOP_CONFLICT,
              "a protective stop would have to be cancelled while this limit or stop entry waits. Use market entries", {},
              [&](const Member& member) {
                if (member.entry == 0 || member.wish.close != Quantity{}) return Quantity{};
                if (state_.entries.at(member.entry - 1).type == OrderType::market) return Quantity{};
                if (conflict_free_quantity(member, with_resting_entries) < abs(tradable_part(member, state_.lot)))
                  return member.wish.open;
                with_resting_entries.add(member.wanted());
                return Quantity{};
              });
}

void StopGate::cancel_conflicts(const std::vector<Member>& members) {
  OpenIntents all = admitted_;
  for (const Member& member : members) {
    const Quantity wanted = tradable_part(member, state_.lot);
    all.add(wanted);
    for (const StopOrder& order : book_.orders)
      if (opposes(member, order) || quantity_not_covered(member, order) < abs(wanted)) cancel(order);
  }
  for (const Direction direction : {Direction{1}, Direction{-1}})
    cancel_beyond(direction, net_position(state_, direction) - all.against(direction));
}

// Delays intents that oppose a missing stop until the stop is placed again. An order queued in a closed market stays open all
// night, and some brokers reject a stop that opposes it.
void StopGate::hold_back_opposing(std::vector<Member>& members) const {
  if (!takes_orders_while_closed(state_, moment_.now) || !state_.bounds->stop_blocks_opposite) return;
  for (const TargetStopOrder& wanted : target_stop_orders(state_)) {
    const SourceStop& stop = *wanted.stop;
    if (wanted.size == Quantity{} || !stop.was_placed || stop.triggered || open_stop_order(book_, stop.source)) continue;
    std::erase_if(members, [&](const Member& member) { return direction_reduced(member) != stop.terms.direction; });
  }
}

// Whether this stop was cancelled and placed again too often since the market closed. That happens each time a stop is cancelled
// for an exit, and the exit then ends unfilled.
bool StopGate::was_restored_too_often(const StopOrder& order) const {
  return std::ranges::count_if(book_.ended, [&](const StopOrder& ended) {
           return ended.source == order.source && ended.leaves() == order.leaves() && ended.batch.cancel_requested &&
                  is_closed(state_.closure, ended.batch.formed_at);
         }) >= restorations_max;
}

// In a closed market, selects the exits for which stops may be cancelled, so that the broker can queue the exits for the open.
std::vector<Member> StopGate::exits_to_queue(std::vector<Member> members) const {
  const OpenIntents intents = open_intents(state_, false);
  for (const TargetStopOrder& wanted : target_stop_orders(state_)) {
    const StopOrder* order = open_stop_order(book_, wanted.stop->source);
    if (!order || wanted.size >= stop_leaves(book_, order->source)) continue;
    const bool is_blocked = state_.bounds->stop_blocks_opposite && intents.along(order->direction()) != Quantity{};
    if ((is_blocked && wanted.size != Quantity{}) || was_restored_too_often(*order)) return {};
  }
  std::erase_if(members, [&](const Member& member) {
    return !has_exit(member) || std::ranges::any_of(book_.orders, [&](const StopOrder& order) { return opposes(member, order); });
  });
  return members;
}

// Reduces `members` to the intents that may trade now. The others keep waiting, or are returned to their subscriptions.
void StopGate::admit(BatchKind lane, std::vector<Member>& members) {
  return_refused(lane, members);
  hold_back_opposing(members);
  if (book_.orders.empty()) return;
  const bool is_market_open = is_market_trading(state_, moment_.now), queues = queues_exits(state_, moment_.now);
  if (is_market_open) cancel_conflicts(members);
  if (queues) cancel_conflicts(exits_to_queue(members));
  const bool cancel_in_flight =
      std::ranges::any_of(book_.orders, [&](const StopOrder& order) { return is_cancelled(order) && !order.has_stalled(); });

  std::ranges::stable_sort(members, {}, [](const Member& member) { return std::pair(member.age == 0, member.age); });
  OpenIntents passed = admitted_;
  std::map<IntentId, Quantity> covered;
  std::vector<Member> passing;
  for (const Member& member : members) {
    Quantity part = tradable_part(member, state_.lot);
    if (const Quantity allowed = conflict_free_quantity(member, passed); allowed < abs(part)) {
      if ((is_market_open || queues) && cancel_in_flight && lane == BatchKind::shared)
        return members.clear();  // all wait for the cancel, so that they are still netted together
      part = quantity_of(sign(part) * whole_lots(std::min(allowed, abs(member.wish.close)), state_.lot), state_.lot);
      if (!is_market_open || cancel_in_flight || part == Quantity{} || is_below_venue_minimum(state_, abs(part), state_.mark))
        continue;
      covered[member.wish.intent] = member.wanted() - part;
    }
    passed.add(part);
    passing.push_back(member);
  }
  admitted_ = passed;
  members = std::move(passing);
  return_part(lane, members, stop_cancel_pending, "the broker has not confirmed the cancel of the protective stop",
              OrderCause::broker_unavailable, [&](const Member& member) { return covered[member.wish.intent]; });
}

}  // namespace tally::netting
