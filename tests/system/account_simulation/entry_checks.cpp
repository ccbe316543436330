#include "tests/system/account_simulation/entry_checks.hpp"

#include <algorithm>

#include "actors/entry_obstacles.hpp"
#include "actors/signal/signal.hpp"
#include "actors/subscription/subscription.hpp"
#include "messages/codes.hpp"
#include "node/views/position_mismatches.hpp"

namespace tally::account_simulation {

void EntryChecks::take(const Message& event, Time at) {
  const auto end_entry = [&](SubscriptionId subscription) { end_entries({ScopeKind::subscription, subscription.symbol()}); };
  if (const auto* updated = std::get_if<SubscriptionUpdated>(&event)) {
    Follower& follower = followers_.try_emplace(updated->subscription, Follower{*updated}).first->second;
    if (follower.terms.investor != updated->investor) return;  // the name is taken
    follower.terms = *updated;
    if (!updated->terms.active) end_entry(updated->subscription);
  }
  if (const auto* signal = std::get_if<SignalReceived>(&event)) {
    directions_[{signal->source, signal->product}] = signal->direction;
    for (const SubscriptionId subscription : signal->subscriptions) take_signal(*signal, subscription);
  }
  if (const auto* applied = std::get_if<QuoteApplied>(&event)) {
    for (const SubscriptionId subscription : applied->subscriptions) {
      Follower& follower = followers_.at(subscription);
      if (follower.terms.product != applied->product) continue;
      follower.quote = applied->quote;
      follower.quoted_at = applied->at;
    }
  }
  if (const auto* accepted = std::get_if<MissedEntryAccepted>(&event)) end_entry(accepted->subscription);
  if (const auto* late = std::get_if<LateEntryGranted>(&event)) {
    if (late->signal.direction != directions_[{late->signal.source, late->signal.product}])
      violate("a late entry has its source's direction", late->subscription);
    take_signal(late->signal, late->subscription);
  }

  take_resizes(event);
  take_halts(event, at);
  if (const auto* reached = std::get_if<LossLimitReached>(&event)) end_entry(reached->subscription);
  if (const auto* flatten = std::get_if<FlattenPositions>(&event)) std::ranges::for_each(flatten->subscriptions, end_entry);
  if (const auto* withdrawal = std::get_if<WithdrawalRequested>(&event))
    for (const WithdrawalRow& row : withdrawal->rows)
      if (followers_.at(row.subscription).terms.investor == withdrawal->investor) end_entry(row.subscription);

  if (const auto* deferred = std::get_if<EntryDeferred>(&event); deferred && !is_for_exit(*deferred)) check_deferral(*deferred);
  if (const auto* intent = std::get_if<IntentCreated>(&event)) check_intent(*intent, at);
  if (const auto* released = std::get_if<IntentReleased>(&event)) reduce(released->intent, released->quantity);
  if (const auto* fill = std::get_if<FillSplit>(&event))
    for (const SplitRow& row : fill->rows) reduce(row.intent, row.quantity);
  if (const auto* cross = std::get_if<InternalNettingSettled>(&event))
    for (const SplitRow& row : cross->rows) reduce(row.intent, row.quantity);

  if (const auto* cancelled = std::get_if<PendingEntryCancelled>(&event))
    followers_.at(cancelled->subscription).ended.insert(cancelled->signal);
  if (const auto* expired = std::get_if<EntryExpired>(&event)) unalerted_.emplace(expired->product.text());
  if (const auto* alert = std::get_if<AlertTriggered>(&event); alert && alert->rule.text() == "ENTRY_EXPIRED")
    unalerted_.erase(alert->subject);
}

void EntryChecks::take_signal(const SignalReceived& signal, SubscriptionId subscription) {
  Follower& follower = followers_.at(subscription);
  if (follower.terms.product != signal.product) return;
  if (signal.roll && signal.direction.value != 0) {  // it moves the entry of an earlier signal, or is ignored
    Time latest;
    for (const auto& [key, until] : follower.may_wait) latest = std::max(latest, until);
    follower.may_wait[signal.key] = latest;
    return;
  }
  const bool repeats = std::exchange(follower.direction, signal.direction) == signal.direction;
  if (!repeats || !follower.purchases.contains(follower.signal)) follower.ended.insert(follower.signal);
  follower.signal = signal.key;
  if (signal.window) follower.may_wait[signal.key] = signal.window->until;
  if (follower.terms.group) follower.may_wait[signal.key] = signal.received_at + 4 * ns_per_day;
  for (const IdempotencyKey& key : follower.purchases)  // a repeated signal does not end their wait
    follower.may_wait[signal.key] = std::max(follower.may_wait[signal.key], follower.may_wait[key]);
  if (follower.deferred && follower.deferred->obstacle == Code::DAILY_LOSS_PAUSE)  // a repeated signal inherits the wait
    follower.may_wait[signal.key] = std::max(follower.may_wait[signal.key], follower.deferred->expires_at);
}

// A purchase with new money outlasts a halt, so each of its attempts is a new entry.
void EntryChecks::take_resizes(const Message& event) {
  if (const auto* late = std::get_if<LateEntryGranted>(&event); late && late->grows)
    followers_.at(late->subscription).purchases.insert(late->key);
  if (const auto* request = std::get_if<ResizeRequested>(&event))
    for (const ResizeRow& row : request->rows) followers_.at(row.subscription).purchases.insert(request->key);
  if (const auto* ended = std::get_if<ResizeEnded>(&event); ended && is_purchase(ended->kind))
    followers_.at(ended->subscription).purchases.erase(ended->key);
  const auto* due = std::get_if<ResizeDue>(&event);
  if (!due) return;
  for (const SubscriptionId subscription : due->signal->subscriptions) {
    Follower& follower = followers_.at(subscription);
    for (const IdempotencyKey& key : follower.purchases) {
      // A pending entry keeps its expiry, which is the later one if the clock was set back.
      follower.may_wait[key] = std::max(follower.may_wait[key], due->signal->window->until);
      follower.ended.erase(key);
      if (follower.deferred && follower.deferred->signal == key) follower.deferred.reset();
    }
  }
}

// A daily-loss pause ends no entry, and neither does a resume that ends only a pause.
void EntryChecks::take_halts(const Message& event, Time at) {
  if (const auto* halted = std::get_if<TradingHalted>(&event); halted && halted->until) {
    if (*halted->until > at + ns_per_day) violate("a pause lasts at most a day", halted->key);
    paused_until_ = std::max(paused_until_, *halted->until);
  } else if (halted) {
    account_halted_ = account_halted_ || halted->scope.kind == ScopeKind::account;
    end_entries(halted->scope);
  } else if (const auto* resumed = std::get_if<TradingRearmed>(&event)) {
    if (resumed->scope.kind != ScopeKind::account || std::exchange(account_halted_, false)) end_entries(resumed->scope);
    if (resumed->peak) log_.coverage.count("peak reset");
  } else if (const auto* denied = std::get_if<RiskRejected>(&event); denied && denied->rule == Code::DAILY_LOSS_PAUSE) {
    if (at >= paused_until_) violate("a pause ends with its day", denied->batch.product);
  } else if (const auto* cancelled = std::get_if<PendingEntryCancelled>(&event)) {
    if (cancelled->rule == Code::DAILY_LOSS_PAUSE) violate("a pause ends no entry", cancelled->subscription);
  }
}

void EntryChecks::end_entries(const TradingScope& scope) {
  for (auto& [subscription, follower] : followers_) {
    const Symbol name = scope.kind == ScopeKind::source     ? follower.terms.source.symbol()
                        : scope.kind == ScopeKind::investor ? follower.terms.investor.symbol()
                                                            : subscription.symbol();
    if (scope.kind != ScopeKind::account && scope.name != name) continue;
    if (follower.deferred && follower.ended.insert(follower.deferred->signal).second) log_.coverage.count("pending entry ended");
    follower.ended.insert(follower.signal);
  }
}

// These obstacles have a wait of their own, whatever the signal allows.
void EntryChecks::extend_wait(const EntryDeferred& deferred) {
  Follower& follower = followers_.at(deferred.subscription);
  const std::string obstacle(deferred.obstacle.text());
  const auto allow = [&](Time until) {
    follower.may_wait[deferred.signal] = std::max(follower.may_wait[deferred.signal], until);
    log_.coverage.count("entry waits: " + obstacle);
  };
  if (obstacle == Code::DAILY_LOSS_PAUSE) allow(deferred.at + 8 * ns_per_day);
  if (obstacle == "QUOTE_MISSING" || obstacle == "INSUFFICIENT_FUNDS") allow(deferred.at + 60 * ns_per_s);
  if (obstacle == "MARKET_CLOSED" && follower.quote.status == QuoteStatus::queueing) allow(follower.quote.opens_at + ns_per_day);
}

void EntryChecks::check_cash(const IntentCreated& intent, Time at) {
  const Follower& follower = followers_.at(intent.intent.subscription);
  const bool is_from_flat = intent.close == Quantity{} && intent.target == intent.open;
  if (follower.quote.status != QuoteStatus::current || follower.quoted_at != at || !is_from_flat) return;
  if (follower.terms.terms.leverage_max > Ratio::whole(1) || (intent.entry && intent.entry->gives_up)) return;
  const Money value = abs(market_value(intent.product, follower.quote.price, intent.open));
  if (value + fraction_of(value, follower.quote.fee_rate->units(), Ratio::whole(1).units()) > intent.virtual_capital)
    violate("an unleveraged entry and its fee cost at most its own cash", intent.intent.subscription, value,
            intent.virtual_capital);
  if (value > fraction_of(intent.virtual_capital, 97, 100)) log_.coverage.count("entry capped by cash");
}

void EntryChecks::check_deferral(const EntryDeferred& deferred) {
  extend_wait(deferred);
  Follower& follower = followers_.at(deferred.subscription);
  const auto allowed = follower.may_wait.find(deferred.signal);
  if (allowed != follower.may_wait.end() && deferred.obstacle == Code::STOCK_SPLIT && deferred.at >= allowed->second) {
    follower.renewed.insert(deferred.signal);
    log_.coverage.count("expired entry renewed by a split");
  }
  const std::int64_t closure_ns = follower.renewed.contains(deferred.signal) ? 7 * ns_per_day : 0;
  if (allowed == follower.may_wait.end() || deferred.expires_at > allowed->second + closure_ns)
    violate("an entry waits no longer than its signal allows", deferred.subscription, deferred.signal);
  follower.deferred = deferred;
}

void EntryChecks::check_intent(const IntentCreated& intent, Time at) {
  if (intent.open == Quantity{}) return;
  check_cash(intent, at);
  const SubscriptionId subscription = intent.intent.subscription;
  Follower& follower = followers_.at(subscription);
  const std::optional<EntryDeferred> deferred = std::exchange(follower.deferred, {});
  const auto earlier = std::exchange(follower.unfilled, {{intent.intent.number, abs(intent.close + intent.open)}});
  if (!deferred || deferred->signal != intent.signal) return;

  log_.coverage.count("entry retried");
  if (follower.ended.contains(intent.signal)) violate("nothing revives an entry that was ended", subscription, intent.signal);
  if (!earlier.empty()) violate("only a quantity that cannot fill is retried", subscription, earlier.begin()->second);
  // A staged retry begins in time, and may then wait for its slot or its currency.
  const bool staged = follower.terms.group || follower.terms.auto_convert;
  if (!staged && follower.renewed.contains(intent.signal) && intent.price_at > follower.may_wait.at(intent.signal))
    violate("an expired entry is renewed only if the market has not traded", subscription, intent.signal);
  if (!staged && at > deferred->expires_at) violate("an expired entry is not retried", subscription, intent.signal);
}

void EntryChecks::reduce(const IntentId& intent, Quantity quantity) {
  auto& unfilled = followers_.at(intent.subscription).unfilled;
  const auto found = unfilled.find(intent.number);
  if (found == unfilled.end()) return;
  found->second -= abs(quantity);
  if (found->second <= Quantity{}) unfilled.erase(found);
}

void EntryChecks::check_at_rest(SimulatedNode& node) const {
  if (!unalerted_.empty()) violate("an expired entry raises an alert", *unalerted_.begin());
  for (const auto& [subscription, follower] : followers_) {
    const Subscription::State& state = node.state<Subscription>(subscription.symbol());
    if (!state.pending) continue;
    const Signal::Retries& retries = node.state<Signal>(state.product.symbol()).retries;
    if (!retries.waiting.contains(subscription) || !retries.timer_at || retries.timer_at > state.pending->retry_at)
      violate("every pending entry has a timer", subscription);
  }
}

void EntryChecks::check_mismatch_list(SimulatedNode& node) const {
  ShardReading reading(node.journal(), node.shard());
  const std::vector<PositionMismatch> listed = position_mismatches(reading);
  for (const auto& [subscription, follower] : followers_) {
    const auto direction = directions_.find({follower.terms.source, follower.terms.product});
    if (direction == directions_.end() || direction->second.value == 0) continue;
    if (sign(node.state<Subscription>(subscription.symbol()).position) == direction->second.value) continue;
    const auto row = std::ranges::find(listed, subscription, &PositionMismatch::subscription);
    if (row == listed.end() || row->reason.empty())
      violate("a position follows its source or is listed with a reason", subscription);
    log_.coverage.count("mismatch: " + std::string(row->rule.text()));
  }
}

}  // namespace tally::account_simulation
