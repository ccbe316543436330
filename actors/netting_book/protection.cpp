// Queries on a product's protective stops: their levels, and the quantities that rest or should rest as orders at the broker. For
// any other quantity, the node watches the level itself. `drift` is the broker's position less the recorded one.
#include "actors/netting_book/protection.hpp"

#include <algorithm>

#include "actors/netting_book/held_exits.hpp"
#include "actors/netting_book/stop_gate.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/rules/stop_level.hpp"

namespace tally {
namespace netting {
namespace {

Quantity in_direction(Quantity quantity, Direction direction) { return direction.value > 0 ? quantity : -quantity; }

Quantity unassigned_reduction(const NettingBook::State& state, Direction direction) {
  return unassigned_quantity(state, direction.value > 0 ? Side::sell : Side::buy);
}

bool is_protected_by(const NettingBook::State& state, const StopHolder& holder, const SourceStop& stop) {
  return holder.source == stop.source && direction_held(state, holder) == stop.terms.direction;
}

void for_each_open_intent(const NettingBook::State& state, bool with_waiting, const auto& visit) {
  for (const Batch& batch : state.open)
    for (std::size_t i = 0; i < batch.members.size(); ++i) visit(batch.members[i].wish.intent.subscription, unfilled(batch, i));
  if (!with_waiting) return;
  for (const NettingBook::Lane* lane : {&state.shared, &state.withdrawals})
    for (const Member& member : lane->waiting) visit(member.wish.intent.subscription, member.wanted());
}

// The part of `lots` that the venue accepts in one stop order.
std::int64_t stop_lots_within_venue_limits(const NettingBook::State& state, std::int64_t lots, Price level) {
  if (!state.bounds) return lots;
  const InstrumentReported& venue = *state.bounds;
  if (venue.quantity_max > Quantity{} && quantity_of(lots, state.lot) > venue.quantity_max)
    lots = whole_lots(venue.quantity_max, state.lot);
  if (const Money per_lot = abs(notional(level, state.lot, state.multiplier)); venue.notional_max > Money{} && per_lot != Money{})
    lots = static_cast<std::int64_t>(std::min<Int128>(lots, venue.notional_max.units() / per_lot.units()));
  if (venue.stop_lot > state.lot) lots -= lots % whole_lots(venue.stop_lot, state.lot);
  return is_below_venue_minimum(state, quantity_of(lots, state.lot), level) ? 0 : lots;
}

// Allocates at most `capacity` among the stop's holders, in proportion to the lots that they are not already exiting.
void allot_stop(const NettingBook::State& state, const std::map<SubscriptionId, Quantity>& intents, Quantity capacity,
                TargetStopOrder& wanted) {
  const Direction direction = wanted.stop->terms.direction;
  std::vector<Share> shares;
  std::int64_t weight = 0;
  for (const auto& [subscription, holder] : state.protection->holders) {
    if (!is_protected_by(state, holder, *wanted.stop)) continue;
    Quantity not_exiting = abs(holder.position);
    if (const auto intent = intents.find(subscription); intent != intents.end())
      not_exiting += std::min(in_direction(intent->second, direction), Quantity{});
    if (not_exiting < state.lot) continue;
    shares.push_back({whole_lots(not_exiting, state.lot), 0, tie_of(wanted.level.text(), subscription.text())});
    weight += shares.back().weight;
    wanted.rows.push_back({{subscription, 0}, holder.investor, holder.source, {}, {}});
  }
  const std::int64_t lots = stop_lots_within_venue_limits(state, std::min(weight, whole_lots(capacity, state.lot)), wanted.level);
  std::vector<std::int64_t> parts(shares.size());
  if (lots > 0) allot(shares, weight, lots, parts);
  for (std::size_t i = 0; i < parts.size(); ++i) wanted.rows[i].close = quantity_of(-direction.value * parts[i], state.lot);
  std::erase_if(wanted.rows, [](const BatchRow& row) { return row.close == Quantity{}; });
  wanted.size = quantity_of(lots, state.lot);
}

// Whether the stop's growth is too small for an order of its own. Only such an order shows that the broker still takes the level.
bool grows_too_little(const NettingBook::State& state, const TargetStopOrder& wanted) {
  const Quantity growth = wanted.size - stop_leaves(*state.protection, wanted.stop->source);
  return supplements_stops(state.rules) && growth > Quantity{} && is_below_venue_minimum(state, growth, wanted.level);
}

// Explains why the node watches a stop level itself. Investors see the text, so it omits broker messages and account totals.
const char* why_not_at_broker(const NettingBook::State& state, const SourceStop& stop) {
  const StopBook& book = *state.protection;
  const StopOrder* order = open_stop_order(book, stop.source);
  const Direction direction = stop.terms.direction;
  if (stop.triggered) return "the stop was triggered, and the rest exits at market";
  if (book.unsupported) return "the broker takes no stop order, so the node watches the level";
  if (stop.deferred && state.lost == LostTrades{})
    return "the level is too far from the price to rest at the broker, so only a running node watches it";
  if (order && order->batch.in_doubt) return "the state of the stop order is unknown";
  if (stop.refused && (stop.retry_at || !(order && order->rests()))) return "the broker refused the stop order";
  if (!state.open.empty() || !state.shared.waiting.empty()) return "another order in the product is open";
  if (stop.unrested_since) return "the broker has not accepted the stop order yet";
  if (state.lost != LostTrades{} && unassigned_reduction(state, direction) != Quantity{})
    return "a trade that the restored backup lacks may have closed it, so the node cannot protect it until that trade is "
           "assigned";
  if (has_unassigned_trades(state)) return "a reconciliation break is open in the product";
  const Quantity others = resting_stop_quantity(book, direction) - stop_leaves(book, stop.source);
  if (net_position(state, direction) - others < quantity_protected_by(state, stop))
    return "an opposite position offsets it at the broker, so the node watches the level";
  return "the broker takes no stop order for this quantity, so the node watches the level";
}

// Whether a stop was placed at the broker but is now missing, for a quantity that has no open exit either.
bool is_missing_at_broker(const NettingBook::State& state, const SourceStop& stop) {
  const StopBook& book = *state.protection;
  if (!stop.was_placed || stop.triggered) return false;
  if (stop.deferred && state.lost != LostTrades{}) return false;  // the lost node's stop rests instead
  if (!book.unsupported && !stop.deferred) return stop.unrested_since.has_value();
  Quantity unprotected = quantity_protected_by(state, stop) - stop_leaves(book, stop.source);
  for_each_open_intent(state, false, [&](SubscriptionId subscription, Quantity wanted) {
    if (const auto holder = book.holders.find(subscription);
        holder != book.holders.end() && is_protected_by(state, holder->second, stop))
      unprotected += std::min(in_direction(wanted, stop.terms.direction), Quantity{});
  });
  return unprotected >= state.lot;
}

}  // namespace

Direction direction_held(const NettingBook::State& state, const StopHolder& holder) {
  return {static_cast<std::int8_t>(holder.is_dust || abs(holder.position) < state.lot ? 0 : sign(holder.position))};
}

std::optional<Price> level_of(const NettingBook::State& state, const StopTerms& terms) {
  if (!terms.level) return std::nullopt;
  const Price level =
      stop_level_in_ticks(*terms.level, terms.direction, std::max(state.tick, state.bounds ? state.bounds->tick : Price{}));
  return level > Price{} || state.negative_prices ? std::optional(level) : std::nullopt;
}

const SourceStop* find_stop(const StopBook& book, SignalSourceId source, Direction direction) {
  for (const SourceStop& stop : book.stops)
    if (stop.source == source && stop.terms.direction == direction) return &stop;
  return nullptr;
}

const StopOrder* open_stop_order(const StopBook& book, SignalSourceId source) {
  const auto found = std::ranges::find(book.orders, source, &StopOrder::source);
  return found == book.orders.end() ? nullptr : &*found;
}

const StopOrder* find_stop_order(const StopBook& book, const BatchId& batch) {
  for (const auto* orders : {&book.orders, &book.ended})
    for (const StopOrder& order : *orders)
      if (order.batch.id == batch) return &order;
  return nullptr;
}

Quantity covered_by(const StopOrder& order, SubscriptionId owner) {
  const Batch& batch = order.batch;
  const std::size_t member_index = place_of(batch, {owner, 0});
  if (member_index == batch.members.size()) return {};
  return quantity_of(batch.shares[member_index].weight - batch.shares[member_index].allotted, batch.lot);
}

Quantity covered_by(const StopBook& book, Direction direction, SubscriptionId owner) {
  Quantity sum;
  for (const StopOrder& order : book.orders)
    if (order.direction() == direction) sum += covered_by(order, owner);
  return sum;
}

Quantity stop_leaves(const StopBook& book, SignalSourceId source) {
  Quantity sum;
  for (const StopOrder& order : book.orders)
    if (order.source == source) sum += order.leaves();
  return sum;
}

Quantity resting_stop_quantity(const StopBook& book, Direction direction) {
  Quantity sum;
  for (const StopOrder& order : book.orders)
    if (order.direction() == direction) sum += order.leaves();
  return sum;
}

Quantity quantity_protected_by(const NettingBook::State& state, const SourceStop& stop) {
  Quantity sum;
  for (const auto& [subscription, holder] : state.protection->holders)
    if (is_protected_by(state, holder, stop)) sum += quantity_of(whole_lots(abs(holder.position), state.lot), state.lot);
  return sum;
}

Quantity net_position(const NettingBook::State& state, Direction direction) {
  return std::max(in_direction(state.position, direction) - unassigned_reduction(state, direction), Quantity{});
}

// Unassigned trades are deducted in full. They may have closed a protected position, even if unprotected ones could absorb them.
Quantity stop_capacity(const NettingBook::State& state, Direction direction) {
  Quantity sum = -unassigned_reduction(state, direction);
  for (const SourceStop& stop : state.protection->stops)
    if (stop.terms.direction == direction && stop.terms.level) sum += quantity_protected_by(state, stop);
  return std::clamp(sum, Quantity{}, net_position(state, direction));
}

OpenIntents open_intents(const NettingBook::State& state, bool with_waiting) {
  OpenIntents sums;
  for_each_open_intent(state, with_waiting, [&](SubscriptionId, Quantity wanted) { sums.add(wanted); });
  return sums;
}

bool is_below_venue_minimum(const NettingBook::State& state, Quantity size, Price price) {
  return state.bounds &&
         (size < state.bounds->quantity_min || abs(notional(price, size, state.multiplier)) < state.bounds->notional_min);
}

std::vector<TargetStopOrder> target_stop_orders(const NettingBook::State& state) {
  std::vector<TargetStopOrder> all;
  for (const SourceStop& stop : state.protection->stops)
    if (const auto level = level_of(state, stop.terms)) all.push_back({&stop, *level});
  if (all.empty() || state.protection->unsupported || state.product_ended) return all;
  const Direction direction{static_cast<std::int8_t>(sign(state.position))};
  std::ranges::stable_sort(all, {}, [&](const TargetStopOrder& one) { return direction.value > 0 ? -one.level : one.level; });
  std::map<SubscriptionId, Quantity> intents;
  for_each_open_intent(state, true, [&](SubscriptionId subscription, Quantity wanted) { intents[subscription] += wanted; });
  Quantity capacity =
      std::min(stop_capacity(state, direction), net_position(state, direction) - open_intents(state, true).against(direction));
  for (TargetStopOrder& wanted : all) {
    if (wanted.stop->terms.direction != direction || capacity < state.lot) continue;
    if (!wanted.stop->deferred) allot_stop(state, intents, capacity, wanted);
    const StopOrder* order = open_stop_order(*state.protection, wanted.stop->source);
    if (order && order->direction() == direction && (wanted.stop->deferred || grows_too_little(state, wanted))) {
      wanted = {wanted.stop, wanted.level};  // the open orders stay, and the growth is watched
      allot_stop(state, intents, std::min(capacity, stop_leaves(*state.protection, order->source)), wanted);
    }
    capacity -= wanted.size;
  }
  return all;
}

TargetStopOrder uncovered_part(const NettingBook::State& state, const TargetStopOrder& wanted, Quantity size) {
  const Direction direction = wanted.stop->terms.direction;
  std::map<SubscriptionId, Quantity> exits;
  for_each_open_intent(state, true, [&](SubscriptionId subscription, Quantity unfilled) {
    if (sign(unfilled) != direction.value) exits[subscription] += unfilled;
  });
  for (const auto& [subscription, holder] : state.protection->holders)
    exits[subscription] -= in_direction(covered_by(*state.protection, direction, subscription), direction);
  TargetStopOrder part{wanted.stop, wanted.level};
  allot_stop(state, exits, size, part);
  return part;
}

bool lacks_resting_quantity(const StopBook& book, const TargetStopOrder& wanted) {
  Quantity resting;
  for (const StopOrder& order : book.orders)
    if (order.source == wanted.stop->source && order.rests() && order.level == wanted.level) resting += order.leaves();
  return !wanted.stop->triggered && wanted.size > resting;
}

}  // namespace netting

std::vector<ProtectedPosition> protected_positions(const NettingBook::State& state) {
  std::vector<ProtectedPosition> rows;
  if (!state.protection) return rows;
  const StopBook& book = *state.protection;
  std::map<const SourceStop*, const char*> notes;
  for (const SourceStop& stop : book.stops) notes[&stop] = netting::why_not_at_broker(state, stop);
  for (const auto& [subscription, holder] : book.holders) {
    const SourceStop* stop = netting::find_stop(book, holder.source, netting::direction_held(state, holder));
    if (!stop) continue;
    ProtectedPosition& row = rows.emplace_back(ProtectedPosition{subscription, holder.investor, holder.source, holder.position,
                                                                 netting::level_of(state, stop->terms), stop->terms.by});
    if (!row.level) {
      row.note = stop->terms.ratio ? "the stop distance is 100 % or more" : "the entry signal had no stop ratio";
      continue;
    }
    for (const StopOrder& order : book.orders)
      if (order.rests()) row.resting = std::min(row.resting + netting::covered_by(order, subscription), abs(holder.position));
    row.watched = abs(holder.position) - row.resting;
    row.triggered = stop->triggered;
    row.unrested_since = stop->unrested_since;
    if (row.watched != Quantity{}) row.note = notes.at(stop);
  }
  return rows;
}

const char* why_exit_needs_node(const NettingBook::State& state) {
  const auto waits = [](const NettingBook::Lane& lane) { return std::ranges::any_of(lane.waiting, netting::has_exit); };
  const bool queues_orders = state.bounds && state.bounds->trades;
  if (!state.protection)
    return queues_orders && !state.open.empty() && waits(state.shared) ? "it waits behind another order" : nullptr;
  const StopBook& book = *state.protection;
  // If the level was crossed after hours, a long position's stop has not had a chance to trigger. A short position's stop may be
  // a stop-limit order whose limit the price has passed.
  const auto has_failed = [&](const SourceStop& stop) {
    return stop.crossed_at && stop.was_placed && (netting::was_crossed_in_session(state, stop) || stop.terms.direction.value < 0);
  };
  if (state.open.empty() && std::ranges::any_of(book.stops, has_failed))
    return "the price is beyond a protective stop that has not closed the position";
  if (!queues_orders) return nullptr;
  if (waits(state.withdrawals) || (waits(state.shared) && (!state.window || state.window->over))) {
    const bool was_refused = book.refused_until != Time{} && book.refused_until == state.closure.opens_at;
    return was_refused ? "the broker refused to queue it" : "it waits behind a protective stop or another order";
  }
  const bool any_lost =
      std::ranges::any_of(book.stops, [&](const SourceStop& stop) { return netting::is_missing_at_broker(state, stop); });
  return any_lost ? "a protective stop no longer rests at the broker" : nullptr;
}

}  // namespace tally
