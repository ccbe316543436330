// The scheduled inputs of a Run: facts (corporate actions and non-trade payments), and signals from files.
#include <algorithm>
#include <iostream>

#include "actors/rules/epoch.hpp"
#include "app/backtest/run.hpp"

namespace tally::backtest {

std::optional<Time> Run::next_input() const {
  std::optional<Time> next = next_visit_;
  if (const Time planned = plan_schedule_.next_at(); planned < next.value_or(Time{INT64_MAX})) next = planned;
  if (next_fact_ < config_.facts.size()) next = std::min(next.value_or(Time{INT64_MAX}), config_.facts[next_fact_].due);
  if (next_signal_ == config_.signals.size()) return next;
  const Time signal = std::max(config_.signals[next_signal_].at, signals_wait_until_);
  next = std::min(next.value_or(signal), signal);
  return next;
}

// Submits everything that is due. Signals go before corporate actions, in the same order as a strategy's signals at a bar's
// close.
void Run::take_inputs(Time now) {
  take_signals(now);
  if (plan_schedule_.next_at() <= now) return take_plan_command(now);  // its timers fire before the next input
  for (; next_fact_ < config_.facts.size() && config_.facts[next_fact_].due <= now; ++next_fact_)
    if (config_.facts[next_fact_].fact.effective_at > *began_) book(config_.facts[next_fact_], now);
  if (next_visit_ && *next_visit_ <= now) visit(now);
}

SignalSenders Run::senders_due_by(Time time) const {
  SignalSenders senders;
  for (std::size_t i = next_signal_; i < config_.signals.size() && config_.signals[i].at <= time; ++i)
    senders.emplace(config_.signals[i].product, config_.signals[i].source);
  return senders;
}

// A signal dated inside a bar is delayed until the bar closes, because no price is known for its exact time.
void Run::take_signals(Time now) {
  const auto is_due_by = [&](Time time) {
    return next_signal_ < config_.signals.size() && config_.signals[next_signal_].at <= time;
  };
  while (is_due_by(*began_)) ++next_signal_;
  if (!is_due_by(now) || now < signals_wait_until_) return engine_.release_signals();
  const auto bar = std::ranges::upper_bound(chunk_->bars, now, {}, &BarObserved::closed_at);
  if (now != signals_wait_until_ && bar != chunk_->bars.end() && bar->opened_at < now) {
    signals_wait_until_ = bar->closed_at;
    return engine_.release_signals();
  }
  engine_.await_signals(senders_due_by(now));
  for (; is_due_by(now); ++next_signal_) send(config_.signals[next_signal_], now);
  engine_.release_signals();
}

// Republishes the last close with the current time, so that the price does not count as stale while the market is closed.
void Run::renew_mark(ProductId product, Time now) {
  const BarObserved* last = last_bar(product);
  if (!last || last->closed_at >= now) return;
  const LastBar shown = market_.last_bar(product);
  if (shown.length_ns > 0 && shown.closed_at - last->closed_at >= shown.length_ns) return;  // the next bar is open
  BarObserved current = *last;
  current.close = mark(product);
  current.closed_at = distinct_from_none(now);
  show(current);
}

void Run::send(const ScheduledSignal& scheduled, Time now) {
  renew_mark(scheduled.product, now);
  SendSignal signal{IdempotencyKey("file-" + std::to_string(next_signal_ + 1)), scheduled.source, scheduled.product,
                    scheduled.direction, scheduled.stop_loss_ratio};
  record_.expect_signal(signal);
  engine_.pair().submit(signal, now, "signal file");
}

// No position can exist in a product that has had no price, or in a contract that no strategy has selected.
bool Run::can_be_held(ProductId product) const {
  const bool priced = last_bar(product) || restated_.contains(product);
  return priced && (config_.bars_of(product)->of != BarsOf::contract || defined_contracts_.contains(product));
}

void Run::book(const ScheduledFact& scheduled, Time now) {
  AccountFact fact = scheduled.fact;
  if (!fact.product.empty() && !can_be_held(fact.product)) return;
  const Price close = mark(fact.product);
  record_.benchmark().take(fact, close);
  const bool split = fact.kind == FactKind::split;
  if (!fact.price && (split || fact.kind == FactKind::share_exchange || (fact.kind == FactKind::funding && fact.rate)))
    fact.price = close;
  if (split) restated_[fact.product] = {now, price_after_split(close, fact.new_shares, fact.old_shares)};
  if (record_.happened().liquidations > 0) return;
  constexpr std::size_t facts_per_line = 50'000;  // prints a progress line every few seconds
  if (++record_.happened().facts % facts_per_line == 0)
    std::cerr << "tally: " + std::to_string(next_fact_ + 1) + " of " + std::to_string(config_.facts.size()) + " facts\n";
  const IdempotencyKey key("fact-" + std::to_string(next_fact_ + 1));
  submit_or_throw(BookFact{key, OperatorId("backtest"), std::move(fact)}, now,
                  scheduled.origin + ": the account denied this fact");
}

}  // namespace tally::backtest
