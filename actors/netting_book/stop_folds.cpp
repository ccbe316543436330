// Applies events to the netting book's record of protective stops (StopBook). Each signal source has one stop per direction.
// `offered` holds the stop terms for each source's next position, and `asks` counts the requests to confirm a crossing price.
#include "actors/netting_book/stop_folds.hpp"

#include <algorithm>

#include "actors/rules/entry_obstacles.hpp"
#include "actors/rules/given_back.hpp"
#include "actors/netting_book/distant_stops.hpp"
#include "actors/netting_book/protection.hpp"
#include "actors/rules/stop_level.hpp"
#include "market/market_data/market_hours.hpp"

namespace tally {
namespace netting {
namespace {

SourceStop* stop_to_change(StopBook& book, SignalSourceId source, Direction direction) {
  return const_cast<SourceStop*>(find_stop(book, source, direction));
}

StopOrder* order_to_change(NettingBook::State& state, const BatchId& id) {
  return state.protection ? const_cast<StopOrder*>(find_stop_order(*state.protection, id)) : nullptr;
}

// Updates `unrested_since`, the time since which a stop has not fully rested at the broker. Without `now`, it is only cleared.
void record_unrested(NettingBook::State& state, std::optional<Time> now) {
  for (const TargetStopOrder& wanted : target_stop_orders(state)) {
    std::optional<Time>& since = const_cast<SourceStop*>(wanted.stop)->unrested_since;
    if (!lacks_resting_quantity(*state.protection, wanted))
      since.reset();
    else if (!since)
      since = now;
  }
}

// Converts a stop order for a stock split. The broker may adjust the order, and fill it in new shares before our cancel arrives.
void split_stop_order(const StopBook& book, const PositionsConverted& split, StopOrder& order) {
  Batch& batch = order.batch;
  for (Member& member : batch.members) {
    const SubscriptionId owner = member.wish.intent.subscription;
    const Quantity size = Quantity::from_units(covered_by(order, owner).units() * split.new_shares / split.old_shares);
    member.lots = -order.direction().value * whole_lots(std::min(size, abs(book.holders.at(owner).position)), batch.lot);
    member.wish.close = quantity_of(member.lots, batch.lot);
  }
  begin_execution(batch, batch.side);
  batch.filled = 0;
  order.level = price_after_split(order.level, split.new_shares, split.old_shares);
}

}  // namespace

Batch* stop_batch(NettingBook::State& state, const BatchId& id) {
  StopOrder* order = order_to_change(state, id);
  return order ? &order->batch : nullptr;
}

void end_stop_order(NettingBook::State& state, const BatchId& id, OrderCause cause) {
  StopOrder* order = order_to_change(state, id);
  if (!order || order->batch.phase == BatchPhase::ended) return;
  StopBook& book = *state.protection;
  // Failures are reset when an order ends without a rejection. An acknowledgement is not enough, as a rejection may follow it.
  if (SourceStop* stop = stop_to_change(book, order->source, order->direction()); stop && cause == OrderCause::unstated) {
    stop->failures = 0;
    if (std::ranges::count(book.orders, order->source, &StopOrder::source) == 1) stop->refused = false;
  }
  order->batch.phase = BatchPhase::ended;
  book.ended.push_back(std::move(*order));
  book.orders.erase(book.orders.begin() + (order - book.orders.data()));
  if (cause == OrderCause::stops_unsupported) book.unsupported = true;
  record_unrested(state, std::nullopt);
}

void move_holder(NettingBook::State& state, SubscriptionId subscription, Quantity change) {
  const auto holder = state.protection->holders.find(subscription);
  if (holder == state.protection->holders.end() || change == Quantity{}) return;
  holder->second.position += change;
  holder->second.is_dust = false;
}

void forget_ended_level(NettingBook::State& state, SubscriptionId owner) {
  StopBook& book = *state.protection;
  if (!book.holders.contains(owner)) return;
  const auto offered = book.offered.find(book.holders.at(owner).source);
  // Without a position in that direction, the level is still that of a pending entry.
  if (offered == book.offered.end() || direction_held(state, book.holders.at(owner)) != offered->second.direction) return;
  if (!find_stop(book, offered->first, offered->second.direction)) offered->second.level.reset();
}

void refresh_stops(NettingBook::State& state) {
  StopBook& book = *state.protection;
  std::erase_if(book.stops, [&](const SourceStop& stop) { return quantity_protected_by(state, stop) == Quantity{}; });
  for (const auto& [source, terms] : book.offered) {
    const SourceStop stop{source, terms};
    if (terms.direction.value == 0 || find_stop(book, source, terms.direction) ||
        quantity_protected_by(state, stop) == Quantity{})
      continue;
    book.stops.push_back(stop);
    book.unsupported = false;  // the venue may have changed
  }
  record_stop_crossings(state);
  record_unrested(state, std::nullopt);
}

void record_stop_rows(NettingBook::State& state, const BatchId& batch, const std::vector<SplitRow>& rows) {
  for (const SplitRow& row : rows) {
    move_holder(state, row.intent.subscription, row.quantity);
    if (batch.kind == BatchKind::stop) state.protection->holders.at(row.intent.subscription).stop_filled = true;
  }
  refresh_stops(state);
}

void record_stop_returns(NettingBook::State& state, const IntentsReturned& returned) {
  StopBook& book = *state.protection;
  const bool is_dust = given_back::is_dust(returned.rule);
  for (const ReturnedRow& row : returned.rows) {
    book.settling = book.settling || row.unfilled != Quantity{};
    const auto holder = book.holders.find(row.intent.subscription);
    if (holder == book.holders.end()) continue;
    if (returned.rule == given_back::ask_again && returned.batch.number == 0) holder->second.stop_filled = false;
    if (is_dust && row.unfilled == -holder->second.position) holder->second.is_dust = true;
  }
  if (is_dust) refresh_stops(state);
}

// Records which stops the mark has crossed. A price from before a stock split or other conversion is ignored.
void record_stop_crossings(NettingBook::State& state) {
  if (state.mark == Price{} || (state.converted_at != Time{} && state.mark_at <= state.converted_at)) return;
  if (is_after_hours_stamp(state.mark_at)) return;
  StopBook& book = *state.protection;
  for (SourceStop& stop : book.stops) {
    const auto level = level_of(state, stop.terms);
    if (!level || !reaches_stop_level(state.mark, *level, stop.terms.direction)) {
      stop.crossed_at.reset();
    } else if (!stop.crossed_at || state.mark_at < *stop.crossed_at ||
               (*stop.crossed_at < stop.terms.priced_at && stop.terms.priced_at <= state.mark_at)) {
      stop.crossed_at = state.mark_at;
      stop.noticed_at.reset();
      book.asked_at.reset();
      book.asks = 0;
    }
  }
}

void record_stop_deadline(NettingBook::State& state, const DeadlineSet& set) {
  if (!set.name.starts_with(stop_deadline)) return;
  StopBook& book = *state.protection;
  if (set.name == stop_deadline) {
    book.check_at = set.at;
    return;
  }
  if (record_deferral(state, set)) return;
  for (SourceStop& stop : book.stops) {
    if (stop.source.text() != std::string_view(set.name).substr(stop_deadline.size() + 1)) continue;
    stop.retry_at = set.at;
    ++stop.failures;
  }
}

void record_stop_check(NettingBook::State& state, const DeadlineReached& reached) {
  if (!reached.name.starts_with(stop_deadline)) return;
  StopBook& book = *state.protection;
  book.settling = false;
  if (reached.name == stop_deadline) book.check_at.reset();
  for (SourceStop& stop : book.stops) {
    if (reached.name == std::string(stop_deadline) + ':' + std::string(stop.source.text())) stop.retry_at.reset();
    if (stop.crossed_at && !stop.noticed_at) stop.noticed_at = reached.at;
  }
  end_deferrals(state, reached);
  record_unrested(state, reached.at);
}

// Records that the broker refuses exits until the market opens. Otherwise each retry would cancel the stop again, all night.
void record_refused_exit(NettingBook::State& state, const Batch& rejected, OrderCause cause) {
  if (cause == OrderCause::order_too_large || is_brief_obstacle(order_obstacle::code_of(cause))) return;
  if (is_closed(state.closure, rejected.formed_at) && std::ranges::any_of(rejected.members, has_exit))
    state.protection->refused_until = state.closure.opens_at;
}

void convert_stops(NettingBook::State& state, const PositionsConverted& converted) {
  StopBook& book = *state.protection;
  book.quote = {};
  for (auto& [source, terms] : book.offered) convert_stop_level(terms, converted);
  for (SourceStop& stop : book.stops) {
    convert_stop_level(stop.terms, converted);
    stop.crossed_at.reset();
    stop.retry_at.reset();
    stop.deferred = false;
  }
  if (converted.kind == FactKind::split)
    for (StopOrder& order : book.orders) split_stop_order(book, converted, order);
}

}  // namespace netting

// A subscription's position is copied only from its first report. The book may since have allocated a fill that the subscription
// had not seen when it reported.
void NettingBook::evolve(State& state, const PositionProtected& reported) {
  StopBook& book = state.protection ? *state.protection : state.protection.emplace();
  book.product = reported.product;
  const StopHolder& holder =
      book.holders
          .try_emplace(reported.subscription, StopHolder{reported.investor, reported.source, reported.position, reported.is_dust})
          .first->second;
  const auto ended = std::erase_if(book.stops, [&](const SourceStop& stop) {
    if (stop.source != reported.source) return false;
    if (!reported.terms) return true;
    const bool is_spent = stop.triggered || (!stop.terms.level && reported.terms->level);
    return is_spent && stop.terms.direction == reported.terms->direction;
  });
  if (!reported.terms) {
    book.offered.erase(reported.source);
    return;
  }
  // After a contract roll, all subscriptions share the stop level of the one that entered first.
  StopTerms& offered = book.offered[reported.source];
  if (offered.decided_at != reported.terms->decided_at || offered.opened_at >= reported.terms->opened_at ||
      offered.direction != reported.terms->direction)
    offered = *reported.terms;
  const bool holds = offered.direction.value != 0 && netting::direction_held(state, holder) == offered.direction;
  if (ended > 0 || (holds && !netting::find_stop(book, reported.source, offered.direction))) netting::refresh_stops(state);
}

void NettingBook::evolve(State& state, const QuoteCaptured& captured) {
  if (state.protection) state.protection->quote = captured.quote.status == QuoteStatus::current ? captured.quote.price : Price{};
}

void NettingBook::evolve(State& state, const PriceReached& reached) {
  if ((reached.at > state.mark_at || is_after_hours_stamp(state.mark_at)) && reached.at != Time{})
    evolve(state, MarkCaptured{reached.product, reached.price, {}, reached.at, {}});
}

void NettingBook::evolve(State& state, const OrderAccepted& accepted) {
  StopOrder* order = netting::order_to_change(state, accepted.batch);
  if (!order) return;
  order->accepted = true;
  order->batch.in_doubt = false;
  order->batch.stalled = order->batch.stalled && order->batch.cancel_requested;
  netting::record_unrested(state, std::nullopt);
}

void NettingBook::evolve(State& state, const OrderInDoubt& doubt) {
  if (Batch* batch = netting::stop_batch(state, doubt.batch)) batch->in_doubt = true;
}

void NettingBook::evolve(State& state, const StopOrderPlanned& planned) {
  StopBook& book = *state.protection;
  book.planned = planned.batch.number;
  if (book.ended.size() > ended_max) {  // evict rejected orders first, so that they cannot displace an order that has rested
    const auto refused = std::ranges::find(book.ended, false, &StopOrder::accepted);
    book.ended.erase(refused == book.ended.end() ? book.ended.begin() : refused);
  }
  StopOrder& order = book.orders.emplace_back(StopOrder{{}, planned.source, planned.level, planned.by});
  Batch& batch = order.batch;
  batch.id = planned.batch;
  batch.lot = state.lot;
  batch.multiplier = state.multiplier;
  batch.minimum_unit = state.minimum_unit;
  batch.cash_rounding = state.cash_rounding;
  batch.formed_at = planned.at;
  batch.rules = 8;
  batch.sources.insert(planned.source);
  for (const BatchRow& row : planned.rows) batch.members.push_back({row, whole_lots(row.close, state.lot)});
  begin_execution(batch, lots_by_side(batch).heavier());
  if (SourceStop* stop = netting::stop_to_change(book, planned.source, order.direction())) {
    stop->was_placed = true;
    order.decided_at = stop->terms.decided_at;
  }
  netting::record_unrested(state, planned.at);
}

void NettingBook::evolve(State& state, const StopLevelCrossed& crossed) {
  state.protection->asked_at = crossed.at;
  ++state.protection->asks;
}

void NettingBook::evolve(State& state, const StopTriggered& trigger) {
  StopBook& book = *state.protection;
  ++book.triggers;
  book.settling = true;
  if (SourceStop* stop = netting::stop_to_change(book, trigger.source, trigger.direction)) {
    stop->triggered = true;
    stop->unrested_since.reset();
  }
}

}  // namespace tally
