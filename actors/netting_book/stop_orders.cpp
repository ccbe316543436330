// The netting book's decisions that place, resize, retry and trigger protective stop orders.
#include "actors/netting_book/stop_orders.hpp"

#include <algorithm>

#include "actors/rules/entry_obstacles.hpp"
#include "actors/netting_book/distant_stops.hpp"
#include "actors/netting_book/stop_folds.hpp"
#include "market/market_data/market_hours.hpp"
#include "messages/codes.hpp"
#include "messages/order_obstacle.hpp"

namespace tally {
namespace netting {
namespace {

constexpr std::int64_t fill_batching_delay_ns = 5 * ns_per_s;  // so that an entry with many fills needs only one stop order
constexpr std::int64_t stop_renewal_ns = 15 * ns_per_s;        // a broker may cancel for a split just before it reports the split
constexpr std::int64_t stop_merge_delay_max_ns = 60 * ns_per_s;
constexpr std::int64_t brief_retry_s_max = 30;
constexpr std::int64_t refused_retry_s_max = 300;
constexpr std::size_t separate_stop_orders_max = 4;  // of one stop, after a refusal. Binance takes five in a symbol
constexpr int split_like_drift_divisor = 50;

std::int64_t stop_back_off_ns(std::uint32_t failures, std::int64_t delay_max_s) {
  return std::min(std::int64_t{1} << std::min(failures, 30U), delay_max_s) * ns_per_s;
}

void back_off_until(Time at, const StopOrder& order, const Moment& moment, Output& out) {
  out(DeadlineSet{{NettingBook::kind, moment.self}, std::string(stop_deadline) + ':' + std::string(order.source.text()), at});
}

// Returns the stop that has lost its order `batch`. Null if the book cancelled the order itself, or no longer needs the stop.
const SourceStop* stop_that_lost_order(const NettingBook::State& state, const BatchId& batch) {
  const StopOrder* order = state.protection ? find_stop_order(*state.protection, batch) : nullptr;
  return order && !order->batch.cancel_requested ? find_stop(*state.protection, order->source, order->direction()) : nullptr;
}

void emit_trigger(const NettingBook::State& state, StopTriggered trigger, std::uint64_t number, const Moment& moment,
                  Output& out) {
  const StopBook& book = *state.protection;
  trigger.product = book.product;
  trigger.key = IdempotencyKey("stop:" + std::to_string(tie_of(book.product.text(), std::to_string(number))));
  for (const auto& [subscription, holder] : book.holders)
    if (holder.source == trigger.source && !state.departed.contains(subscription)) trigger.subscriptions.push_back(subscription);
  if (const SourceStop* stop = find_stop(book, trigger.source, trigger.direction); stop && !stop->triggered)
    out(AlertTriggered{Code::STOP_TRIGGERED, Severity::info, stop_subject(book, trigger.source),
                       "The protective stop at " + trigger.level.text() + ", instructed by " + std::string(trigger.by.text()) +
                           ", was triggered at " + trigger.price.text() +
                           ". Its subscriptions stay flat until the next entry signal.",
                       moment.now});
  out(std::move(trigger));
}

// A large position drift without a reported trade may be a stock split that is not booked yet.
bool may_be_unbooked_split(const NettingBook::State& state) {
  return !state.drift_cash && abs(state.drift).units() > abs(state.position).units() / split_like_drift_divisor;
}

bool is_crossed_only_by_split(const NettingBook::State& state, const SourceStop& stop) {
  const Quantity at_broker = state.position + state.drift;
  if (!may_be_unbooked_split(state) || sign(at_broker) != sign(state.position)) return false;
  const Money room = notional(state.mark, abs(at_broker)) - notional(*stop.terms.level, abs(state.position));
  return sign(room) == stop.terms.direction.value;
}

// The time at which the node itself triggers a crossed stop. If the whole stop rests at the broker, the broker first gets
// `order_stall_ns` to fill it. In a closed market the crossing price may be hours old, so this delay starts when the crossing was
// noticed, which leaves time for a fill report.
std::optional<Time> local_trigger_time(const NettingBook::State& state, const SourceStop& stop, const Moment& moment) {
  const Time now = moment.now;
  if (!stop.crossed_at || stop.triggered || !level_of(state, stop.terms)) return std::nullopt;
  if (is_crossed_only_by_split(state, stop)) return std::nullopt;
  if (stop.retry_at && stop.failures == 1) return std::min(*stop.retry_at, *stop.crossed_at + stop_renewal_ns);
  const StopOrder* order = open_stop_order(*state.protection, stop.source);
  if (!order || stop_leaves(*state.protection, stop.source) < quantity_protected_by(state, stop)) return now;
  if (queues_exits(state, moment.now) && was_crossed_in_session(state, stop))
    return stop.noticed_at ? std::optional(*stop.noticed_at + order_stall_ns) : std::nullopt;
  const bool clock_set_back = now < order->batch.formed_at;
  const Time from = clock_set_back ? *stop.crossed_at : std::max(*stop.crossed_at, order->batch.formed_at);
  return time_after_open(from, order_stall_ns, std::span(&state.closure, 1));
}

class StopUpkeep {
 public:
  StopUpkeep(const NettingBook::State& state, StopGate& gate, const Moment& moment, Output& out)
      : state_(state), book_(*state.protection), gate_(gate), moment_(moment), out_(out), intents_(open_intents(state, true)) {}

  // Returns the time of the next check, if one is needed.
  std::optional<Time> run() {
    bool any_crossed = false;
    for (const TargetStopOrder& wanted : target_stop_orders(state_)) {
      const StopOrder* order = open_stop_order(book_, wanted.stop->source);
      if (!order && place(first_order(wanted))) {
        if (wanted.stop->crossed_at) schedule_check(moment_.now);
        continue;
      }
      if (order) resize(*order, wanted);
      if (lacks_resting_quantity(book_, wanted) != wanted.stop->unrested_since.has_value()) schedule_check(moment_.now);
      if (wanted.stop->crossed_at && !wanted.stop->noticed_at && queues_exits(state_, moment_.now)) schedule_check(moment_.now);
      if (const auto due = local_trigger_time(state_, *wanted.stop, moment_); due && is_due_or_schedule(*due)) any_crossed = true;
    }
    if (any_crossed) report_crossing();
    if (has_queued_intents() && is_closed(state_.closure, moment_.now)) schedule_check(state_.closure.opens_at);
    return next_check_;
  }

 private:
  void schedule_check(Time at) { next_check_ = std::min(next_check_.value_or(at), at); }

  bool is_due_or_schedule(Time at) {
    if (at > moment_.now) schedule_check(at);
    return at <= moment_.now;
  }

  bool has_queued_intents() const { return !state_.shared.waiting.empty() || !state_.withdrawals.waiting.empty(); }

  bool may_send(const SourceStop& stop) {
    if (stop.retry_at || (stop.crossed_at && stop.was_placed)) return false;
    if (may_be_unbooked_split(state_)) return false;  // the old level could trigger at once
    // The gate holds waiting intents back.
    const bool goes_first = stop.was_placed && takes_orders_while_closed(state_, moment_.now);
    const Quantity opposing = (goes_first ? open_intents(state_, false) : intents_).along(stop.terms.direction);
    if (state_.bounds && state_.bounds->stop_blocks_opposite && opposing != Quantity{}) return false;
    if (state_.open.empty() || takes_orders_while_closed(state_, moment_.now)) return true;
    const Time since = std::min(state_.open.back().formed_at, stop.unrested_since.value_or(moment_.now));
    const bool clock_set_back = moment_.now < since;
    return clock_set_back || is_due_or_schedule(since + fill_batching_delay_ns);
  }

  bool place(const TargetStopOrder& wanted) {
    const SourceStop& stop = *wanted.stop;
    const Direction direction = stop.terms.direction;
    const Quantity room =
        std::min(stop_capacity(state_, direction), net_position(state_, direction) - intents_.against(direction));
    if (wanted.size == Quantity{} || wanted.size + placed_ + resting_stop_quantity(book_, direction) > room || !may_send(stop))
      return false;
    placed_ += wanted.size;
    const BatchId batch{book_.product, BatchKind::stop, book_.planned + ++placements_};
    out_(StopOrderPlanned{batch, stop.source, wanted.level, stop.terms.by, wanted.rows, moment_.now});
    out_(NetOrderRequested{
        batch, direction.value > 0 ? Side::sell : Side::buy, wanted.size, 1, OrderType::stop, {}, wanted.level});
    return true;
  }

  // After a refusal, the largest size that has rested goes first, because the broker may have refused only the growth.
  TargetStopOrder first_order(const TargetStopOrder& wanted) const {
    if (!wanted.stop->refused) return wanted;
    Quantity rested;
    for (const StopOrder& order : book_.ended)
      if (order.accepted && order.source == wanted.stop->source && order.level == wanted.level)
        rested = std::max(rested, order.leaves());
    if (rested >= wanted.size) return wanted;
    TargetStopOrder part = uncovered_part(state_, wanted, rested);
    return part.size == Quantity{} ? wanted : part;
  }

  // The broker may refuse today a stop that it accepted earlier. So a stop grows by a second order, and both are replaced by one
  // only right after the broker has accepted that order.
  void resize(const StopOrder& first, const TargetStopOrder& wanted) {
    const SourceStop& stop = *wanted.stop;
    std::vector<const StopOrder*> orders;
    for (const StopOrder& order : book_.orders)
      if (order.source == stop.source) orders.push_back(&order);
    const Quantity growth = wanted.size - stop_leaves(book_, stop.source);
    const bool is_level_accepted = !stop.deferred && moment_.now - orders.back()->batch.formed_at < stop_merge_delay_max_ns;
    const bool merges = is_level_accepted && orders.size() > (stop.refused ? separate_stop_orders_max : 1);
    if (first.direction() != stop.terms.direction || (growth == Quantity{} && !merges)) return;
    if (!std::ranges::all_of(orders, &StopOrder::rests)) return;
    if (stop.triggered || book_.unsupported || has_queued_intents() || !may_send(stop)) return;
    if (is_closed(state_.closure, moment_.now)) schedule_check(state_.closure.opens_at);
    // In a closed market, it grows after a queued exit has ended unfilled.
    if (!is_market_trading(state_, moment_.now) && (growth < Quantity{} || !takes_orders_while_closed(state_, moment_.now)))
      return;
    const bool is_ending = std::ranges::any_of(orders, [&](const StopOrder* order) { return gate_.is_cancelled(*order); });
    if (growth > Quantity{} && !merges && !is_ending)
      if (const TargetStopOrder added = uncovered_part(state_, wanted, growth); added.size != Quantity{}) {
        place(added);
        return;
      }
    for (const StopOrder* order : orders) gate_.cancel(*order);
  }

  void report_crossing() {
    const auto next_report_time = [&](Time reported_at, std::uint32_t report_count) {
      return time_after_open(reported_at, stop_back_off_ns(report_count, brief_retry_s_max), std::span(&state_.closure, 1));
    };
    if (book_.asked_at && *book_.asked_at <= moment_.now &&
        !is_due_or_schedule(next_report_time(*book_.asked_at, book_.asks - 1)))
      return;
    out_(StopLevelCrossed{book_.product, state_.mark, moment_.now});
    schedule_check(next_report_time(moment_.now, book_.asks));
  }

  const NettingBook::State& state_;
  const StopBook& book_;
  StopGate& gate_;
  const Moment& moment_;
  Output& out_;
  OpenIntents intents_;
  Quantity placed_{};
  std::uint64_t placements_ = 0;
  std::optional<Time> next_check_{};
};

}  // namespace

std::string stop_subject(const StopBook& book, SignalSourceId source) {
  return std::string(source.text()) + ' ' + std::string(book.product.text());
}

void cancel_unsafe_stops(const NettingBook::State& state, StopGate& gate) {
  const StopBook& book = *state.protection;
  if (book.orders.empty()) return;
  for (const StopOrder& order : book.orders) {
    const SourceStop* stop = find_stop(book, order.source, order.direction());
    const auto is_overcovered = [&](const Member& member) {
      const Quantity position = book.holders.at(member.wish.intent.subscription).position;
      return covered_by(book, order.direction(), member.wish.intent.subscription) >
             (order.direction().value > 0 ? position : -position);
    };
    if (order.batch.voided || !stop || level_of(state, stop->terms) != order.level ||
        std::ranges::any_of(order.batch.members, is_overcovered))
      gate.cancel(order);
  }
  for (const Direction direction : {Direction{1}, Direction{-1}}) gate.cancel_beyond(direction, stop_capacity(state, direction));
}

void maintain_stops(const NettingBook::State& state, bool outdated, StopGate& gate, const Moment& moment, Output& out) {
  const StopBook& book = *state.protection;
  const std::optional<Time> next = outdated || book.settling ? moment.now : StopUpkeep(state, gate, moment, out).run();
  if (next && (!book.check_at || *next < *book.check_at))
    out(DeadlineSet{{NettingBook::kind, moment.self}, std::string(stop_deadline), *next});
}

// The broker's clock may be wrong, so the fill time is clamped between the position's signal and now.
void trigger_by_fill(const NettingBook::State& state, const StopOrder& order, const OrderFilled& fill, const Moment& moment,
                     Output& out) {
  const Time at = std::min(std::max(fill.at, order.decided_at), moment.now);
  emit_trigger(state, {{}, {}, order.source, order.direction(), order.level, fill.last_price, order.by, order.batch.id, at},
               state.protection->triggers + 1, moment, out);
}

void retry_stop(const NettingBook::State& state, const OrderRejected& rejected, const Moment& moment, Output& out) {
  const SourceStop* stop = stop_that_lost_order(state, rejected.batch);
  if (!stop) return;
  if (order_obstacle::is_stop_too_far(rejected.reason)) return defer_stop(state, *stop, moment, out);
  if (rejected.rule == RuleId(Code::ORPHAN_STOP)) {
    if (defer_to_lost_stop(state, *stop, moment, out)) return;
    out(CancelRequested{rejected.batch});  // the broker session cancels the lost node's stops instead
  }
  if (rejected.cause == OrderCause::stops_unsupported) {
    // This is normal at a broker without stop orders. Warn only if a stop has rested before, because the operator then relies on
    // it.
    const bool has_rested = std::ranges::any_of(state.protection->ended, &StopOrder::accepted);
    if (has_rested && !stop->refused)
      out(AlertTriggered{stop_refused, Severity::warning, stop_subject(*state.protection, stop->source),
                         "The broker takes no stop in this product any more: " + rejected.reason +
                             ". Keep the node running, because only the node watches the level.",
                         moment.now});
    return;
  }
  const StopOrder& order = *find_stop_order(*state.protection, rejected.batch);
  const bool is_closure = rejected.cause == OrderCause::market_closed;
  const bool is_temporary = is_closure || is_brief_obstacle(order_obstacle::code_of(rejected.cause));
  if (!is_temporary && !stop->refused && !stop->crossed_at)
    out(AlertTriggered{stop_refused, Severity::critical, stop_subject(*state.protection, stop->source),
                       "The broker refused the protective stop at " + order.level.text() + ": " + rejected.reason +
                           ". It is sent again. Until it rests, keep the node running, because only the node watches the level.",
                       moment.now});
  const Time at = moment.now + stop_back_off_ns(stop->failures, is_temporary ? brief_retry_s_max : refused_retry_s_max);
  back_off_until(is_closure && is_closed(state.closure, moment.now) ? state.closure.opens_at : at, order, moment, out);
}

// Schedules a new order for a stop that the broker cancelled. Even an immediate renewal waits for a deadline, because that input
// carries the current price.
void renew_stop(const NettingBook::State& state, const OrderCanceled& canceled, const Moment& moment, Output& out) {
  if (!stop_that_lost_order(state, canceled.batch)) return;
  const StopOrder& order = *find_stop_order(*state.protection, canceled.batch);
  const Time from = canceled.expired ? std::min(order.batch.formed_at, moment.now) : moment.now;
  back_off_until(std::max(from + stop_renewal_ns, moment.now), order, moment, out);
}

}  // namespace netting

void NettingBook::decide(const State& state, const StopCrossingConfirmed& confirmed, const Moment& moment, Out<Events>& out) {
  if (!state.protection || confirmed.price != state.mark) return;
  std::uint64_t number = state.protection->triggers;
  for (const SourceStop& stop : state.protection->stops) {
    const auto due = netting::local_trigger_time(state, stop, moment);
    if (!due || *due > moment.now) continue;
    // Ignore a price from before the entry, unless the entry's timestamp is in the future and therefore wrong.
    if (state.mark_at < stop.terms.priced_at && stop.terms.priced_at <= moment.now) continue;
    const Time at = std::min(std::max(state.mark_at, stop.terms.decided_at), moment.now);
    const Price level = *netting::level_of(state, stop.terms);
    netting::emit_trigger(state, {{}, {}, stop.source, stop.terms.direction, level, state.mark, stop.terms.by, {}, at}, ++number,
                          moment, out);
  }
}

// Watches a quantity of one, so that the value bounds are price levels. A stop that is already crossed is checked by deadlines.
void NettingBook::watches(const State& state, PriceWatch& out) {
  if (!state.protection) return;
  const Money step = Money::from_units(1);
  for (const SourceStop& stop : state.protection->stops) {
    const auto level = netting::level_of(state, stop.terms);
    if (!level || stop.crossed_at || stop.triggered) continue;
    Price nearest = *level;
    if (stop.deferred) {
      const Price retry = netting::retry_price(state, stop);
      nearest = stop.terms.direction.value > 0 ? std::max(nearest, retry) : std::min(nearest, retry);
    }
    const Money bound = notional(nearest, Quantity::whole(1), Multiplier(1));
    if (stop.terms.direction.value > 0)
      out.worth_least = std::max(out.worth_least.value_or(bound), bound + step);
    else
      out.worth_most = std::min(out.worth_most.value_or(bound), bound - step);
  }
  if (out.worth_least || out.worth_most) out.held.push_back({state.protection->product, Quantity::whole(1), 1, state.mark});
}

// A stop that filled after the backup has the same effect as any other. Its level is lost, so the fill's price is used.
void NettingBook::decide(const State& state, const LostFillAssigned& fill, const Moment& moment, Out<Events>& out) {
  // Exits that were held back for it are retried at once, so that they are netted with those of its oversold owners.
  std::vector<ReturnedRow> waiting;
  for (const auto& [subscription, exit] : state.returned_exits)
    if (sign(exit.quantity) == sign(fill.quantity) && std::ranges::count(fill.owners, subscription) == 0)
      waiting.push_back({{subscription, 0}, {}});
  netting::Returns(state, out)({fill.product, BatchKind::shared, 0}, Code::DRIFT_ASSIGNED, "a lost trade has other owners",
                               std::move(waiting));
  if (!state.protection) return;
  const StopBook& book = *state.protection;
  netting::retry_deferred_stops(state, moment, out);
  std::set<SignalSourceId> sources;
  for (const SubscriptionId owner : fill.owners)
    sources.insert(book.holders.contains(owner) ? book.holders.at(owner).source : SignalSourceId{});
  const Direction direction{static_cast<std::int8_t>(-sign(fill.quantity))};
  for (const auto& [source, terms] : book.offered) {
    if (!sources.contains(source)) continue;
    if (fill.ends_stop && sources.size() == 1)
      netting::emit_trigger(state, {{}, {}, source, direction, fill.price, fill.price, terms.by, {}, fill.traded_at},
                            book.triggers + 1, moment, out);
    else if (terms.direction == direction && !netting::find_stop(book, source, direction))
      out(LostExitCompleted{fill.drift, fill.product, source, fill.traded_at});
  }
}

}  // namespace tally
