#include "actors/signal/signal.hpp"

#include <algorithm>

#include "actors/rules/denial.hpp"
#include "actors/rules/keys/plan_keys.hpp"
#include "actors/rules/stop_level.hpp"
#include "actors/signal/stop_ratio.hpp"

namespace tally {
namespace {

bool is_direction(Direction direction) { return direction.value >= -1 && direction.value <= 1; }

ScopedKey key_of(SignalSourceId source, const IdempotencyKey& key) { return {source.symbol(), key}; }

ProductTermsApplied next_terms(const Signal::State& state, ProductId product) {
  ProductTermsApplied terms = state.terms.value_or(ProductTermsApplied{});
  terms.product = product;
  terms.number = state.terms_applied + 1;
  terms.lot = state.lot;
  set_multiplier(terms, state.multiplier);
  terms.rate = state.rate;
  return terms;
}

SignalReceived priced_signal(const Signal::State& state, const SendSignal& ask, const Moment& moment) {
  SignalReceived received;
  received.key = ask.key;
  received.source = ask.source;
  received.product = ask.product;
  received.direction = ask.direction;
  received.stop_loss_ratio = ask.stop_loss_ratio;
  received.received_at = moment.since;  // who sizes must know that it waited
  received.mark = state.mark;
  received.mark_source = state.mark_source;
  received.mark_at = state.mark_at;
  received.lot = state.lot;
  set_multiplier(received, state.multiplier);
  received.rate = state.rate;
  received.roll = ask.roll;
  received.window = ask.window;
  return received;
}

SignalReceived repeated_signal(const Signal::State& state, SignalSourceId source, const IdempotencyKey& key,
                               const Moment& moment) {
  const Signal::Said said = last_signal_of(state, source).value_or(Signal::Said{});
  const EntryWindow window{moment.now, moment.now + entry_wait_ms_max * ns_per_ms};
  return priced_signal(state, {key, source, ProductId(moment.self), said.direction, said.stop_loss_ratio, false, window}, moment);
}

bool is_source_stopped(const Signal::State& state, SignalSourceId source) {
  return state.openings.contains(source) && state.openings.at(source).stopped;
}

bool deny_if_source_cannot_signal(const Signal::State& state, const SendSignal& ask, Out<Signal::Events>& out) {
  if (state.lot == Quantity{})
    deny(ask.key, Code::UNKNOWN_PRODUCT, "the product is not defined in this account", out);
  else if (state.is_held && ask.source == holding_source() && !state.holding_name_taken)
    deny(ask.key, Code::SOURCE_BUILT_IN,
         "this source is always long. To sell a held product, change the plan or use `tally flatten`", out);
  else if (state.is_pair)
    deny(ask.key, Code::CURRENCY_PAIR,
         "the product only converts cash. To trade it by signals, define it without a base currency", out);
  else
    return false;
  return true;
}

// An order's side opens a position only if it can mean nothing else, and never a short.
void decide_order_side(const Signal::State& state, const SendSignal& ask, const Moment& moment, Out<Signal::Events>& out) {
  const SendSignal exit{ask.key, ask.source, ask.product, {}, {}};
  SendSignal as_position = ask;
  as_position.side.reset();
  const bool buys = ask.side == Side::buy, may_be_short = state.may_be_short.contains(ask.source);
  const auto last = state.directions.find(ask.source);
  const int position = last == state.directions.end() ? 0 : last->second.direction.value;
  const Signal::Said* said = state.answered.find(key_of(ask.source, ask.key));

  if (said && !may_be_short) return Signal::decide(state, said->direction.value == 0 ? exit : as_position, moment, out);
  if (position == (buys ? -1 : 1)) return Signal::decide(state, exit, moment, out);
  if (buys && ask.direction.value == 1 && !may_be_short) return Signal::decide(state, as_position, moment, out);
  if (deny_if_source_cannot_signal(state, ask, out)) return;
  if (!buys && position == 0 && !said) {
    Signal::decide(state, exit, moment, out);  // followers can hold an imported position that no signal has opened
    out(SideRefused{ask.key, ask.source, ask.product});
  }
  deny(ask.key, Code::SIDE_AMBIGUOUS,
       std::string(buys ? "buy may cover a short, because an earlier sell of this source was refused"
                        : "sell only closes a long, and the source has none") +
           ". Add market_position to the alert, or send long, short or flat",
       out);
}

}  // namespace

std::optional<Signal::Said> last_signal_of(const Signal::State& state, SignalSourceId source) {
  if (source == holding_source() && !state.holding_name_taken) return Signal::Said{Direction{1}, {}};
  const auto last = state.directions.find(source);
  return last == state.directions.end() ? std::nullopt : std::optional(last->second);
}

void apply_quote(const Signal::State& state, const std::vector<SubscriptionId>& subscriptions, const Moment& moment,
                 Out<Signal::Events>& out) {
  if (!state.quote) return;
  BrokerQuote quote = *state.quote;
  // One wrong tick must not cost most of an entry. If the price persists while the entry waits, it caps the entry after all.
  const bool jumped = state.mark > Price{} && (quote.price - state.mark).units() > state.mark.units() / 2;
  if (jumped && quote.status == QuoteStatus::current) quote.status = QuoteStatus::missing;
  out(QuoteApplied{ProductId(moment.self), quote, state.tick, subscriptions, moment.now, state.commission_min});
}

void repeat_for_resizes(const Signal::State& state, const std::vector<SubscriptionId>& subscriptions, const Moment& moment,
                        Out<Signal::Events>& out) {
  const ProductId product(moment.self);
  std::uint64_t levels = state.stop_levels;
  for (const auto& [source, subscribers] : state.subscribers) {
    SignalReceived signal = repeated_signal(state, source, {}, moment);
    std::ranges::set_intersection(subscribers, subscriptions, std::back_inserter(signal.subscriptions));
    if (signal.subscriptions.empty()) continue;
    if (auto terms = present_stop_terms(state, source))
      out(StopLevelSet{product, ++levels, source, terms, true, signal.subscriptions});
    out(ResizeDue{product, source, state.retries.rounds + 1, is_source_stopped(state, source), std::move(signal)});
  }
}

void Signal::decide(const State& state, const LotMoveAccepted& offer, const Moment& moment, Out<Events>& out) {
  LotMove move = *offer.move;
  move.signal = repeated_signal(state, move.to_source, move.key, moment);
  if (moment.since < moment.now || move.signal->direction.value != sign(move.quantity)) return;
  move.stopped = is_source_stopped(state, move.to_source);
  move.stop = present_stop_terms(state, move.to_source);
  if (move.stop && !move.stop->level) set_stop_level(*move.stop, move.mark, moment.now);
  if (move.stop && move.stop->level && reaches_stop_level(move.mark, *move.stop->level, move.stop->direction))
    move.stopped = true;
  out(LotMoveProposed{offer.move->to, offer.number, std::move(move)});
}

void Signal::decide(const State& state, const DriftResolved& lost, const Moment& moment, Out<Events>& out) {
  for (const auto& [source, subscribers] : state.subscribers) {
    if (!subscribers.contains(*lost.subscription)) continue;
    const IdempotencyKey key("drift-" + std::to_string(lost.drift));
    LostEntryMatched matched{lost.drift, *lost.subscription, repeated_signal(state, source, key, moment), lost.price, lost.traded_at};
    matched.is_newer = state.answered.newest_in(source.symbol()) > lost.traded_at;
    matched.is_entry = matched.signal->direction.value == sign(lost.quantity);
    if (matched.is_entry) match_stop(state, matched);
    out(std::move(matched));
  }
}

void Signal::decide(const State& state, const ProductDefined& product, const Moment&, Out<Events>& out) {
  if (!state.terms || state.owners.empty()) return;
  ProductTermsApplied terms = next_terms(state, product.product);
  for (const auto& [subscription, investor] : state.owners) terms.rows.push_back({investor, subscription});
  out(std::move(terms));
}

// A subscription that receives a delivery gets no signal, so this is how it learns the lot size.
void Signal::decide(const State& state, const SubscriptionUpdated& subscription, const Moment&, Out<Events>& out) {
  const bool arrives = subscription.version == 1 || subscription.previous_product;
  if (!arrives || (!state.terms && subscription.source != delivery_source())) return;
  ProductTermsApplied terms = next_terms(state, subscription.product);
  terms.rows.push_back({subscription.investor, subscription.subscription});
  out(std::move(terms));
}

void Signal::decide(const State& state, const SendSignal& ask, const Moment& moment, Out<Events>& out) {
  if (ask.side) return decide_order_side(state, ask, moment, out);
  const auto deny = [&](Code rule, const char* reason) { out(CommandDenied{ask.key, rule, reason}); };
  const Said* said = state.answered.find(key_of(ask.source, ask.key));
  if (!is_stop_loss_ratio(ask.stop_loss_ratio) && is_direction(ask.direction)) {
    const SendSignal exit{ask.key, ask.source, ask.product, {}, {}};
    if (ask.direction.value == 0) return decide(state, exit, moment, out);
    const auto last = state.directions.find(ask.source);
    const bool reverses = last != state.directions.end() && last->second.direction != ask.direction;
    const bool is_retry = said && said->direction.value == 0;  // it must not close a position that was entered since
    if (is_retry || (reverses && !said)) {
      if (!is_retry) decide(state, exit, moment, out);
      const std::string reason = std::string(stop_ratio_range) + (is_retry && reverses ? "" : reversal_still_exits);
      return deny(Code::STOP_LOSS_RATIO_OUT_OF_RANGE, reason.c_str());
    }
  }
  if (said && *said == Said{ask.direction, ask.stop_loss_ratio}) return;  // a retry changes nothing
  if (said) return deny(Code::KEY_REUSED, "this idempotency key was already used for a different signal");
  if (deny_if_source_cannot_signal(state, ask, out)) return;
  if (!is_direction(ask.direction)) return deny(Code::DIRECTION_OUT_OF_RANGE, "direction must be -1, 0 or 1");
  if (!is_stop_loss_ratio(ask.stop_loss_ratio)) return deny(Code::STOP_LOSS_RATIO_OUT_OF_RANGE, stop_ratio_range);

  SignalReceived received = priced_signal(state, ask, moment);
  if (auto it = state.subscribers.find(ask.source); it != state.subscribers.end())
    received.subscriptions.assign(it->second.begin(), it->second.end());
  if (ask.direction.value != 0) apply_quote(state, received.subscriptions, moment, out);
  apply_stop_level(state, received, std::nullopt, out);
  out(std::move(received));
}

void Signal::decide(const State& state, const LateEntryRequested& request, const Moment& moment, Out<Events>& out) {
  const std::string source(request.source.text());
  const auto last = last_signal_of(state, request.source);
  if (moment.since < moment.now)
    return deny(request.key, Code::STALE, "the command waited for a stopped entity. Send it again if you still want the entry",
                out);
  if (!last)
    return deny(request.key, Code::SOURCE_FLAT,
                source + " is flat in " + std::string(request.product.text()) + ". The subscription enters with its next signal", out);
  const auto& [direction, stop_loss_ratio] = *last;
  if (direction == request.holds)
    return deny(request.key, Code::ALREADY_ENTERED,
                "the subscription already has a position or an open order in the direction of " + source, out);

  const Time opens_at = std::max(moment.now, state.retries.opens_at.value_or(moment.now));  // the wait begins then
  const EntryWindow window{moment.now, request.expires_at + (opens_at - moment.now)};
  const SendSignal repeated{request.key, request.source, request.product, direction, stop_loss_ratio, false, window};
  apply_quote(state, {request.subscription}, moment, out);
  SignalReceived signal = priced_signal(state, repeated, moment);
  apply_stop_level(state, signal, request.subscription, out);
  out(LateEntryGranted{request.key, request.subscription, std::move(signal), request.grows});
}

// Whether and when an investor asks for a value must change nothing later.
void Signal::evolve(State& state, const MarkCaptured& mark) {
  if (mark.asked_by) return;
  state.mark = mark.price;
  state.mark_source = mark.source;
  state.mark_at = mark.at;
  state.rate = mark.rate;
}

void Signal::evolve(State& state, const CommissionsReported& reported, Row row) {
  state.commission_min = reported.rows.at(row.index).minimum.value_or(Money{});
}

void Signal::evolve(State& state, const PositionsConverted& converted) {
  convert_openings(state, converted);
  if (converted.kind == FactKind::split && state.mark_at <= converted.effective_at)
    state.mark = price_after_split(state.mark, converted.new_shares, converted.old_shares);
}

void Signal::evolve(State& state, const ProductDefined& product) {
  state.lot = product.lot;
  state.tick = product.tick;
  state.multiplier = multiplier_of(product);
  state.is_pair = !product.base_currency.empty();
  if (state.terms || !product.currency.empty() || product.margin || product.contract) {
    ProductTermsApplied& terms = state.terms.emplace();
    terms.currency = product.currency;
    terms.conversion_pair = product.conversion_pair;
    terms.conversion_lot = product.conversion_lot;
    terms.margin = product.margin;
    terms.contract = product.contract;
  }
  state.keys_kept_ns = dedupe_ttl_ns(product.dedupe_ttl_days);
}

void Signal::evolve(State& state, const SubscriptionUpdated& subscription) {
  const auto [owner, added] = state.owners.emplace(subscription.subscription, subscription.investor);
  if (added) state.subscribers[subscription.source].insert(subscription.subscription);
  // An operator may move a held part to another contract. Its risk fraction tells it from a user's source of the same name.
  const bool is_rolled_part = subscription.previous_product && subscription.terms.risk_fraction == Ratio::whole(1);
  if (subscription.source == holding_source() && (is_plan_step(subscription.key) || is_rolled_part)) state.is_held = true;
}

void Signal::evolve(State& state, const SignalReceived& signal) {
  state.answered.remember_for(state.keys_kept_ns, key_of(signal.source, signal.key), signal.received_at,
                              {signal.direction, signal.stop_loss_ratio}, [](const ScopedKey&, const Said&) {});
  const bool known = state.directions.erase(signal.source) != 0;
  if (signal.direction.value != 0 && (known || !signal.subscriptions.empty() || state.directions.size() < directions_max))
    state.directions.emplace(signal.source, Said{signal.direction, signal.stop_loss_ratio});
  if (signal.source == holding_source()) state.holding_name_taken = true;
  state.may_be_short.erase(signal.source);
  record_opening(state, signal);
  state.priced.reset();
  if (state.retries.waiting.empty()) state.retries.early = 0;
}

void Signal::evolve(State& state, const SideRefused& refused) {
  if (state.subscribers.contains(refused.source) || state.may_be_short.size() < directions_max)
    state.may_be_short.insert(refused.source);
}

}  // namespace tally
