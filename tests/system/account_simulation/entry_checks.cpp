// Simulation checks of pending entries (position entries that wait for a retry after a temporary obstacle): which may be retried,
// when they must end, and that none is forgotten.
#include "tests/system/account_simulation/entry_checks.hpp"

#include <algorithm>

#include "actors/investor/investor.hpp"
#include "actors/rules/entry_obstacles.hpp"
#include "actors/signal/signal.hpp"
#include "actors/subscription/subscription.hpp"
#include "messages/codes.hpp"
#include "node/views/position_mismatches.hpp"

namespace tally::account_simulation {

void EntryChecks::on_event(const Message& event, Time at) {
  const auto end_entry = [&](SubscriptionId subscription) { end_entries({ScopeKind::subscription, subscription.symbol()}); };
  if (const auto* updated = get_if<SubscriptionUpdated>(&event)) {
    SubscriptionModel& model = models_.try_emplace(updated->subscription, SubscriptionModel{*updated}).first->second;
    if (model.terms.investor != updated->investor) return;  // another investor owns this subscription name
    model.terms = *updated;
    if (updated->source == holding_source()) directions_[{updated->source, updated->product}] = Direction{1};
    if (!updated->terms.active) end_entry(updated->subscription);
  }
  if (const auto* signal = get_if<SignalReceived>(&event)) {
    directions_[{signal->source, signal->product}] = signal->direction;
    for (const SubscriptionId subscription : signal->subscriptions) on_signal(*signal, subscription);
  }
  if (const auto* applied = get_if<QuoteApplied>(&event)) {
    for (const SubscriptionId subscription : applied->subscriptions) {
      SubscriptionModel& model = models_.at(subscription);
      if (model.terms.product != applied->product) continue;
      model.quote = applied->quote;
      model.quoted_at = applied->at;
    }
  }
  if (const auto* accepted = get_if<MissedEntryAccepted>(&event)) end_entry(accepted->subscription);
  if (const auto* late = get_if<LateEntryGranted>(&event)) {
    if (late->signal.direction != directions_[{late->signal.source, late->signal.product}])
      violate("a late entry has its source's direction", late->subscription);
    on_signal(late->signal, late->subscription);
    // A denied command has started no entry, so its key may start one later.
    if (denied_keys_.erase(late->key) != 0) models_.at(late->subscription).ended_signals.erase(late->key);
  }
  if (const auto* denial = get_if<CommandDenied>(&event)) denied_keys_.insert(denial->key);

  track_resizes(event);
  track_halts(event, at);
  if (const auto* reached = get_if<LossLimitReached>(&event)) end_entry(reached->subscription);
  if (const auto* flatten = get_if<FlattenPositions>(&event)) std::ranges::for_each(flatten->subscriptions, end_entry);
  if (const auto* cancel = get_if<IntentCancelRequested>(&event))
    models_.at(cancel->intent.subscription).is_resized = cancel->withdrawal_at.has_value();

  if (const auto* deferred = get_if<EntryDeferred>(&event); deferred && !is_for_exit(*deferred)) check_deferral(*deferred);
  if (const auto* intent = get_if<IntentCreated>(&event)) check_intent(*intent, at);
  if (const auto* released = get_if<IntentReleased>(&event)) reduce_unfilled(released->intent, released->quantity);
  if (const auto* fill = get_if<FillSplit>(&event))
    for (const SplitRow& row : fill->rows) reduce_unfilled(row.intent, row.quantity);
  if (const auto* cross = get_if<InternalNettingSettled>(&event))
    for (const SplitRow& row : cross->rows) reduce_unfilled(row.intent, row.quantity);

  if (const auto* cancelled = get_if<PendingEntryCancelled>(&event))
    models_.at(cancelled->subscription).ended_signals.insert(cancelled->signal);
  if (const auto* expired = get_if<EntryExpired>(&event)) products_awaiting_alert_.emplace(expired->product.text());
  if (const auto* alert = get_if<AlertTriggered>(&event); alert && alert->rule.text() == "ENTRY_EXPIRED")
    products_awaiting_alert_.erase(alert->subject);
}

void EntryChecks::on_signal(const SignalReceived& signal, SubscriptionId subscription) {
  SubscriptionModel& model = models_.at(subscription);
  if (model.terms.product != signal.product) return;
  if (signal.roll && signal.direction.value != 0) {  // a roll moves the entry of an earlier signal, or is ignored
    Time latest;
    for (const auto& [key, until] : model.wait_deadlines) latest = std::max(latest, until);
    model.wait_deadlines[signal.key] = latest;
    return;
  }
  const bool repeats = std::exchange(model.direction, signal.direction) == signal.direction;
  if (!repeats || !model.purchases.contains(model.signal)) model.ended_signals.insert(model.signal);
  const IdempotencyKey previous = std::exchange(model.signal, signal.key);
  if (signal.window) model.wait_deadlines[signal.key] = model.window_end = signal.window->until;
  if (model.terms.group) model.wait_deadlines[signal.key] = signal.received_at + 4 * ns_per_day;
  for (const IdempotencyKey& key : model.purchases)  // a repeated signal does not end their wait
    model.wait_deadlines[signal.key] = std::max(model.wait_deadlines[signal.key], model.wait_deadlines[key]);
  if (repeats && !model.purchases.empty())  // an obstacle may have extended that wait under the previous signal's key
    model.wait_deadlines[signal.key] = std::max(model.wait_deadlines[signal.key], model.wait_deadlines[previous]);
  if (model.deferred && model.deferred->obstacle == Code::DAILY_LOSS_PAUSE)  // a repeated signal inherits the wait
    model.wait_deadlines[signal.key] = std::max(model.wait_deadlines[signal.key], model.deferred->expires_at);
}

// Tracks the purchases that add to a position after a deposit or a rebalance. A halt does not cancel them, so each attempt counts
// as a new entry.
void EntryChecks::track_resizes(const Message& event) {
  if (const auto* late = get_if<LateEntryGranted>(&event); late && late->grows)
    models_.at(late->subscription).purchases.insert(late->key);
  if (const auto* request = get_if<ResizeRequested>(&event))
    for (const ResizeRow& row : request->rows) models_.at(row.subscription).purchases.insert(request->key);
  if (const auto* ended = get_if<ResizeEnded>(&event); ended && is_purchase(ended->kind))
    models_.at(ended->subscription).purchases.erase(ended->key);
  const auto* due = get_if<ResizeDue>(&event);
  if (!due) return;
  for (const SubscriptionId subscription : due->signal->subscriptions) {
    SubscriptionModel& model = models_.at(subscription);
    for (const IdempotencyKey& key : model.purchases) {
      // A pending entry keeps its expiry, which is the later one if the clock was set back.
      model.wait_deadlines[key] = std::max(model.wait_deadlines[key], due->signal->window->until);
      model.ended_signals.erase(key);
      if (model.deferred && model.deferred->signal == key) model.deferred.reset();
    }
  }
}

// A halt or a resume cancels the pending entries in its scope. A daily-loss pause does not, and neither does the resume that ends
// it.
void EntryChecks::track_halts(const Message& event, Time at) {
  if (const auto* halted = get_if<TradingHalted>(&event); halted && halted->until) {
    if (*halted->until > at + ns_per_day) violate("a pause lasts at most a day", halted->key);
    paused_until_ = std::max(paused_until_, *halted->until);
  } else if (halted) {
    account_halted_ = account_halted_ || halted->scope.kind == ScopeKind::account;
    end_entries(halted->scope);
  } else if (const auto* resumed = get_if<TradingRearmed>(&event)) {
    if (resumed->scope.kind != ScopeKind::account || std::exchange(account_halted_, false)) end_entries(resumed->scope);
    if (resumed->peak) log_.coverage.count("peak reset");
  } else if (const auto* denied = get_if<RiskRejected>(&event); denied && denied->rule == Code::DAILY_LOSS_PAUSE) {
    if (at >= paused_until_) violate("a pause ends with its day", denied->batch.product);
  } else if (const auto* cancelled = get_if<PendingEntryCancelled>(&event)) {
    if (cancelled->rule == Code::DAILY_LOSS_PAUSE) violate("a pause ends no entry", cancelled->subscription);
  }
}

void EntryChecks::end_entries(const TradingScope& scope) {
  for (auto& [subscription, model] : models_) {
    const Symbol name = scope.kind == ScopeKind::source     ? model.terms.source.symbol()
                        : scope.kind == ScopeKind::investor ? model.terms.investor.symbol()
                                                            : subscription.symbol();
    if (scope.kind != ScopeKind::account && scope.name != name) continue;
    if (model.deferred && model.ended_signals.insert(model.deferred->signal).second) log_.coverage.count("pending entry ended");
    model.ended_signals.insert(model.signal);
  }
}

// These obstacles have their own timeouts, regardless of the signal's expiry.
void EntryChecks::extend_wait(const EntryDeferred& deferred) {
  SubscriptionModel& model = models_.at(deferred.subscription);
  const std::string obstacle(deferred.obstacle.text());
  const auto extend_deadline = [&](Time until) {
    model.wait_deadlines[deferred.signal] = std::max(model.wait_deadlines[deferred.signal], until);
    log_.coverage.count("entry waits: " + obstacle);
  };
  if (obstacle == Code::DAILY_LOSS_PAUSE) extend_deadline(deferred.at + 8 * ns_per_day);
  if (obstacle == "QUOTE_MISSING" || obstacle == "INSUFFICIENT_FUNDS") extend_deadline(deferred.at + 60 * ns_per_s);
  if (obstacle == Code::EXIT_OPEN && std::exchange(model.is_resized, false)) extend_deadline(deferred.at + 7 * ns_per_day);
  if (obstacle == "MARKET_CLOSED" && model.quote.status == QuoteStatus::queueing)
    extend_deadline(model.quote.opens_at + ns_per_day);
}

void EntryChecks::check_cash(const IntentCreated& intent, Time at) {
  const SubscriptionModel& model = models_.at(intent.intent.subscription);
  const bool is_from_flat = intent.close == Quantity{} && intent.target == intent.open;
  if (model.quote.status != QuoteStatus::current || model.quoted_at != at || !is_from_flat) return;
  if (model.terms.terms.leverage_max > Ratio::whole(1) || (intent.entry && intent.entry->gives_up)) return;
  const Money value = abs(market_value(intent.product, model.quote.price, intent.open));
  if (value + fraction_of(value, model.quote.fee_rate->units(), Ratio::whole(1).units()) > intent.virtual_capital)
    violate("an unleveraged entry and its fee cost at most its own cash", intent.intent.subscription, value,
            intent.virtual_capital);
  if (value > fraction_of(intent.virtual_capital, 97, 100)) log_.coverage.count("entry capped by cash");
}

void EntryChecks::check_deferral(const EntryDeferred& deferred) {
  extend_wait(deferred);
  SubscriptionModel& model = models_.at(deferred.subscription);
  const auto allowed = model.wait_deadlines.find(deferred.signal);
  if (allowed != model.wait_deadlines.end() && deferred.obstacle == Code::STOCK_SPLIT &&
      (deferred.at >= allowed->second || (deferred.at >= model.window_end && deferred.expires_at > allowed->second))) {
    model.renewed_signals.insert(deferred.signal);
    log_.coverage.count("expired entry renewed by a split");
  }
  const std::int64_t closure_ns = model.renewed_signals.contains(deferred.signal) ? 7 * ns_per_day : 0;
  if (allowed == model.wait_deadlines.end() || deferred.expires_at > allowed->second + closure_ns)
    violate("an entry waits no longer than its signal allows", deferred.subscription, deferred.signal);
  model.deferred = deferred;
}

void EntryChecks::check_intent(const IntentCreated& intent, Time at) {
  if (intent.open == Quantity{}) return;
  check_cash(intent, at);
  const SubscriptionId subscription = intent.intent.subscription;
  SubscriptionModel& model = models_.at(subscription);
  const std::optional<EntryDeferred> deferred = std::exchange(model.deferred, {});
  const auto earlier = std::exchange(model.unfilled, {{intent.intent.number, abs(intent.close + intent.open)}});
  if (!deferred || deferred->signal != intent.signal) return;

  log_.coverage.count("entry retried");
  if (model.ended_signals.contains(intent.signal))
    violate("nothing revives an entry that was ended", subscription, intent.signal);
  if (!earlier.empty()) violate("only a quantity that cannot fill is retried", subscription, earlier.begin()->second);
  // In a group or with currency conversion, a retry that starts in time may still wait for its slot or its currency.
  const bool may_wait_longer = model.terms.group || model.terms.auto_convert;
  if (!may_wait_longer && model.renewed_signals.contains(intent.signal) &&
      intent.price_at > model.wait_deadlines.at(intent.signal))
    violate("an expired entry is renewed only if the market has not traded", subscription, intent.signal);
  if (!may_wait_longer && at > deferred->expires_at) violate("an expired entry is not retried", subscription, intent.signal);
}

void EntryChecks::reduce_unfilled(const IntentId& intent, Quantity quantity) {
  auto& unfilled = models_.at(intent.subscription).unfilled;
  const auto found = unfilled.find(intent.number);
  if (found == unfilled.end()) return;
  found->second -= abs(quantity);
  if (found->second <= Quantity{}) unfilled.erase(found);
}

void EntryChecks::check_between_inputs(SimulatedNode& node) const {
  if (!products_awaiting_alert_.empty()) violate("an expired entry raises an alert", *products_awaiting_alert_.begin());
  for (const auto& [subscription, model] : models_) {
    const Subscription::State& state = node.state<Subscription>(subscription.symbol());
    if (!state.pending) continue;
    const Signal::Retries& retries = node.state<Signal>(state.product.symbol()).retries;
    if (!retries.waiting.contains(subscription) || !retries.timer_at || retries.timer_at > state.pending->retry_at)
      violate("every pending entry has a timer", subscription);
  }
}

void EntryChecks::check_mismatch_list(SimulatedNode& node) const {
  const std::vector<PositionMismatch> listed = position_mismatches(node.mirror().states());
  for (const auto& [subscription, model] : models_) {
    const auto direction = directions_.find({model.terms.source, model.terms.product});
    if (direction == directions_.end() || direction->second.value == 0) continue;
    const Subscription::State& state = node.state<Subscription>(subscription.symbol());
    const auto& link = node.state<Investor>(model.terms.investor.symbol()).holdings.at(subscription).plan;
    if (link && link->retired && held(state) == Quantity{}) continue;                         // it no longer follows its source
    const bool has_money = model.terms.terms.active && equity(state, state.price) > Money{};  // otherwise nothing is to be held
    if (sign(state.position) == direction->second.value || (state.source == holding_source() && !has_money)) continue;
    const auto row = std::ranges::find(listed, subscription, &PositionMismatch::subscription);
    if (row == listed.end() || row->reason.empty())
      violate("a position follows its source or is listed with a reason", subscription);
    log_.coverage.count("mismatch: " + std::string(row->rule.text()));
  }
}

}  // namespace tally::account_simulation
